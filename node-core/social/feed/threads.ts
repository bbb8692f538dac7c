/**
 * Keeps a thread the same for its whole audience. The post's author relays each signed reply, and a reader who opens the
 * thread asks the author for any that are missing. Repliers never learn who else is in the audience, unless it is a
 * whole circle: see `member-replies.ts`.
 */

import { LRUCache } from 'lru-cache'
import type { RecordBatch } from '../../base/records/index.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { isDid } from '../../network/delivery/index.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { pairScope } from '../reconcile/index.ts'
import { postIdOf } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import { createEarlyUpdates } from './early-updates.ts'
import { findRemoval } from './find-removal.ts'
import {
  MAX_THREAD_REPLIES,
  type ReplyBody,
  replyStatement,
  type ThreadUpdate,
  threadMessage,
  threadRequest,
} from './messages.ts'
import { isNamedBy, nextOutcome, outcomeUpdate, pinOf } from './outcome.ts'
import type { Posts } from './posts.ts'
import { removedCopies } from './removed-copies.ts'
import { isPhoneThread, isReply, isShareable, loggedResponses, outcomeId, type Response, type StoredReply } from './responses.ts'
import { refOf } from './rules.ts'
import { noticeTextOf, notifyOfPin, notifyOfReply } from './thread-notices.ts'

/** Relaying writes to the log. Beyond this rate, readers get other people's public replies when they open the thread. */
const PUBLIC_RELAYS_PER_HOUR = 60
const ANSWER_BYTES = 400_000
/** Of the replies that follow a post to a new reader, in one message. The rest come when the reader opens the thread. */
const NEW_READER_BYTES = 150_000
const ANSWER_REPLIES = 100
/** No edit can outdate a deletion. */
const FINAL = Number.MAX_SAFE_INTEGER

type Relayed = ThreadUpdate['replies'][number]
export type Threads = ReturnType<typeof createThreads>

export const replyOf = (author: string, revision: number, body: ReplyBody): StoredReply => ({
  id: postIdOf(author, body.key),
  kind: 'reply',
  post: body.post,
  author,
  revision,
  body,
})
/** Names the post too, so that an author cannot keep a reply out of someone else's thread. */
export const earlyDeletionId = (post: string, reply: string): string => `deleted ${post} ${reply}`
const relayedForm = ({ proof, author, revision, body }: StoredReply): Relayed =>
  proof ? { proof } : { from: author, time: revision, body }

/** Notes a reply or its tombstone, if the account wrote either it or the post. */
export function noteReply({ reconcile }: FeedDeps, account: Did, { id, author, post, revision, kind }: Response): void {
  if (author === post.author || !isDid(author) || !isDid(post.author) || ![author, post.author].includes(account)) return
  reconcile.note(account, {
    scope: pairScope('replies', author, post.author),
    id,
    version: revision,
    removed: kind === 'removed',
    epoch: 0,
  })
}

