/** Who gets an own reply, and what becomes of its copies on Fediverse servers, which keep a reply whatever happens to its post. */

import { withAllowance } from '../../base/allowance.ts'
import type { Did } from '../../contract/ids.ts'
import { isPhoneFriend } from '../../contract/social/phone-friend.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { FeedDeps } from './deps.ts'
import { type ReplyBody, replyDeleteMessage, replyUpdateMessage } from './messages.ts'
import { unitOf } from './passages.ts'
import { isReply, loggedResponses, type StoredReply } from './responses.ts'
import { groupOf } from './rules.ts'

/** A private reply goes to one person: the post's author, or the writer of a private Fediverse reply. */
export async function recipientsOf(
  { people, sharing, timeline }: FeedDeps,
  account: Did,
  { post, parent, mentions = [], public: isPublic }: ReplyBody,
): Promise<string[]> {
  const to = [!isPublic && parent && !isDid(parent.author) ? parent.author : post.author]
  if (isPublic) to.push(parent?.author ?? account, ...mentions)
  if (isPublic && !isDid(post.author)) to.push(groupOf((await timeline.get(account, post.id))?.post) ?? account)
  // Fediverse servers get no relayed replies, so they need the author's own additions directly.
  const followers = isPublic && post.author === account ? (await people.followers(account)).filter((id) => !isDid(id)) : []
  // Friends on Delta Chat get no relayed replies either, and none that answers someone else.
  if (!parent && post.author === account) to.push(...(await sharing.recipients(account, post.id)).filter(isPhoneFriend))
  return [...new Set([...to, ...followers])].filter((id) => id !== account)
}

/** The messages in the outbox that carry an own reply or its edit. */
export const messagesOf = ({ firstQueued, queued }: Pick<StoredReply, 'firstQueued' | 'queued'>): string[] =>
  [firstQueued ?? [], queued ?? []].flat()

/** The Fediverse accounts that were sent a reply, even if they no longer follow, or that may have fetched it with its thread. */
export async function fediverseHolders(deps: FeedDeps, account: Did, reply: StoredReply): Promise<string[]> {
  const { body } = reply
  const messages = messagesOf(reply)
  const sent = messages.length > 0 ? (await deps.delivery.recipients(account, messages)).states.keys() : []
  const readers = body.public && body.post.author === account ? await deps.sharing.readersOf(account, body.post.id) : []
  return [...new Set([...(await recipientsOf(deps, account, body)), ...sent, ...readers])].filter((id) => !isDid(id))
}

/** Deletes or updates the copies when a post changes, or goes. Call it first, so that a crash can only repeat it. */
export async function correctCopies(
  deps: FeedDeps,
  account: Did,
  id: string,
  change?: { before: StoredPost; after: StoredPost },
): Promise<void> {
  const records = deps.context.records(account)
  const isWithdrawn = !change || (change.before.audience === 'public' && change.after.audience !== 'public')
  if (!isWithdrawn && !isDid(change.after.author)) return
  for (const { value: reply } of await records.all(loggedResponses, `${id} reply`)) {
    if (!isReply(reply) || reply.author !== account) continue
    const { passage, ...body } = reply.body
    const losesPassage =
      change && passage && unitOf(change.before, passage) !== undefined && unitOf(change.after, passage) === undefined
    const to = isWithdrawn || losesPassage ? await fediverseHolders(deps, account, reply) : []
    if (to.length === 0) continue
    await withAllowance('protective', () =>
      records.update(async (batch) => {
        if (!isWithdrawn) return void deps.delivery.send(batch, account, replyUpdateMessage, body, to)
        for (const message of messagesOf(reply)) await deps.delivery.cancel(batch, message, to)
        deps.delivery.send(batch, account, replyDeleteMessage, { post: body.post, key: body.key }, to)
      }),
    )
  }
}
