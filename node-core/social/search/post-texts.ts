/** Reads the passages of indexed posts from the posts themselves, with or without their credentials. */
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import type { Entry } from '../../base/records/index.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { withoutPositions } from '../../text/found-credentials.ts'
import { type Passage, passagesOf, searchable } from './passages.ts'
import { createPostCredentials } from './post-credentials.ts'
import type { IndexedPost, PostDocument } from './source.ts'

export interface PostText extends PostDocument {
  passages: Passage[]
  length: number
}

const CACHE_CHARACTERS = 16_000_000
const ENTRY_CHARACTERS = 500

export async function readPost(
  account: Did,
  part: IndexedPost['part'],
  { value }: Entry<unknown>,
): Promise<PostText | undefined> {
  const document = await part.source.document(account, value, part.table === 'cached')
  if (!document) return undefined
  const passages = passagesOf(document.content)
  return { ...document, passages, length: passages.reduce((sum, { text }) => sum + text.length, 0) }
}

export type PostTexts = ReturnType<typeof createPostTexts>

export function createPostTexts(context: ContextWith<'clock' | 'storage'>) {
  const recent = new LRUCache<IndexedPost, PostText>({
    maxSize: CACHE_CHARACTERS,
    sizeCalculation: ({ length }) => Math.min(CACHE_CHARACTERS, length + ENTRY_CHARACTERS),
    ttl: MINUTE,
    ttlAutopurge: true,
  })

  /** Undefined unless the post is still as it was indexed. */
  async function textOf(account: Did, post: IndexedPost): Promise<PostText | undefined> {
    const known = recent.get(post)
    if (known) return known
    const { part, row } = post
    const value = await part.valueAt(account, row)
    const entry = value && (await part.entryOf(account, value))
    const text = entry && (await readPost(account, part, entry))
    if (text?.facts.revision !== post.revision || text.length !== post.length) {
      await part.delete(account, row)
      return undefined
    }
    recent.set(post, text)
    return text
  }

  const credentialsIn = createPostCredentials(context, textOf)

  return {
    of: textOf,
    credentialsIn,
    /** The text of each passage. Undefined if the post has changed. */
    async shown(account: Did, post: IndexedPost, withoutSecrets = false): Promise<string[] | undefined> {
      const positions = withoutSecrets ? await credentialsIn(account, post) : []
      const texts = (await textOf(account, post))?.passages.map(({ text }) => text)
      return positions && texts && withoutPositions(texts, positions)
    },
    /** A passage with and without its credentials. Both are empty if it has none. */
    async compare(account: Did, post: IndexedPost, ordinal: number): Promise<{ text: string; redacted: string } | undefined> {
      const own = (await credentialsIn(account, post))?.filter(({ at }) => at === ordinal).map((one) => ({ ...one, at: 0 }))
      if (!own?.length) return own && { text: '', redacted: '' }
      const passage = (await textOf(account, post))?.passages[ordinal]
      if (!passage) return undefined
      const redacted = withoutPositions([passage.text], own).join('')
      return { text: searchable(passage, passage.text), redacted: searchable(passage, redacted) }
    },
  }
}