export function createThreads(deps: FeedDeps, posts: Posts) {
  const { clock } = deps.context
  const { delivery, people, notifications, sharing, responses, withPost } = deps
  const mayRelay = createRateLimiter(clock, PUBLIC_RELAYS_PER_HOUR)
  const early = createEarlyUpdates(deps.context)

  /** By account and post: the latest message that holds only counts. */
  const lastCounts = new LRUCache<string, string>(entryLimit(10_000))
  async function replaceCounts(batch: RecordBatch, key: string, message: string): Promise<void> {
    const earlier = lastCounts.get(key)
    if (earlier) await delivery.cancel(batch, earlier)
    batch.afterCommit(() => void lastCounts.set(key, message))
  }

  /** Queues a change for the audience, if the post is the account's own. Returns the message's id. */
  async function relay(
    batch: RecordBatch,
    account: Did,
    post: StoredPost,
    actor: string,
    change: Partial<ThreadUpdate>,
    tracked = false,
  ): Promise<string | undefined> {
    if (post.author !== account || (post.audience === 'public' && actor !== account && !mayRelay(account))) return undefined
    const to = (await sharing.recipients(account, post.id)).filter((id) => isDid(id) && id !== account)
    if (to.length === 0) return undefined
    const update = { post: post.id, replies: [], deleted: [], ...(await responses.reactions(account, post.id)), ...change }
    const isCounts = Object.keys(change).length === 0
    const id = delivery.send(batch, account, tracked ? { ...threadMessage, tracked } : threadMessage, update, to, {
      group: await sharing.groupsOf(account, post.id),
      purpose: update.deleted.length > 0 ? 'removal' : tracked || update.outcome ? undefined : isCounts ? 'counts' : 'minor',
    })
    if (isCounts) await replaceCounts(batch, `${account} ${post.id}`, id)
    return id
  }

  /**
   * Ends an own post's pin if it names the reply that is being deleted, or changed to `edited`. Otherwise the pin would keep the
   * hash of a deleted text, and an edit back to the pinned text would revive it.
   */
  async function endPin(
    batch: RecordBatch,
    account: Did,
    post: StoredPost,
    reply: string,
    edited?: StoredReply,
  ): Promise<Pick<ThreadUpdate, 'outcome'>> {
    const pin = post.author === account ? await batch.get(loggedResponses, outcomeId(post.id)) : undefined
    if (pin?.pinned?.id !== reply || (edited && isNamedBy(pin, edited))) return {}
    const outcome = nextOutcome(pin, clock.now(), null)
    batch.put(loggedResponses, pin.id, pinOf(post, outcome))
    return { outcome }
  }

  /** Stores an authorized reply. The caller holds the post's lock, here and in `remove`. */
  async function add(
    account: Did,
    post: StoredPost,
    reply: StoredReply,
    send?: (batch: RecordBatch) => Promise<void>,
  ): Promise<void> {
    const before = await responses.get(account, reply.id)
    if (before?.remote && reply.remote && before.remote.edited > reply.remote.edited) return
    // An unsigned copy never replaces or shadows the writer's own.
    const upgrade = before?.unverified && !reply.unverified
    const removal = await findRemoval(deps, account, post, reply.id)
    const isShownAgain = before?.kind === 'hidden' && !removal && before.revision === reply.revision
    if (
      before &&
      !upgrade &&
      !isShownAgain &&
      (before.post.id !== post.id || before.revision >= reply.revision || (reply.unverified && !before.unverified))
    )
      return
    if (!before && (await responses.count(account, post.id, 'reply')) >= MAX_THREAD_REPLIES)
      throw new VivimError('forbidden', `A thread holds at most ${MAX_THREAD_REPLIES} replies.`)
    // Members on an earlier release may have got the reply from its writer.
    const tellMembers = (batch: RecordBatch) =>
      before ? Promise.resolve() : relay(batch, account, post, account, { deleted: [reply.id] })
    if (removal?.state === 'confirmed') return await remove(account, post, reply, account, tellMembers)
    if (removal && reply.author !== account) return await hide(account, post, reply)
    // An unsigned copy may have named another post, whose count changes too.
    if (before && before.post.id !== post.id) await responses.discard(account, reply.id)
    await responses.put(account, post, { ...reply, post: refOf(post) }, async (batch) => {
      await send?.(batch)
      const ended = before && (await endPin(batch, account, post, reply.id, reply))
      if (!isShareable(post, reply)) return
      const tracked = reply.author === account
      const relayed = await relay(batch, account, post, reply.author, { replies: [relayedForm(reply)], ...ended }, tracked)
      const stored = tracked && relayed && (await batch.get(loggedResponses, reply.id))
      if (stored) batch.put(loggedResponses, reply.id, { ...stored, relayed })
    })
    // A stranger's public reply is only cached, and must not grow the ledger.
    if (reply.author === account || post.audience !== 'public' || (await people.isTrusted(account, reply.author)))
      noteReply(deps, account, { ...reply, post: refOf(post) })
    if (isReply(before) && !before.unverified) await notifications.replaceText(account, post.id, reply.id, noticeTextOf(reply))
    else if (!reply.unverified) await notifyOfReply(deps, account, post, reply)
  }

  async function retractNotices(account: Did, post: StoredPost, { id, author }: Pick<Response, 'id' | 'author'>): Promise<void> {
    for (const kind of ['reply', 'mention'] as const)
      await notifications.retract(account, { kind, from: author, subject: post.id, key: id })
  }

  /** Keeps a reply out of its thread while its removal from a circle waits for the owner. */
  async function hide(account: Did, post: StoredPost, { body, ...reply }: StoredReply): Promise<void> {
    await retractNotices(account, post, reply)
    await responses.put(account, post, { ...reply, post: refOf(post), kind: 'hidden', hiddenBody: body })
  }

  async function remove(
    account: Did,
    post: StoredPost,
    { id, author }: Pick<Response, 'id' | 'author'>,
    actor: string,
    send?: (batch: RecordBatch) => Promise<unknown>,
  ): Promise<void> {
    const before = await responses.get(account, id)
    if (before && (before.post.id !== post.id || before.kind === 'removed')) return
    await retractNotices(account, post, { id, author })
    if (post.circle && isReply(before) && before.author === account && actor !== account)
      await responses.deletedOwn.put(account, id, before.body.text)
    const tombstone: Response = {
      id,
      kind: 'removed',
      post: refOf(post),
      author,
      revision: FINAL,
      unverified: before?.unverified,
    }
    await responses.put(account, post, tombstone, async (batch) => {
      await send?.(batch)
      if (before && !isPhoneThread(before))
        await relay(batch, account, post, actor, { deleted: [id], ...(await endPin(batch, account, post, id)) })
    })
    if (await deps.reconcile.find(account, pairScope('replies', author, post.author), id)) noteReply(deps, account, tombstone)
  }

  /** Members get a reply and its edits from the writer too, so refusing those of a blocked member is not enough. */
  const deleteBlocked = (account: Did, { id, author, post: ref, body }: StoredReply): Promise<void> =>
    withPost(account, ref.id, async () => {
      const post = (await posts.find(account, ref.id))?.post
      if (post?.author !== account || !(await sharing.isCircleMember(account, post.id, author))) return
      const known = await responses.get(account, id)
      if (isReply(known) && (body.edited ?? 0) > (known.body.edited ?? 0)) await remove(account, post, known, account)
      if (known) return
      if ((await responses.count(account, post.id, 'removed')) >= MAX_THREAD_REPLIES) return
      await remove(account, post, { id, author }, account, (batch) => relay(batch, account, post, account, { deleted: [id] }))
    })

  async function verified(account: Did, proof: Uint8Array): Promise<StoredReply> {
    const { from, time, body } = await delivery.verify(account, replyStatement, proof)
    return { ...replyOf(from, Math.min(time, FINAL - 1), body), proof }
  }

  async function unwrap(account: Did, post: StoredPost, relayed: Relayed): Promise<StoredReply | undefined> {
    if ('proof' in relayed) return await verified(account, relayed.proof).catch(ignoreErrors('proof-invalid'))
    if (isDid(relayed.from) || post.audience !== 'public') return undefined
    return { ...replyOf(relayed.from, relayed.time, relayed.body), unverified: true }
  }

  /** The author's deletion can overtake the copy that the reply's writer sends to the members. */
  async function noteEarlyDeletion(account: Did, post: StoredPost, reply: string): Promise<void> {
    const id = earlyDeletionId(post.id, reply)
    if ((await responses.get(account, id)) || (await responses.count(account, post.id, 'removed')) >= MAX_THREAD_REPLIES) return
    await responses.put(account, post, { id, kind: 'removed', post: refOf(post), author: post.author, revision: FINAL })
  }

  /** `written` is the time of a queued message. It may have waited in a mail while later counts came over a connection. */
  const apply = (account: Did, from: string, update: ThreadUpdate, written?: number): Promise<void> =>
    withPost(account, update.post, async () => {
      const { post: id, replies, deleted, likes, reshares, outcome } = update
      const post = (await posts.find(account, id))?.post
      if (!post && !(await deps.context.records(account).get(removedCopies, id))) await early.keep(account, from, update)
      if (post?.author !== from) return
      for (const relayed of replies) {
        const reply = await unwrap(account, post, relayed)
        if (reply?.post.id === id) await add(account, post, reply)
      }
      for (const gone of deleted) {
        const reply = await responses.get(account, gone)
        if (reply) await remove(account, post, reply, from)
        else if (post.circle) await noteEarlyDeletion(account, post, gone)
      }
      if (outcome && outcome.time > ((await responses.get(account, outcomeId(id)))?.revision ?? 0)) {
        await notifyOfPin(deps, account, post, outcome.reply?.id)
        await responses.put(account, post, pinOf(post, outcome))
      }
      const before = await responses.totals.get(account, id)
      if (before?.likes === likes && before.reshares === reshares) return
      if (written && written < (before?.written ?? 0)) return
      await responses.totals.put(account, id, { likes, reshares, written: written ?? before?.written })
    })

  delivery.on(threadMessage, async ({ account, from, time, body, wasParked }) => {
    if (await people.isBlocked(account, from)) {
      const { post, deleted, likes, reshares } = body
      if (deleted.length === 0) throw new VivimError('forbidden')
      return await apply(account, from, { post, replies: [], deleted, likes, reshares })
    }
    if (!(await posts.find(account, body.post))) await sharing.parkWhileJoining(account, from, wasParked)
    await apply(account, from, body, time)
  })

  /** Applies the updates that came before this post. */
  async function applyEarly(account: Did, { id, author }: StoredPost): Promise<void> {
    const updates = author !== account && isDid(author) ? await early.list(account, id) : []
    if (updates.length === 0 || !(await posts.find(account, id))) return
    for (const { from, update } of updates) await apply(account, from, update).catch(ignoreErrors('forbidden'))
    await early.forget(account, id)
  }

  sharing.onNewReaders(async (batch, account, id, readers) => {
    const post = (await posts.find(account, id))?.post
    if (!post) return
    const pin = await outcomeUpdate(deps, account, post)
    const replies = [...(pin?.replies ?? [])]
    let size = replies.reduce((sum, one) => sum + ('proof' in one ? one.proof.length : 0), 0)
    for (const reply of await responses.replies(account, id)) {
      if (reply.id === pin?.outcome?.reply?.id) continue
      if (!reply.proof || !isShareable(post, reply) || (await people.isBlocked(account, reply.author))) continue
      size += reply.proof.length
      if (size > NEW_READER_BYTES || replies.length === ANSWER_REPLIES) break
      replies.push(relayedForm(reply))
    }
    const reactions = await responses.reactions(account, id)
    if (replies.length + reactions.likes + reactions.reshares > 0)
      delivery.send(batch, account, threadMessage, { post: id, ...pin, replies, deleted: [], ...reactions }, readers, {
        group: await sharing.groupsOf(account, id),
      })
  })

  delivery.answer(
    threadRequest,
    async ({ account, from, body }) => {
      const post = (await posts.find(account, body.post))?.post
      if (post?.author !== account || !(await sharing.authorize(account, post.id, from, 'view')).allowed) return null
      await sharing.requireNotHeld(account, post.id, from)
      const have = new Map(body.have)
      const deleted: string[] = []
      for (const id of have.keys()) {
        const stored = await responses.get(account, id)
        if (stored?.kind === 'removed' && stored.post.id === post.id) deleted.push(id)
      }
      const pin = await outcomeUpdate(deps, account, post)
      const reactions = await responses.reactions(account, post.id)
      const answer = { post: post.id, ...pin, replies: [] as Relayed[], deleted, ...reactions }
      // A restored reply that the asker lacks may have been deleted before it reached them.
      const backup = (await sharing.heldBackup(account, post.id)) ?? -1
      let size = 0
      for (const reply of await responses.replies(account, post.id)) {
        if (
          !isShareable(post, reply) ||
          reply.revision <= Math.max(backup, have.get(reply.id) ?? -1) ||
          (await people.isBlocked(account, reply.author))
        )
          continue
        if (size > ANSWER_BYTES || answer.replies.length === ANSWER_REPLIES) return { ...answer, more: true }
        size += reply.proof?.length ?? Buffer.byteLength(JSON.stringify(reply))
        answer.replies.push(relayedForm(reply))
      }
      return { ...answer, more: false }
    },
    { groupOf: async ({ account, from, body }) => (await sharing.groupsOf(account, body.post))(from), refuse: () => null },
  )

  /** Fetches missing replies and current counts from the author of another VIVIM account's post. */
  async function pull(account: Did, post: StoredPost, signal: AbortSignal): Promise<void> {
    for (let round = 0; round < MAX_THREAD_REPLIES / ANSWER_REPLIES; round++) {
      const have = (await responses.replies(account, post.id)).map(({ id, revision }): [string, number] => [id, revision])
      const answer = await delivery.request(account, post.author, threadRequest, { post: post.id, have }, signal)
      // The author does not know who got a public post through a reshare, so no deletion was sent here.
      if (!answer && post.audience === 'public') await posts.remove(account, post)
      if (answer) await apply(account, post.author, answer)
      if (!answer?.more) return
    }
  }

  return { add, apply, applyEarly, deleteBlocked, forgetEarly: early.forget, hide, remove, relay, verified, pull }
}
