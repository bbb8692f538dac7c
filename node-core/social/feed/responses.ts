/** Stores replies, likes, reshares and pins: as records if they are the user's, private or from a friend, and otherwise in the cache. */

import { z } from 'zod'
import { storeIfRoom, withAllowance } from '../../base/allowance.ts'
import { createSharedCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, highest, lastWriter, type RecordBatch } from '../../base/records/index.ts'
import { time } from '../../contract/api/fields.ts'
import { type FeedItem, replyApproval } from '../../contract/api/social/feed.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isPhoneFriend } from '../../contract/social/phone-friend.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { People } from '../people/index.ts'
import { MAX_THREAD_REPLIES, pinnedReply, postRef, type ReplyBody, remoteFacts, replyBody, signedBytes } from './messages.ts'

const response = z.object({
  id: z.string(),
  /**
   * A removed response stays as a tombstone, so that a late copy cannot bring it back. A reply is `hidden` while its removal from
   * a circle waits for the owner, and has `hiddenBody` in place of `body`.
   */
  kind: z.enum(['reply', 'like', 'reshare', 'outcome', 'removed', 'hidden']),
  post: postRef,
  author: z.string(),
  revision: time,
  body: replyBody.optional(),
  hiddenBody: replyBody.optional(),
  proof: signedBytes.optional(),
  /**
   * Relayed by the post's author without the writer's signature. Null in a thread with a friend on Delta Chat: a computer with
   * release 0.3.0 would relay such a reply, and cannot read this value.
   */
  unverified: z.boolean().nullish(),
  /** For an own reply: its message in the outbox. */
  queued: z.string().optional(),
  /** For an own reply that was edited: the message that first carried it. */
  firstQueued: z.string().optional(),
  /** For an own reply to an own post: the message that takes it to the post's audience. */
  relayed: z.string().optional(),
  remote: remoteFacts.optional(),
  /** For an own reply to a Fediverse account: their decision, and the URL at which other servers can check an approval. */
  approval: replyApproval.optional(),
  approvedBy: z.string().optional(),
  /** For an outcome: the pinned reply. Absent once the pin has ended. */
  pinned: pinnedReply.optional(),
})
export type Response = z.output<typeof response>
export type StoredReply = Response & { body: ReplyBody }
export type ReactionKind = 'like' | 'reshare'
export type ResponseCounts = Pick<FeedItem, 'replies' | 'likes' | 'reshares' | 'liked' | 'reshared'>

const groupOf = ({ post, kind }: Response): string => `${post.id} ${kind}`
export const postOfGroup = (group: string): string => group.slice(0, group.indexOf(' '))
export const loggedResponses = defineCollection({
  name: 'feed.response',
  source: 'post',
  subject: { post: ({ post }) => post.id },
  schema: response,
  group: groupOf,
  merge: highest(({ revision }) => revision),
  deletionWins: true,
})

/** The ids of the posts whose replies bring no notification. */
export const mutedThreads = defineCollection({
  name: 'feed.muted',
  source: 'none',
  subject: { post: 'key' },
  schema: z.boolean(),
  merge: lastWriter,
  repeated: 'preference',
})

export const reactionId = (kind: ReactionKind, post: string, author: string): string => `${kind} ${post} ${author}`
export const outcomeId = (post: string): string => `outcome ${post}`
export const isReply = (stored: Response | undefined): stored is StoredReply => stored?.body !== undefined

/** A response by a friend on Delta Chat, or an answer to one. Nobody else may learn of it. */
export const isPhoneThread = ({ author, body }: Pick<Response, 'author' | 'body'>): boolean =>
  isPhoneFriend(author) || isPhoneFriend(body?.parent?.author)

/** A reply that was written in private stays so, even if its post is public. A private Fediverse exchange is never relayed. */
export const isShareable = (
  post: StoredPost,
  { author, body }: { author: string; body: Pick<ReplyBody, 'public' | 'parent'> },
): boolean => body.public || (post.audience !== 'public' && isDid(author) && isDid(body.parent?.author ?? author))

/** Whether an edit of an own reply would reach those who have the reply, and nobody who has lost it. */
export function isEditable(post: StoredPost, reply: StoredReply): boolean {
  if (isPhoneThread(reply) || reply.approval === 'rejected') return false
  const { parent = reply.post, public: isPublic } = reply.body
  return isPublic ? post.audience === 'public' : post.audience !== 'public' || !isDid(parent.author)
}

