/** Decides who is notified of a reply: everyone who takes part in its thread, unless they have muted it. */
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { FeedDeps } from './deps.ts'
import { loggedResponses, mutedThreads, type StoredReply } from './responses.ts'
import { mentionsHandle } from './rules.ts'

/** The account was sent the post by name, or had replied by the time of `reply`. Older replies may be fetched at any time. */
async function takesPart({ context }: FeedDeps, account: Did, post: StoredPost, reply: StoredReply): Promise<boolean> {
  if (post.audience === 'direct' && !post.followersOnly) return true
  const logged = await context.records(account).all(loggedResponses, `${post.id} reply`)
  return logged.some(({ value: { author, body } }) => author === account && body && body.published <= reply.body.published)
}

export const noticeTextOf = ({ body }: StoredReply): string => body.warning || body.text

export async function notifyOfReply(deps: FeedDeps, account: Did, post: StoredPost, reply: StoredReply): Promise<void> {
  const { id, author, body } = reply
  if (author === account || (await deps.context.records(account).get(mutedThreads, post.id))) return
  const isAnswered = post.author === account || body.parent?.author === account
  const { handle } = await deps.people.person(account, account)
  const isMention = !isAnswered && (body.mentions?.includes(account) || mentionsHandle(body.text, handle, body.public))
  if (!isAnswered && !isMention && !(await takesPart(deps, account, post, reply))) return
  await deps.notifications.notify(account, {
    kind: isMention ? 'mention' : 'reply',
    from: author,
    subject: post.id,
    circle: post.circle,
    key: id,
    text: noticeTextOf(reply),
    written: body.published,
  })
}

/** Tells the writer of the reply that is a post's outcome. The notice ends when the pin does. */
export async function notifyOfPin(deps: FeedDeps, account: Did, post: StoredPost, pinned: string | undefined): Promise<void> {
  const notice = { kind: 'outcome', from: post.author, subject: post.id, circle: post.circle } as const
  const reply = pinned === undefined ? undefined : await deps.responses.get(account, pinned)
  if (reply?.author !== account) await deps.notifications.retract(account, notice)
  else if (!(await deps.context.records(account).get(mutedThreads, post.id))) await deps.notifications.notify(account, notice)
}
