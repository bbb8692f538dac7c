/** Decides which posts enter the feed, and removes revoked and expired ones. */

import { storeIfRoom, withAllowance } from '../../base/allowance.ts'
import { createSharedCache } from '../../base/cache/index.ts'
import { erasingTime } from '../../base/clock-check.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Action } from '../../contract/social/policy.ts'
import { type PostExtent, type StoredPost, storedPost } from '../../contract/social/post.ts'
import { extentOf } from '../../contract/social/turns.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { unreachable } from '../people/index.ts'
import type { FeedDeps } from './deps.ts'
import { findRemoval } from './find-removal.ts'
import { type PostRef, reshareMessage } from './messages.ts'
import { createPositions } from './positions.ts'
import { removedCopies } from './removed-copies.ts'
import { correctCopies } from './reply-copies.ts'
import { isExpired, mentionsHandle, refOf, summaryOf } from './rules.ts'
import { belongsInLog, hiddenPosts, lists, type TimelineEntry } from './timeline.ts'
import type { PostListener } from './types.ts'

const STRANGER_MENTIONS_PER_HOUR = 30

export type Posts = ReturnType<typeof createPosts>

export function createPosts(deps: FeedDeps) {
  const { clock, records } = deps.context
  const { delivery, people, notifications, sharing, timeline, responses, withPost } = deps
  const removedRevisions = createSharedCache<number>(deps.context, {
    name: 'feed.removed',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: 50_000, bytes: Infinity }),
  })
  const positions = createPositions(deps.context, timeline)
  const mayMention = createRateLimiter(clock, STRANGER_MENTIONS_PER_HOUR)
  const waiting = people.defineRequest({
    name: 'share',
    schema: storedPost,
    async accept(account, _, post): Promise<void> {
      if (await put(account, post)) sharing.keepPackage(account, post)
    },
  })
  const listeners: PostListener[] = []

  const isStale = async (account: Did, post: StoredPost): Promise<boolean> =>
    post.revision <= ((await removedRevisions.get(account, post.id)) ?? -1) ||
    (await records(account).get(removedCopies, post.id)) !== undefined

  /** The notification that a post deserves, if it is addressed to the account. */
  async function noticeFor(account: Did, { audience, mentions, content, author }: StoredPost) {
    const { quote, comment = '' } = content
    if (quote?.author === account && (await sharing.authorize(account, quote.id, author, 'quote')).allowed) return 'quote'
    if (mentions?.includes(account)) return 'mention'
    if (!isDid(author)) return undefined
    if (mentionsHandle(comment, (await people.person(account, account)).handle, audience === 'public')) return 'mention'
    return audience === 'public' ? undefined : 'share'
  }

  async function admission(account: Did, post: StoredPost, addressed: boolean, before: TimelineEntry | undefined) {
    // Sharing sets `circle` only after it has checked the author's membership.
    if (post.author === account || post.circle || before?.post.audience === post.audience) return 'store'
    if (!addressed) return before || (await people.isSubscribed(account, post.author)) ? 'store' : 'drop'
    return (await people.isTrusted(account, post.author)) || (post.audience === 'public' && mayMention(account))
      ? 'store'
      : 'hold'
  }

  const hiddenEntry = async (account: Did, id: string): Promise<TimelineEntry | undefined> =>
    (await records(account).isEmpty(hiddenPosts)) ? undefined : await records(account).get(hiddenPosts, id)
  /** Also finds a post that has expired or is hidden. */
  const storedEntry = async (account: Did, id: string): Promise<TimelineEntry | undefined> =>
    (await timeline.get(account, id)) ?? (await hiddenEntry(account, id))
  async function forgetHidden(account: Did, id: string): Promise<void> {
    if (await hiddenEntry(account, id)) await records(account).update((batch) => batch.delete(hiddenPosts, id))
  }
  /** Takes a post out of the feed, and keeps it with its thread and files. The caller holds the post's lock. */
  async function hide(account: Did, entry: TimelineEntry): Promise<void> {
    const { post } = entry
    await storeIfRoom(() => records(account).update((batch) => batch.put(hiddenPosts, post.id, entry)))
    await notifications.retractAll(account, post.id, post.circle?.id)
    await timeline.remove(account, post)
  }

  const put = (account: Did, post: StoredPost): Promise<boolean> =>
    withPost(account, post.id, async () => {
      const before = await storedEntry(account, post.id)
      if (before ? before.post.revision > post.revision : await isStale(account, post)) return false
      const removal = post.author === account ? undefined : await findRemoval(deps, account, post, post.id)
      if (removal?.state === 'waiting' && (before?.post ?? post).circle?.id === removal.circle)
        await hide(account, { at: Math.min(post.published, clock.now()), arrived: clock.now(), ...before, post })
      if (removal) return false
      const kind = await noticeFor(account, post)
      const verdict = isExpired(post, clock.now()) ? 'drop' : await admission(account, post, kind !== undefined, before)
      if (verdict !== 'store') {
        if (before) await erase(account, before.post)
        if (verdict === 'hold' && post.revision >= ((await waiting.get(account, post.author, post.id))?.revision ?? 0))
          await waiting.hold(account, {
            from: post.author,
            key: post.id,
            text: summaryOf(post),
            value: post,
            expires: post.expires,
          })
        return false
      }
      if (before) await correctCopies(deps, account, post.id, { before: before.post, after: post })
      // A date in the future must not pin a post to the top of the feed.
      // A post from an earlier release does not state its length.
      const had = before && (before.post.extent ?? (before.post.truncated ? undefined : extentOf(before.post.content.units)))
      const hasGrown = had !== undefined && had.units > 0 && (post.extent?.units ?? 0) > had.units
      const read = before?.read ?? (hasGrown && post.author !== account ? had : undefined)
      const arrival = !before && post.author !== account && { arrived: clock.now() }
      await timeline.put(
        account,
        { at: Math.min(post.published, clock.now()), ...arrival, ...before, post, ...(read && { read }) },
        before,
      )
      if (before) await forgetHidden(account, post.id)
      if (!before || before.post.revision === post.revision)
        for (const listener of listeners) await listener.added(account, post.id)
      // More turns are no news, and leave the notices about the post as they are.
      const isExtension = hasGrown && before !== undefined && summaryOf(post) === summaryOf(before.post)
      const isRetitled = before !== undefined && summaryOf(before.post) !== summaryOf(post)
      if (isRetitled) await notifications.retractAll(account, post.id, before.post.circle?.id)
      // A circle's posts share a notification, which cannot tell a repeat.
      const isRepeat = kind === 'share' && before?.post.circle && !isRetitled
      // A quote also brings a request for consent. One notification is enough for both.
      if (kind === 'quote' && !before)
        await notifications.retract(account, { kind: 'consent-request', from: post.author, subject: post.id })
      if (kind && !isExtension && !isRepeat)
        await notifications.notify(account, {
          kind,
          from: post.author,
          subject: post.id,
          circle: post.circle,
          text: summaryOf(post),
          written: post.published,
        })
      return post.audience !== 'public' && belongsInLog(account, post)
    })

  async function removeThread(account: Did, id: string): Promise<void> {
    await correctCopies(deps, account, id)
    await responses.removeAll(account, id)
  }

  /** The post goes last, so that a retry after a crash still finds it. */
  async function erase(account: Did, post: StoredPost): Promise<void> {
    if (await responses.hasReacted(account, 'reshare', post.id)) {
      const to = await reshareAudience(account, post)
      await withAllowance('protective', () =>
        records(account).update((batch) =>
          delivery.send(batch, account, reshareMessage, { post: refOf(post), active: false }, to, { group: null }),
        ),
      )
    }
    if (post.author !== account) await removeThread(account, post.id)
    await notifications.retractAll(account, post.id, post.circle?.id)
    if (post.package) await sharing.releasePackage(account, post.id)
    await positions.forget(account, post.id)
    await timeline.remove(account, post)
    await forgetHidden(account, post.id)
  }

  const reshareAudience = async (account: Did, post: StoredPost): Promise<string[]> =>
    (await people.followers(account)).filter((id) => post.audience === 'public' || isDid(id))

  const remove = (account: Did, { id, author, revision }: { id: string; author: string; revision: number }): Promise<void> =>
    withPost(account, id, async () => {
      const stored = (await storedEntry(account, id))?.post
      if (stored && (stored.author !== author || stored.revision > revision)) return
      await removedRevisions.put(account, id, Math.max(revision, (await removedRevisions.get(account, id)) ?? 0))
      if (((await waiting.get(account, author, id))?.revision ?? Infinity) <= revision)
        await waiting.withdraw(account, author, id)
      if (stored) await erase(account, stored)
      if (author !== account) return
      // An own post that only pauses, for example to ask for consent again, keeps its thread.
      const { reason } = await sharing.authorize(account, id, undefined, 'view')
      if (reason === 'revoked' || reason === 'expired') await removeThread(account, id)
      else if (stored?.audience === 'public') await correctCopies(deps, account, id)
    })

  return {
    find: timeline.findEntry,
    storedEntry,
    hiddenEntry,
    forgetHidden,
    hide,
    markRead: (account: Did, id: string, extent: PostExtent | undefined): Promise<void> =>
      withPost(account, id, async () => {
        const before = await timeline.findEntry(account, id)
        if (!before) throw new VivimError('not-found')
        const { read, ...entry } = before
        if (!read || (extent && extent.units <= read.units)) return
        const isAll = !extent || extent.units >= (entry.post.extent?.units ?? 0)
        await timeline.put(account, isAll ? entry : { ...entry, read: extent }, before)
      }),
    positionIn: positions.get,
    setPosition: (account: Did, id: string, index: number | null, above: number): Promise<void> =>
      withPost(account, id, async () => {
        const post = await timeline.find(account, id)
        if (!post) throw new VivimError('not-found')
        await (index === null ? positions.forget(account, id) : positions.set(account, post, index, above))
      }),
    put,
    remove,
    isStale,
    /** Returns whether the post was there. Error: `bad-request` unless it is someone else's private post. */
    removeCopy: (account: Did, id: string): Promise<boolean> =>
      withPost(account, id, async () => {
        const post = (await timeline.get(account, id))?.post
        if (!post) return false
        if (post.author === account) throw new VivimError('bad-request', 'This is your own post. Revoke it instead.')
        if (!belongsInLog(account, post))
          throw new VivimError('bad-request', 'Public and Fediverse posts are removed by the retention limits.')
        await records(account).update((batch) => batch.put(removedCopies, id, { author: post.author }))
        await erase(account, post)
        return true
      }),
    forgetRemoval: removedRevisions.delete,
    listeners,
    mayMention,
    reshareAudience,
    /** Errors: `not-found`, and `forbidden` if the author does not permit `action`. */
    async require(account: Did, id: string, action: Action): Promise<TimelineEntry> {
      const entry = await timeline.findEntry(account, id)
      if (!entry || (await people.isBlocked(account, entry.post.author)))
        throw new VivimError('not-found', 'There is no such post.')
      const { author, permissions, circle } = entry.post
      if (action === 'view' || author === account || permissions[action]) return entry
      const role = circle && (await deps.circles.roster(account, circle.id))?.members.get(account)?.role
      if (role === 'viewer' && action !== 'save')
        throw new VivimError('forbidden', 'You are a viewer in this circle, so you can only read.')
      throw new VivimError('forbidden', `You do not have the “${action}” permission for this post.`)
    },
    /** Applies an own post's policy to someone else. A person who may not view the post cannot tell that it exists. */
    async authorize(account: Did, id: string, actor: string, action: Action): Promise<void> {
      if ((await sharing.authorize(account, id, actor, action)).allowed) return
      throw new VivimError((await sharing.authorize(account, id, actor, 'view')).allowed ? 'forbidden' : 'not-found')
    },
    /** Fetches a public post that a third party refers to. It always comes from its author. */
    async obtain(account: Did, { id, author, url }: PostRef, card: Uint8Array | undefined): Promise<StoredPost | undefined> {
      if (author === account || (await people.isHidden(account, author))) return undefined
      if (card) await delivery.learn(account, card)
      // A third party that is offline must not hold up the sender's later messages.
      const fetching = isDid(author)
        ? sharing.fetchPost(account, author, id)
        : url
          ? deps.fediverse.post(account, url)
          : undefined
      const post = await fetching?.catch(unreachable)
      if (!post || post.id !== id || post.author !== author || post.audience !== 'public') return undefined
      return (await isStale(account, post)) ? undefined : post
    },
    /** Erases expired posts without waiting for their authors, and applies the retention limits. */
    async sweep(account: Did): Promise<void> {
      const isHome = await delivery.isHome(account)
      let cursor: string | undefined
      do {
        const rows = await timeline.scan(account, lists.expiring, cursor, 200)
        for (const post of rows.flatMap(({ entry }) => entry?.post ?? []))
          if (isExpired(post, erasingTime(clock)) && (isHome || !belongsInLog(account, post))) await remove(account, post)
        cursor = rows.at(-1)?.next ?? undefined
      } while (cursor)
      for (const { value } of isHome ? await records(account).all(hiddenPosts) : [])
        if (isExpired(value.post, erasingTime(clock))) await remove(account, value.post)
      await timeline.trim(account)
      await positions.sweep(account)
    },
  }
}
