/** How a feature makes its values searchable. */

import type { Collection, Entry } from '../../base/records/index.ts'
import type { SocialHit } from '../../contract/api/library/search.ts'
import type { Did } from '../../contract/ids.ts'
import type { PostContent } from '../../contract/social/post.ts'
import type { Indexed } from './indexer.ts'

interface Source<Kind, T> {
  readonly kind: Kind
  readonly collection: Collection<T>
  /** Undefined if the user must not see the document now, for example because it has expired or its author is blocked. */
  view(account: Did, id: string): Promise<SocialHit | undefined>
}

export interface SearchDocument {
  id: string
  time: number
  text: string
}
export interface SearchSource<T = unknown> extends Source<'chat' | 'person', T> {
  /** Undefined for a value that has nothing to find. */
  document(account: Did, entry: Entry<T>): SearchDocument | undefined
}

/** Everything by which a search selects posts, so that it need not load them. */
export interface PostFacts {
  id: string
  time: number
  author: string
  revision: number
  /** The post of a reply. Its facts decide where the reply is found. */
  post?: string
  circle?: string
  expires?: number
  /** The post that it quotes. */
  quotes?: string
  /** Whether it is the user's own, or may be saved. */
  isReusable?: boolean
  /** Whether it is a conversation that someone else shared, and may be shown unasked. */
  isSuggestible?: boolean
}
export interface PostDocument {
  facts: PostFacts
  content: Pick<PostContent, 'title' | 'comment' | 'units'>
  /** More text is expected, so the value is read again later. */
  partial?: boolean
}
/** Values of the same type are also in the cache, under the collection's name. */
export interface PostSource<T = unknown> extends Source<'post' | 'reply', T> {
  /** Undefined for a value that has nothing to find. Must not wait for the network. */
  document(account: Did, value: T, isCached: boolean): Promise<PostDocument | undefined>
}

export interface PostHead extends PostFacts {
  /** Its number in the index. Each version has a new one. */
  number: number
  /** The length of the text that was indexed. */
  length: number
}
export type IndexedPost = Indexed<PostSource, PostHead>