export const unlessEmpty = async <T>(isEmpty: Promise<boolean>, read: () => Promise<T[]>): Promise<T[]> =>
  (await isEmpty) ? [] : await read()

export type Responses = ReturnType<typeof createResponses>

export function createResponses(context: ContextWith<'clock' | 'records' | 'sharedRows' | 'storage'>, people: People) {
  const { records, clock } = context
  const cache = createSharedCache<Response>(context, {
    name: 'feed.response',
    source: 'post',
    subject: { post: ({ post }) => post.id },
    keyOf: ({ id }) => id,
    time: () => clock.now(),
    groups: (value) => [groupOf(value), value.author, ...(value.body && !isDid(value.author) ? [`url ${value.body.key}`] : [])],
    limits: () => ({ items: 100_000, bytes: 100_000_000 }),
  })
  /** The counts that a post's author last reported. */
  /** `written` is the time of the last message that changed them. */
  const totals = createSharedCache<{ likes: number; reshares: number; written?: number | undefined }>(context, {
    name: 'feed.totals',
    source: 'none',
    subject: { post: 'key' },
    isMinor: true,
    time: () => clock.now(),
    limits: () => ({ items: 50_000, bytes: Infinity }),
  })

  /** The text of own replies that a post's author has deleted. That deletion can overtake the news that a moderator asked for it. */
  const deletedOwn = createSharedCache<string>(context, {
    name: 'feed.deleted-own-reply',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 200, bytes: Infinity, age: 30 * DAY }),
  })

  async function belongsInLog(account: Did, post: StoredPost, { id, author }: Response): Promise<boolean> {
    if (author === account || isPhoneFriend(author) || (await records(account).get(loggedResponses, id))) return true
    if (!isDid(author) || (await cache.get(account, id))) return false
    return post.audience !== 'public' || (post.author === account && (await people.isTrusted(account, author)))
  }
  const count = async (account: Did, post: string, kind: Response['kind']): Promise<number> =>
    (await records(account).count(loggedResponses, `${post} ${kind}`)) +
    (await cache.count(account, { group: `${post} ${kind}` }))

  async function countGroups(account: Did, groups: readonly string[]): Promise<{ logged: number[]; all: number[] }> {
    const [logged, cached] = await Promise.all([
      unlessEmpty(records(account).isEmpty(loggedResponses), () => records(account).countMany(loggedResponses, groups)),
      unlessEmpty(cache.isEmpty(account), () => cache.countMany(account, groups)),
    ])
    return { logged, all: groups.map((_, n) => (logged[n] ?? 0) + (cached[n] ?? 0)) }
  }

  /** Loads the responses shown on each post's card, in a fixed number of queries. */
  async function countsOf(account: Did, posts: readonly string[]): Promise<ResponseCounts[]> {
    const groups = posts.flatMap((post) => [`${post} reply`, `${post} like`, `${post} reshare`])
    const [{ logged, all }, reported] = await Promise.all([
      countGroups(account, groups),
      unlessEmpty(totals.isEmpty(account), () => totals.getMany(account, posts)),
    ])
    // The account's own reactions are always in the log, so they are looked for only where it has some.
    const ownIds = posts.flatMap((post, n) => [
      ...(logged[3 * n + 1] ? [reactionId('like', post, account)] : []),
      ...(logged[3 * n + 2] ? [reactionId('reshare', post, account)] : []),
    ])
    const own = new Set((await records(account).getMany(loggedResponses, ownIds)).map((found) => found && groupOf(found)))
    const counted = (n: number): number => all[n] ?? 0
    return posts.map((post, n) => ({
      replies: counted(3 * n),
      likes: Math.max(counted(3 * n + 1), reported[n]?.likes ?? 0),
      reshares: Math.max(counted(3 * n + 2), reported[n]?.reshares ?? 0),
      liked: own.has(`${post} like`),
      reshared: own.has(`${post} reshare`),
    }))
  }

  const get = async (account: Did, id: string): Promise<Response | undefined> =>
    (await records(account).get(loggedResponses, id)) ?? (await cache.get(account, id))

  return {
    totals,
    deletedOwn,
    countsOf,
    /** Calls `listener` after a change outside the log, with the post that it concerns if that is known. */
    onCached(listener: (account: number, post: string | undefined) => void): void {
      cache.onChange((account, _, value) => listener(account, value?.post.id))
      totals.onChange(listener)
    },
    /** Drops a cached response without leaving a tombstone. */
    discard: cache.delete,
    forgetAuthor: cache.deleteGroup,
    count,
    async replyCounts(account: Did, posts: readonly string[]): Promise<number[]> {
      const groups = posts.map((post) => `${post} reply`)
      return (await countGroups(account, groups)).all
    },
    /** The counts that others may learn. */
    async reactions(account: Did, post: string) {
      const likes = await count(account, post, 'like')
      const logged = likes > 0 ? await records(account).all(loggedResponses, `${post} like`) : []
      const hidden = logged.filter(({ value }) => isPhoneThread(value)).length
      return { likes: likes - hidden, reshares: await count(account, post, 'reshare') }
    },
    get,
    /** Error: `not-found`. */
    async requireReply(account: Did, id: string): Promise<StoredReply> {
      const reply = await get(account, id)
      if (!isReply(reply)) throw new VivimError('not-found', 'There is no such reply.')
      return reply
    },
    /** Takes a fixed number of queries. */
    async getMany(account: Did, ids: readonly string[]): Promise<(Response | undefined)[]> {
      if (ids.length === 0) return []
      const [logged, cached] = await Promise.all([
        records(account).getMany(loggedResponses, ids),
        unlessEmpty(cache.isEmpty(account), () => cache.getMany(account, ids)),
      ])
      return ids.map((_, n) => logged[n] ?? cached[n])
    },
    byUrl: async (account: Did, url: string) => (await cache.list(account, { group: `url ${url}`, limit: 1 })).items[0],
    hasReacted: async (account: Did, kind: ReactionKind, post: string): Promise<boolean> =>
      (await records(account).get(loggedResponses, reactionId(kind, post, account)))?.kind === kind &&
      // Concurrent versions are counted by their last writer. This must agree with the post's card even then.
      (await records(account).count(loggedResponses, `${post} ${kind}`)) > 0,
    /** `send` queues messages in the same batch. For a cached response they go first, so a crash can only repeat them. */
    async put(account: Did, post: StoredPost, value: Response, send?: (batch: RecordBatch) => Promise<void>): Promise<void> {
      const log = (): Promise<void> =>
        records(account).update(
          async (batch) => {
            batch.put(loggedResponses, value.id, isPhoneThread(value) ? { ...value, unverified: null } : value)
            if (value.body) await people.keep(batch, account, value.author)
            await send?.(batch)
          },
          { subject: post.id },
        )
      if (await belongsInLog(account, post, value)) {
        const before = await records(account).get(loggedResponses, value.id)
        if (value.kind === 'removed' && before && before.kind !== 'removed') return await withAllowance('protective', log)
        if (value.author === account || before) return await log()
        if (await storeIfRoom(log)) return
      }
      if (send) await records(account).update(send)
      await cache.put(account, value.id, value)
    },
    /** Oldest first. */
    async replies(account: Did, post: string): Promise<StoredReply[]> {
      const group = `${post} reply`
      const logged = (await records(account).all(loggedResponses, group)).map(({ value }) => value)
      const { items } = await cache.list(account, { group, limit: MAX_THREAD_REPLIES })
      return [...logged, ...items].filter(isReply).sort((a, b) => a.body.published - b.body.published || a.revision - b.revision)
    },
    async removeAll(account: Did, post: string): Promise<void> {
      const groups = response.shape.kind.options.map((kind) => `${post} ${kind}`)
      const logged = (await records(account).all(loggedResponses, `${post} reply`)).map(({ key }) => key)
      const { items } = await cache.list(account, { group: `${post} reply`, limit: MAX_THREAD_REPLIES })
      const replies = [...logged, ...items.map(({ id }) => id)]
      // The likes of a reply are grouped under the reply.
      const counts = await countsOf(account, replies)
      groups.push(...replies.filter((_, n) => counts[n]?.likes).map((id) => `${id} like`))
      await records(account).update(async (batch) => {
        if (await batch.get(mutedThreads, post)) batch.delete(mutedThreads, post)
        for (const group of groups)
          for (const { key } of await batch.all(loggedResponses, group)) batch.delete(loggedResponses, key)
      })
      await Promise.all([totals.delete(account, post), ...groups.map((group) => cache.deleteGroup(account, group))])
    },
  }
}
