/**
 * Ties replies to passages of their post. A reply holds only the place and a hash of its passage, so the quotation always
 * comes from the post as it is now, and goes when the passage does.
 */
import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { Reply } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { findPassage, quotableText } from '../../text/passages.ts'
import { atMost } from '../../util/lru-limit.ts'
import type { FeedDeps } from './deps.ts'
import type { Anchor } from './messages.ts'
import type { StoredReply } from './responses.ts'
import { storedContent } from './stored-content.ts'

/** How far a redaction earlier in its unit may have moved a passage. */
const MAX_SHIFT = 200

const hashOf = (key: string, text: string): string => hash('sha256', `${key}\n${text}`, 'base64url').slice(0, 8)

/** `key` is the reply's. Error: `bad-request` if the post does not have the passage. */
export async function anchorOf(
  { sharing }: FeedDeps,
  account: Did,
  post: StoredPost,
  key: string,
  { quote, unit }: { quote: string; unit?: number | undefined },
): Promise<Anchor> {
  if (post.limited) throw new VivimError('bad-request', 'A post with a view limit cannot be quoted.')
  const { units } = post.truncated ? (await sharing.open(account, post)).content : post.content
  const place = findPassage(units, quote, unit)
  const quoted = place && units[place.unit]
  if (!place || !quoted)
    throw new VivimError('bad-request', 'The quotation is not in the post. Quote from one paragraph, code block or diff.')
  const text = quotableText(quoted)
  return { ...place, size: text.length, hash: hashOf(key, text.slice(place.start, place.start + place.length)) }
}

function locate(texts: readonly string[], key: string, anchor: Anchor): Reply['passage'] {
  function at(unit: number, start: number): Reply['passage'] {
    const text = texts[unit]?.slice(Math.max(0, start), start + anchor.length) ?? ''
    return text && hashOf(key, text) === anchor.hash ? { unit, text: text.toWellFormed() } : null
  }
  let found = at(anchor.unit, anchor.start)
  // Removing a turn moves the later units.
  for (let unit = 0; !found && unit < texts.length; unit++)
    if (texts[unit]?.length === anchor.size) found = at(unit, anchor.start)
  for (let shift = -MAX_SHIFT; !found && shift <= MAX_SHIFT; shift++) found = at(anchor.unit, anchor.start + shift)
  return found
}

/** Returns a function that gives the passage of each reply that quotes one, unless the post's whole text is not stored here. */
export function createPassages(
  deps: FeedDeps,
): (account: Did, post: string, replies: readonly StoredReply[]) => Promise<Map<string, Reply['passage']>> {
  const known = new LRUCache<string, { passage: Reply['passage'] }>({ ...atMost(2000), ttl: 600_000, ttlAutopurge: true })
  return async (account, id, replies) => {
    const passages = new Map<string, Reply['passage']>()
    const quoting = replies.filter(({ body }) => body.passage)
    const post = quoting.length > 0 ? await deps.timeline.find(account, id) : undefined
    const content = post && !post.limited ? await storedContent(deps, account, post) : undefined
    if (!post || !content) return passages
    let texts: string[] | undefined
    for (const { id: reply, revision, body } of quoting) {
      const name = [account, reply, revision, post.revision, post.package?.blob].join()
      let entry = known.get(name)
      if (!entry && body.passage) {
        texts ??= content.units.map(quotableText)
        entry = { passage: locate(texts, body.key, body.passage) }
        known.set(name, entry)
      }
      passages.set(reply, entry?.passage)
    }
    return passages
  }
}
