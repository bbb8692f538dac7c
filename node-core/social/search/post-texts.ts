/** Reads the passages of indexed posts from the posts themselves, with or without their credentials. */
import { LRUCache } from 'lru-cache'
import type { Entry } from '../../base/records/index.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { bareSecrets, removeCredentials } from '../../library/redaction/index.ts'
import { type Passage, passagesOf } from './passages.ts'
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

export function createPostTexts() {
  const recent = new LRUCache<IndexedPost, PostText>({
    maxSize: CACHE_CHARACTERS,
    sizeCalculation: ({ length }) => Math.min(CACHE_CHARACTERS, length + ENTRY_CHARACTERS),
    ttl: MINUTE,
    ttlAutopurge: true,
  })
  const knownChanges = new WeakMap<IndexedPost, Map<number, string>>()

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

  /** The passages that hold a credential, without it. A post is read whole, because any turn may show a word to be a secret. */
  async function changesIn(account: Did, post: IndexedPost): Promise<Map<number, string> | undefined> {
    const whole = !knownChanges.has(post) && (await textOf(account, post))
    if (whole) {
      const texts = whole.passages.map(({ text }) => text)
      const redacted = await removeCredentials(texts, bareSecrets(whole.content.units))
      knownChanges.set(post, new Map(redacted.entries().filter(([at, text]) => text !== texts[at])))
    }
    return knownChanges.get(post)
  }

  return {
    of: textOf,
    /** The text of each passage. Undefined if the post has changed. */
    async shown(account: Did, post: IndexedPost, withoutSecrets = false): Promise<string[] | undefined> {
      const changes = withoutSecrets ? await changesIn(account, post) : new Map<number, string>()
      return changes && (await textOf(account, post))?.passages.map(({ text }, at) => changes.get(at) ?? text)
    },
    /** A passage with and without its credentials. Both are empty if it has none. */
    async compare(account: Did, post: IndexedPost, ordinal: number): Promise<{ text: string; redacted: string } | undefined> {
      const changes = await changesIn(account, post)
      const redacted = changes?.get(ordinal)
      if (redacted === undefined) return changes && { text: '', redacted: '' }
      const passage = (await textOf(account, post))?.passages[ordinal]
      return passage && { text: passage.text, redacted }
    },
  }
}
