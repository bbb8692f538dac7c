/** Stores notifications in the cache, so that strangers cannot grow the log, and streams the topics of changes. */

import { hash } from 'node:crypto'
import { createSharedCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { type notifications, type RefreshTopic, refreshTopic } from '../../contract/api/social/notifications.ts'
import type { Did } from '../../contract/ids.ts'
import { type Call, lacks } from '../../contract/method.ts'
import { closedPosts } from '../../contract/scope.ts'
import { filteredPage } from '../../util/filtered-page.ts'
import { foreground } from '../../util/foreground.ts'
import { createLocks } from '../../util/lock.ts'
import { circleOfPost, earlierThan, postsGroup, postsIn, withoutPosts } from './circle-posts.ts'
import { createLevels } from './levels.ts'
import type { Notice, Notifications, Senders, StoredNotice } from './types.ts'

const MAX_NOTIFICATIONS = 2000
const RECENT_NOTICES = 200
const MAX_TEXT_LENGTH = 200
/** Changes within this many milliseconds share one event. */
const COALESCE_MS = 250
/** Each event makes the page load its lists again, which is wasted while hundreds of messages are still to come. */
const BACKLOG_COALESCE_MS = 2000

const SEEN = 'seen'
/** The notices of single posts outside circles. */
const UNSEEN_SHARE = 'unseen share'
const isUnseenShare = ({ kind, circle, isSeen }: StoredNotice): boolean => kind === 'share' && !circle && !isSeen
const ELSEWHERE = 'counted elsewhere'
/** The feed and the list of chats count these themselves. */
const isCountedElsewhere = ({ kind }: Notice): boolean => kind === 'share' || kind === 'message'

/** The user must learn that something of theirs was taken away, whoever did it. */
const passingBlocks = new Set<Notice['kind']>(['takedown', 'circle-post-removed', 'circle-reply-removed', 'circle-removed'])

type Caller = Call<(typeof notifications)['notifications.list']>
/** The subjects whose notifications a caller may not see. */
interface Closed {
  readonly posts: ReadonlySet<string>
  readonly messages: boolean
}
const closedTo = async (call: Caller): Promise<Closed> => ({
  posts: await closedPosts(call.scope),
  messages: lacks(call, 'messages'),
})
const withoutClosed = (notice: StoredNotice, { posts, messages }: Closed): StoredNotice | undefined =>
  messages && notice.kind === 'message' ? undefined : withoutPosts(notice, posts)

const idOf = ({ kind, from, subject, key }: Notice): string =>
  hash('sha256', JSON.stringify([kind, from, subject, key])).slice(0, 32)

const shortened = (text: string): string => text.slice(0, MAX_TEXT_LENGTH).toWellFormed()

/** A guest has no account. The reserved name `.invalid` is nobody's address. */
const guestNamed = (name: string) => ({ id: 'https://guest.invalid/', handle: 'guest', name: name || '?', avatar: null })

export function createNotifications(
  context: ContextWith<'accounts' | 'after' | 'clock' | 'onCommit' | 'pubsub' | 'records' | 'sharedRows' | 'storage'>,
  senders: Senders,
): Notifications & Feature<typeof notifications> {
  const { clock, pubsub, reader } = context
  const stored = createSharedCache<StoredNotice>(context, {
    name: 'notifications.item',
    source: 'post',
    // The feed lists a post as news when it gets a reply.
    subject: { notifications: 'any', timeline: ({ kind }) => kind === 'reply' || kind === 'mention' },
    time: ({ time }) => time,
    quotingKeyOf: idOf,
    groups: (notice) => {
      const circle = circleOfPost(notice)
      const state = notice.isSeen ? SEEN : isCountedElsewhere(notice) ? ELSEWHERE : []
      const share = isUnseenShare(notice) ? UNSEEN_SHARE : []
      return [notice.from, notice.subject ?? [], circle ? postsGroup(circle) : [], state, share].flat()
    },
    limits: () => ({ items: MAX_NOTIFICATIONS, bytes: Infinity }),
  })
  const markers = createSharedCache<number>(context, {
    name: 'notifications.read',
    source: 'none',
    subject: 'notifications',
    isMinor: true,
    time: (time) => time,
    limits: () => ({ items: 1, bytes: Infinity }),
  })
  const { isWanted, ...levels } = createLevels(context)
  const exclusive = createLocks()
  const withoutEarlierShares = new Set<Did>()
  const listeners: Parameters<Notifications['onNotice']>[0][] = []

  const readUntil = async (account: Did): Promise<number> => (await markers.get(account, '')) ?? 0
  /** A notice follows the post that it is about. */
  async function counts(account: Did, closed: Closed): Promise<{ unread: number; elsewhere: number }> {
    const after = await readUntil(account)
    const count = await stored.count(account, { after })
    if (count === 0) return { unread: 0, elsewhere: 0 }
    if (closed.posts.size === 0 && !closed.messages) {
      const [seen = 0, elsewhere = 0] = await Promise.all(
        [SEEN, ELSEWHERE].map((group) => stored.count(account, { group, after })),
      )
      return { unread: Math.max(0, count - seen), elsewhere }
    }
    const open = (await stored.list(account, { limit: count })).items.filter((one) => !one.isSeen && withoutClosed(one, closed))
    return { unread: open.length, elsewhere: open.filter(isCountedElsewhere).length }
  }
  const unread = async (call: Caller): Promise<number> => (await counts(call.account, await closedTo(call))).unread
  async function unreadSince(account: Did, after: number): Promise<StoredNotice[]> {
    const limit = await stored.count(account, { after: Math.max(after, await readUntil(account)) })
    return limit === 0 ? [] : (await stored.list(account, { limit })).items.filter(({ isSeen }) => !isSeen)
  }
  async function markSeen(account: Did, notices: readonly StoredNotice[]): Promise<void> {
    for (const notice of notices) await stored.put(account, idOf(notice), { ...notice, isSeen: true })
  }
  /** Releases before 0.11.0 put no notice into `UNSEEN_SHARE`, so the first look after a start reads all unread ones. */
  const unseenShares = async (account: Did): Promise<StoredNotice[]> =>
    withoutEarlierShares.has(account)
      ? (await stored.list(account, { group: UNSEEN_SHARE, limit: MAX_NOTIFICATIONS })).items
      : (await unreadSince(account, 0)).filter(isUnseenShare)
  const newest = async (account: Did): Promise<number> => (await stored.list(account, { limit: 1 })).items[0]?.time ?? 0
  async function unreadPosts(account: Did, circle: string): Promise<StoredNotice | undefined> {
    const [latest] = (await stored.list(account, { group: postsGroup(circle), limit: 1 })).items
    return latest && latest.time > (await readUntil(account)) ? latest : undefined
  }
  async function retractPost(account: Did, circle: string, post: string): Promise<void> {
    for (const notice of (await stored.list(account, { group: postsGroup(circle), limit: RECENT_NOTICES })).items) {
      const rest = postsIn(notice).some(({ subject }) => subject === post) && withoutPosts(notice, new Set([post]))
      if (rest) await stored.put(account, idOf(rest), rest)
    }
  }
  context.onCommit((id) => {
    const account = context.accounts().find((open) => open.id === id)
    if (account) pubsub.publish(`refresh/${account.did}`, null)
  })

  async function* stream(call: Caller, signal: AbortSignal) {
    const { account } = call
    const { id } = context.accountOf(account)
    const logEnd = async (): Promise<number> =>
      (await reader.get<{ last: number | null }>('SELECT max(position) AS last FROM event WHERE account = ?', [id]))?.last ?? 0
    const pending = new Set<RefreshTopic>()
    let changed = Promise.withResolvers<void>()
    signal.addEventListener('abort', () => changed.resolve(), { once: true })
    const onHint = (topic: unknown): void => {
      if (topic !== null) pending.add(refreshTopic.parse(topic))
      changed.resolve()
    }
    await pubsub.subscribe(`refresh/${account}`, onHint, signal)
    let position = await logEnd()
    yield { event: 'changed' as const, data: { unread: await unread(call), topics: [] } }
    while (!signal.aborted) {
      await changed.promise
      if (signal.aborted) return
      changed = Promise.withResolvers()
      const end = await logEnd()
      const sql = "SELECT 1 FROM event WHERE account = ? AND position > ? AND type LIKE 'social.%' LIMIT 1"
      const topics = (await reader.get(sql, [id, position])) ? refreshTopic.options : [...pending]
      position = end
      pending.clear()
      if (topics.length > 0) yield { event: 'changed' as const, data: { unread: await unread(call), topics } }
      await new Promise<void>((resolve) => context.after(foreground.hasBacklog() ? BACKLOG_COALESCE_MS : COALESCE_MS, resolve))
    }
  }

  return {
    ...levels,
    unreadCount: async (account) => (await counts(account, { posts: new Set(), messages: false })).unread,
    unreadSince,
    markSeen: (account, wasSeen) =>
      exclusive(account, async () => markSeen(account, (await unreadSince(account, 0)).filter(wasSeen))),
    markSharesSeen: (account) =>
      exclusive(account, async () => {
        await markSeen(account, await unseenShares(account))
        withoutEarlierShares.add(account)
      }),
    onNotice: (listener) => void listeners.push(listener),
    notify: (account, notice) =>
      exclusive(account, async () => {
        if (notice.from === account || (!passingBlocks.has(notice.kind) && (await senders.isHidden(account, notice.from)))) return
        if (!(await isWanted(account, notice)) || (await stored.get(account, idOf(notice)))) return
        // Starts fetching an unknown sender's profile, while their node is known to be online.
        if (notice.guest === undefined) await senders.person(account, notice.from)
        // Times strictly increase, so the read marker never covers a notification that the user has not seen.
        const time = Math.max(clock.now(), (await newest(account)) + 1, (await readUntil(account)) + 1)
        const circle = circleOfPost(notice)
        const before = circle ? await unreadPosts(account, circle) : undefined
        const text = notice.text && shortened(notice.text)
        const added = { ...notice, text, time, ...(before && { earlier: earlierThan(notice, before) }) }
        await stored.put(account, idOf(notice), added)
        if (before) await stored.delete(account, idOf(before))
        async function isUnread(): Promise<boolean> {
          if (!(await isWanted(account, notice))) return false
          if (circle) return (await unreadPosts(account, circle)) !== undefined
          const current = await stored.get(account, idOf(notice))
          return current?.time === time && !current.isSeen && time > (await readUntil(account))
        }
        for (const listener of listeners) listener(account, added, isUnread)
      }),
    since: async (account, after) =>
      (await stored.list(account, { limit: RECENT_NOTICES })).items.filter(({ time }) => time > after),
    async retract(account, notice) {
      await stored.delete(account, idOf(notice))
    },
    replaceText: (account, subject, key, given) =>
      exclusive(account, async () => {
        const text = shortened(given)
        for (const notice of (await stored.list(account, { group: subject, limit: MAX_NOTIFICATIONS })).items)
          if (notice.key === key && notice.text !== text) await stored.put(account, idOf(notice), { ...notice, text })
      }),
    dismissPosts: (account, circle) =>
      exclusive(account, async () => {
        const notice = await unreadPosts(account, circle)
        if (notice) await stored.delete(account, idOf(notice))
      }),
    async retractAll(account, subject, circle) {
      if (circle) await exclusive(account, () => retractPost(account, circle, subject))
      await stored.deleteGroup(account, subject)
    },
    handlers: {
      async 'notifications.list'(paging, call) {
        const { account } = call
        const closed = await closedTo(call)
        const isOwner = (await call.scope()).open === undefined
        const { items, next } = await filteredPage(
          paging,
          (page) => stored.list(account, page),
          (notice) => (isOwner || notice.guest === undefined ? withoutClosed(notice, closed) : undefined),
        )
        const until = await readUntil(account)
        const views = items.map(async (notice) => {
          const { kind, from, subject = null, text = '', time, written } = notice
          const reply = kind === 'reply' || kind === 'mention' ? notice.key : undefined
          return {
            id: idOf(notice),
            kind,
            from: notice.guest === undefined ? await senders.person(account, from) : guestNamed(notice.guest),
            subject,
            reply,
            circle: notice.circle,
            posts: notice.earlier?.length ? notice.earlier.length + 1 : undefined,
            text,
            time,
            written: written && Math.min(written, time),
            read: time <= until || notice.isSeen === true,
          }
        })
        return { items: await Promise.all(views), next, ...(await counts(account, closed)) }
      },
      'notifications.read': ({ until = Infinity }, call) =>
        exclusive(call.account, async () => {
          const { account } = call
          const time = Math.min(until, await newest(account))
          if (time > (await readUntil(account))) await markers.put(account, '', time)
          return { unread: await unread(call) }
        }),
      'notifications.stream': (_, call) => stream(call, call.signal),
    },
  }
}
