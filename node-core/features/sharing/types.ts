/** The interfaces between sharing and the features above it. */
import type { Did } from '../../contract/ids.ts'
import type { Download } from '../../contract/method.ts'
import type { Action, Decision } from '../../contract/policy.ts'
import type { PostContent, StoredPost } from '../../contract/post.ts'
import type { ActorId } from '../../network/delivery/index.ts'

/** Stores the account's own and received posts. The feed implements it. Only `get` is called inside a record batch. */
export interface PostStore {
  /**
   * Stores a verified, decrypted post, unless a higher revision was stored or removed before. Returns true if the post is
   * private and was accepted into the log, in which case sharing keeps its package too.
   */
  put(account: Did, post: StoredPost): Promise<boolean>
  /** Removes revisions up to `revision`. A higher revision may bring the post back. */
  remove(account: Did, post: { id: string; author: ActorId; revision: number }): Promise<void>
  get(account: Did, id: string): Promise<StoredPost | undefined>
}

export type FetchMedia = (account: Did, url: string) => Promise<{ bytes: Uint8Array; mime: string }>

export interface Sharing {
  setPostStore(store: PostStore): void
  /** Sets the function that downloads attachments of Fediverse posts. */
  setMediaFetcher(fetchMedia: FetchMedia): void
  /** Whether `actor` (undefined: anonymous) may act on one of the account's own shares. Safe inside a batch. */
  authorize(account: Did, id: string, actor: ActorId | undefined, action: Action): Promise<Decision>
  /** The people who were sent an own share and may still view it. Safe inside a batch. */
  recipients(account: Did, id: string): Promise<ActorId[]>
  /** A post's whole content and files, fetched from the author if necessary. */
  open(account: Did, post: StoredPost): Promise<{ content: PostContent; files: Uint8Array[] }>
  /** Downloads the package of a stored private post in the background, and keeps it. */
  keepPackage(account: Did, post: StoredPost): void
  /** Lets the package of a received post be swept. */
  releasePackage(account: Did, id: string): Promise<void>
  /** Asks a VIVIM author for a post that the account may view. Error: `not-found`. */
  fetchPost(account: Did, author: Did, id: string): Promise<StoredPost>
  /** Active public shares, newest first, with excerpts of at most 20 KB. */
  publicPosts(
    account: Did,
    page: { cursor?: string | undefined; limit?: number | undefined },
  ): Promise<{ items: StoredPost[]; next: string | null; total: number }>
  /** An active public share with its excerpt. `open` returns the rest. */
  publicPost(account: Did, id: string): Promise<StoredPost | undefined>
  /** An attachment of an active public share, with a media type that is safe to serve. */
  publicFile(account: Did, id: string, index: number): Promise<Download | undefined>
}
