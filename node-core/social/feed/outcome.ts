/**
 * The reply that a post's author has pinned as its outcome. A pin names the reply and a hash of its text, so each node can tell
 * by itself that an edit or a deletion has ended it. The pin is stored among the post's responses, and the latest one wins.
 */
import { hash } from 'node:crypto'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { FeedDeps } from './deps.ts'
import type { Outcome, ReplyBody, ThreadUpdate } from './messages.ts'
import { isReply, isShareable, outcomeId, type Response, type StoredReply } from './responses.ts'
import { refOf } from './rules.ts'

/** The hash also covers the reply's parent and passage, because "Yes, this one" means something else under another passage. */
export function hashOf({ text, warning = '', parent, passage }: ReplyBody): string {
  const place = passage ? [passage.edited, passage.unit, passage.start, passage.length] : []
  return hash('sha256', JSON.stringify([text, warning, parent?.id ?? '', place]))
}

/** Every reader must be allowed to see the reply, and be able to check who wrote it. */
export const canBeOutcome = (post: StoredPost, reply: StoredReply): boolean =>
  reply.proof !== undefined && reply.post.id === post.id && isShareable(post, reply)

export const isNamedBy = (pin: Response | undefined, reply: StoredReply): boolean =>
  pin?.pinned?.id === reply.id && pin.pinned.hash === hashOf(reply.body)

export const pinOf = (post: StoredPost, { time, reply }: Outcome): Response => ({
  id: outcomeId(post.id),
  kind: 'outcome',
  post: refOf(post),
  author: post.author,
  revision: time,
  ...(reply && { pinned: reply }),
})

/** Builds the change that replaces the pin `before`. Its time is always later, even if the clock has gone back. */
export const nextOutcome = (before: Response | undefined, now: number, reply: Outcome['reply']): Outcome => ({
  time: Math.max(now, (before?.revision ?? 0) + 1),
  reply,
})

/** The pin of an own post with its reply, for a reader. A short text can be guessed from its hash, so the two go only together. */
export async function outcomeUpdate(
  { people, responses }: FeedDeps,
  account: Did,
  post: StoredPost,
): Promise<Pick<ThreadUpdate, 'outcome' | 'replies'> | undefined> {
  const pin = await responses.get(account, outcomeId(post.id))
  if (!pin?.pinned) return pin && { outcome: { time: pin.revision, reply: null }, replies: [] }
  const reply = await responses.get(account, pin.pinned.id)
  if (!isReply(reply) || !reply.proof || !canBeOutcome(post, reply) || !isNamedBy(pin, reply)) return undefined
  if (await people.isBlocked(account, reply.author)) return undefined
  return { outcome: { time: pin.revision, reply: pin.pinned }, replies: [{ proof: reply.proof }] }
}
