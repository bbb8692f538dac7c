/** Likes and reshares. */

import { createCache } from '../../base/cache/index.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isPhoneFriend } from '../../contract/social/phone-friend.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { answerMessage, type Incoming, isDid, requestNameOf } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { postFetch } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import { likeMessage, type PostRef, reshareMessage } from './messages.ts'
import type { Posts } from './posts.ts'
import { isReply, type ReactionKind, reactionId, type StoredReply } from './responses.ts'
import { groupOf, refOf, summaryOf } from './rules.ts'
import { noticeTextOf } from './thread-notices.ts'
import type { Threads } from './threads.ts'

const REACTIONS_PER_SENDER_AND_HOUR = 300
const MAX_RESHARERS = 20
const awaitedLimits = { items: 500, bytes: Infinity, age: 30 * DAY }
const actionOf = { like: 'react', reshare: 'reshare' } as const

type Reaction = Incoming<{ post: PostRef; active: boolean; card?: Uint8Array | undefined; byGroup?: boolean | undefined }>

export function createReactions(deps: FeedDeps, posts: Posts, threads: Threads) {
  const { clock, records } = deps.context
  const { delivery, people, notifications, timeline, responses, withPost } = deps
  /** Reshares whose post could not be fetched. They are shown if its author answers through a mailbox. */
  const awaited = createCache<Reaction>(deps.context, {
    name: 'feed.awaited-reshare',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    groups: ({ body }) => [body.post.author],
    limits: () => awaitedLimits,
  })
  /** When followed people took back their reshares. That message can arrive while the reshare still waits in a mailbox. */
  const undone = createCache<number>(deps.context, {
    name: 'feed.undone-reshare',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => awaitedLimits,
  })
  const mayReact = createRateLimiter(clock, REACTIONS_PER_SENDER_AND_HOUR)

  /** A private audience is small, so it gets new counts at once. Public readers get them when they open the thread. */
  async function announce(account: Did, post: StoredPost): Promise<void> {
    if (post.audience !== 'public')
      await records(account).update((batch) => threads.relay(batch, account, post, account, {}), { subject: post.id })
  }

  const set = (account: Did, postId: string, kind: ReactionKind, active: boolean): Promise<void> =>
    withPost(account, postId, async () => {
      const { post } = await posts.require(account, postId, active ? actionOf[kind] : 'view')
      if ((await responses.hasReacted(account, kind, postId)) === active) return
      if (active && kind === 'reshare' && post.audience !== 'public' && !post.permissions.reshare)
        throw new VivimError('forbidden', 'This post is private. Change its audience instead.')
      const audience = kind === 'like' ? [groupOf(post) ?? account] : await posts.reshareAudience(account, post)
      const to = [...new Set([post.author, ...audience])].filter((id) => id !== account)
      const card = kind === 'like' ? undefined : (await delivery.contact(account, post.author))?.bytes
      const body = { post: refOf(post), active, ...(card && { card }) }
      const value = { id: reactionId(kind, postId, account), post: body.post, author: account, revision: clock.now() }
      await responses.put(account, post, { ...value, kind: active ? kind : 'removed' }, async (batch) => {
        if (to.length > 0)
          delivery.send(batch, account, kind === 'like' ? likeMessage : reshareMessage, body, to, {
            group: (who) => (active && who === post.author && post.circle ? post.circle.id : null),
            purpose: active && kind === 'like' ? 'minor' : undefined,
          })
      })
      const totals = await responses.totals.get(account, postId)
      if (totals)
        await responses.totals.put(account, postId, {
          ...totals,
          [`${kind}s`]: Math.max(0, totals[`${kind}s`] + (active ? 1 : -1)),
        })
      await announce(account, post)
    })

  /** Only the reply's writer and its Fediverse group are told, so only they know its count. */
  const likeReply = (account: Did, reply: StoredReply, active: boolean): Promise<void> =>
    withPost(account, reply.post.id, async () => {
      const { post } = await posts.require(account, reply.post.id, active ? 'react' : 'view')
      if (active && reply.remote?.permissions.react === false)
        throw new VivimError('forbidden', 'The writer of this reply does not accept likes from you.')
      if ((await responses.hasReacted(account, 'like', reply.id)) === active) return
      const ref = refOf({ ...reply, key: reply.body.key })
      const to = [...new Set([reply.author, (reply.body.public && ref.url && groupOf(post)) || reply.author])]
      // Only the post's author knows whether another writer got it through the circle.
      const ofAuthor = reply.author === post.author && post.circle ? post.circle.id : null
      const group = post.author === account ? await deps.sharing.groupsOf(account, post.id) : ofAuthor
      const value = { id: reactionId('like', reply.id, account), post: ref, author: account, revision: clock.now() }
      await responses.put(account, post, { ...value, kind: active ? 'like' : 'removed' }, async (batch) => {
        if (reply.author !== account)
          delivery.send(batch, account, likeMessage, { post: ref, active }, to, {
            group: active ? group : null,
            purpose: active ? 'minor' : undefined,
          })
      })
    })

  /** Counts a like of one of the account's own replies. Only the readers of a private reply know its id. */
  const countReplyLike = (reply: StoredReply, { account, from, time, body: { active } }: Reaction): Promise<void> =>
    withPost(account, reply.post.id, async () => {
      const post = (await posts.find(account, reply.post.id))?.post
      const id = reactionId('like', reply.id, from)
      const before = await responses.get(account, id)
      if (!post || (before && isDid(from) && before.revision > time)) return
      if (!mayReact(account, from)) throw new VivimError('too-many-requests')
      const like = { id, post: { id: reply.id, author: account }, author: from, revision: time }
      await responses.put(account, post, { ...like, kind: active ? 'like' : 'removed' })
      const notice = {
        kind: 'like',
        from,
        subject: post.id,
        circle: post.circle,
        key: reply.id,
        text: noticeTextOf(reply),
        written: time,
      } as const
      await notifications[active ? 'notify' : 'retract'](account, notice)
    })

  /** Counts a reaction to one of the account's own posts. */
  const count = (kind: ReactionKind, { account, from, time, body: { post: ref, active } }: Reaction): Promise<void> =>
    withPost(account, ref.id, async () => {
      const post = (await posts.find(account, ref.id))?.post
      if (post?.author !== account) return
      const id = reactionId(kind, post.id, from)
      const before = await responses.get(account, id)
      if (before && isDid(from) && before.revision > time) return
      const takesBack = !active && before?.kind === kind
      if (!takesBack && !(await deps.sharing.authorize(account, post.id, from, actionOf[kind])).allowed) return
      if (!mayReact(account, from)) throw new VivimError('too-many-requests')
      await responses.put(account, post, { id, kind: active ? kind : 'removed', post: refOf(post), author: from, revision: time })
      await notifications[active ? 'notify' : 'retract'](account, {
        kind,
        from,
        subject: post.id,
        circle: post.circle,
        text: summaryOf(post),
        written: time,
      })
      if (!isPhoneFriend(from)) await announce(account, post)
    })

  /** Adds or removes a post that a followed person reshared. */
  async function show(reshare: Reaction): Promise<void> {
    const { account, from, time, body } = reshare
    const { post: ref, active, card } = body
    const key = `${from} ${ref.id}`
    const isSubscribed = await people.isSubscribed(account, from)
    const wanted = active && isSubscribed
    if (wanted && !mayReact(account, from)) throw new VivimError('too-many-requests')
    const fetched = wanted && !(await timeline.get(account, ref.id)) ? await posts.obtain(account, ref, card) : undefined
    await withPost(account, ref.id, async () => {
      if (active && time < ((await undone.get(account, key)) ?? 0)) return
      // Only VIVIM messages carry reliable times.
      if (!active && isSubscribed && isDid(from)) await undone.put(account, key, time)
      const before = await timeline.get(account, ref.id)
      const entry = before ?? (fetched && { post: fetched, at: Math.min(time, clock.now()) })
      if (wanted && !entry && isDid(ref.author)) await awaited.put(account, key, { ...reshare, body: { post: ref, active } })
      else if (await awaited.get(account, key)) await awaited.delete(account, key)
      if (!entry || (before?.via?.includes(from) ?? false) === wanted || (wanted && !entry.post.permissions.reshare)) return
      const via = [...(before?.via ?? []).filter((id) => id !== from), ...(wanted ? [from] : [])].slice(0, MAX_RESHARERS)
      const post = wanted && body.byGroup && !isDid(from) ? { ...entry.post, group: entry.post.group ?? from } : entry.post
      const needed =
        via.length > 0 ||
        post.audience !== 'public' ||
        post.author === account ||
        post.mentions?.includes(account) ||
        (await responses.hasReacted(account, 'reshare', post.id)) ||
        (await people.isSubscribed(account, post.author))
      await (needed ? timeline.put(account, { ...entry, post, via }, before) : timeline.remove(account, post))
    })
  }

  delivery.on(likeMessage, async (message) => {
    const reply = await responses.get(message.account, message.body.post.id)
    await (isReply(reply) && reply.author === message.account ? countReplyLike(reply, message) : count('like', message))
  })
  delivery.on(reshareMessage, (message) =>
    message.body.post.author === message.account ? count('reshare', message) : show(message),
  )
  delivery.on(answerMessage, async ({ account, from, body }) => {
    if (body.type !== postFetch.type) return
    for (const reshare of (await awaited.list(account, { group: from, limit: awaitedLimits.items })).items) {
      const { id } = reshare.body.post
      if (body.request !== requestNameOf(postFetch, { id })) continue
      // After a refusal, fetching would ask again.
      if (body.error) await awaited.delete(account, `${reshare.from} ${id}`)
      else await show(reshare)
    }
  })

  return { set, likeReply }
}
