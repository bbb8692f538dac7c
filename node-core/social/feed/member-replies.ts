/**
 * Under a post for a whole circle, a reply also goes straight to the other members, so that they can talk while the post's
 * author is away. The author's own copy follows, and the author can still delete the reply.
 */
import type { RecordBatch } from '../../base/records/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { RateLimiter } from '../../util/rate-limiter.ts'
import { postIdOf } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import { memberDeleteMessage, memberReplyMessage } from './messages.ts'
import type { Posts } from './posts.ts'
import type { StoredReply } from './responses.ts'
import { earlyDeletionId, type Threads } from './threads.ts'

export function createMemberReplies(deps: FeedDeps, posts: Posts, threads: Threads, mayReply: RateLimiter) {
  const { delivery, sharing, withPost } = deps

  /** Runs `change` if `from` may reply to the post. Without the post nothing is kept, because its author sends the thread later. */
  const fromMember = (account: Did, id: string, from: string, change: (post: StoredPost) => Promise<void>): Promise<void> =>
    withPost(account, id, async () => {
      const post = (await posts.find(account, id))?.post
      if (!post || !(await sharing.fellowReaders(account, post)).get(from)?.mayReply) return
      if (!mayReply(account, from)) throw new VivimError('too-many-requests')
      await change(post)
    })

  delivery.on(memberReplyMessage, ({ account, from, body }) =>
    fromMember(account, body.post.id, from, async (post) => {
      // During a hold its writer may have been removed. If not, the post's author passes it on.
      if (post.circle && (await delivery.sendGate.verdict(account, post.circle.id, from)) !== 'send') return
      const reply = await threads.verified(account, body.proof)
      if (reply.author !== from || reply.post.id !== post.id) throw new VivimError('proof-invalid')
      if (await deps.responses.get(account, earlyDeletionId(post.id, reply.id))) return
      await threads.add(account, post, reply)
    }),
  )
  delivery.on(memberDeleteMessage, async ({ account, from, body }) => {
    const reply = { id: postIdOf(from, body.key), author: from }
    const remove = (post: StoredPost): Promise<void> => threads.remove(account, post, reply, from)
    if (!(await deps.responses.get(account, reply.id))) return await fromMember(account, body.post.id, from, remove)
    // A writer can delete a stored reply even if one of the two has left the circle.
    await withPost(account, body.post.id, async () => {
      const entry = await posts.find(account, body.post.id)
      if (entry) await remove(entry.post)
    })
  })

  /** Returns a function that queues an own reply, or its deletion, for the other members. */
  return async (account: Did, post: StoredPost | undefined, { body, proof }: StoredReply, change: 'add' | 'remove') => {
    const to = post ? [...(await sharing.fellowReaders(account, post)).keys()] : []
    if (post && change === 'remove') to.push(...(await sharing.formerReaders(account, post)))
    return (batch: RecordBatch): void => {
      if (to.length === 0 || !proof) return
      if (change === 'add')
        delivery.send(batch, account, memberReplyMessage, { post: body.post, proof }, to, { group: post?.circle?.id ?? null })
      else delivery.send(batch, account, memberDeleteMessage, { post: body.post, key: body.key }, to)
    }
  }
}
