/**
 * Reconciles the replies between their writer and the post's author, so that neither loses one in a restore. The rest of the
 * audience gets them from the author.
 */

import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isHeldFor } from '../../network/delivery/index.ts'
import { pairScope } from '../reconcile/index.ts'
import type { FeedDeps } from './deps.ts'
import { replyMessage } from './messages.ts'
import type { Posts } from './posts.ts'
import { messagesOf } from './reply-copies.ts'
import { noteReply, type Threads } from './threads.ts'

/** A tombstone needs no signature, because both the writer and the post's author may delete a reply. */
const TOMBSTONE = 'removed '

export function reconcileReplies(deps: FeedDeps, posts: Posts, threads: Threads): void {
  const { responses, sharing, withPost } = deps

  async function remove(account: Did, peer: Did, id: string): Promise<void> {
    const reply = await responses.get(account, id)
    const post = reply && (await posts.find(account, reply.post.id))?.post
    if (!reply || !post || (reply.author !== peer && post.author !== peer)) return
    await withPost(account, post.id, () => threads.remove(account, post, reply, peer))
  }

  deps.reconcile.addKind({
    scopes: async (account, peer) => new Map([[pairScope('replies', account, peer), 0]]),
    async itemIn(account, { id, type, stream }) {
      const replies = stream && type === replyMessage.type ? await responses.replies(account, stream) : []
      const reply = replies.find(({ queued }) => queued === id)
      return reply && { id: reply.id, removed: false }
    },
    isStored: async (account, { id, version }) => (await responses.get(account, id))?.revision === version,
    async provide(account, peer, { id, removed }) {
      if (removed) return Buffer.from(TOMBSTONE + id)
      const reply = await responses.get(account, id)
      if (!reply || (await deps.people.isBlocked(account, peer))) return undefined
      if (await isHeldFor(deps.context.records(account), await sharing.heldBackup(account), messagesOf(reply), peer))
        return undefined
      const circle = reply.author === account && (await posts.find(account, reply.post.id))?.post.circle
      return !circle || (await deps.delivery.sendGate.verdict(account, circle.id, peer)) === 'send' ? reply.proof : undefined
    },
    async accept(account, peer, scope, body) {
      const text = Buffer.from(body.subarray(0, 200)).toString()
      if (text.startsWith(TOMBSTONE)) return await remove(account, peer, text.slice(TOMBSTONE.length))
      const reply = await threads.verified(account, body)
      await withPost(account, reply.post.id, async () => {
        const post = (await posts.find(account, reply.post.id))?.post
        if (!post) return
        if (pairScope('replies', reply.author, post.author) !== scope) throw new VivimError('proof-invalid')
        if (post.author === account && !(await sharing.authorize(account, post.id, peer, 'comment')).allowed) return
        await threads.add(account, post, reply)
        const stored = await responses.get(account, reply.id)
        if (stored) noteReply(deps, account, stored)
      })
    },
  })
}
