/** Decides when the copies are refreshed and when expired ones are erased. */
import { type RefreshTopic, refreshTopic } from '../../../node-core/contract/api/social/notifications.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import type { Client } from '../../client.ts'
import type { OfflineCache } from '../cache.ts'
import { createSyncScheduler } from '../sync-scheduler.ts'
import { withRequestTimeout } from '../timeout.ts'
import type { Copies } from './copies.ts'
import { keptLimits, startPrefetch } from './prefetch.ts'
import type { Queue } from './queue.ts'

/** While connected, all threads and chats are fetched again at most this often, and only after a change. */
const RECHECK_MS = 60_000
/** Timers stand still while a phone sleeps, so the clock is read again after this long. */
const EXPIRY_CHECK_MS = 30_000
const copyLock = 'vivim-held-social'

/** The topics whose copies a change can affect. */
const affected: Readonly<Record<RefreshTopic, readonly RefreshTopic[]>> = {
  people: refreshTopic.options,
  shares: ['shares', 'feed', 'notifications'],
  feed: ['shares', 'feed', 'notifications'],
  circles: ['circles', 'feed', 'notifications'],
  messages: ['messages', 'notifications'],
  notifications: ['notifications'],
  consent: [],
  network: [],
}

export interface RefresherDeps {
  readonly base: Client
  readonly held: OfflineCache
  readonly copies: Copies
  readonly queue: Queue
  readonly locks: LockManager
  readonly closing: AbortSignal
  now(): number
  isAway(): boolean
  /** Reports new statistics. `content` is true if screens must reload. */
  tell(content: boolean): Promise<void>
}

export function createRefresher({ base, held, copies, queue, locks, closing, now, isAway, tell }: RefresherDeps) {
  const call = withRequestTimeout(base.call)
  const changed = new Set<RefreshTopic>()
  const recheck = new Set<RefreshTopic>()
  const unchecked = new Set<RefreshTopic>()
  let hasCopied = false
  let justOpened: string[] = []
  let recheckTimer: ReturnType<typeof setTimeout> | undefined
  let expiryTimer: ReturnType<typeof setTimeout> | undefined

  async function watchExpiry(): Promise<void> {
    if ((await copies.nextExpiry()) <= now()) {
      await copies.eraseExpired()
      await tell(true)
    }
    const wait = (await copies.nextExpiry()) - now()
    clearTimeout(expiryTimer)
    if (wait < Infinity && !closing.aborted)
      expiryTimer = setTimeout(() => watchExpiry().catch(() => {}), Math.min(wait, EXPIRY_CHECK_MS))
  }

  async function openedPosts(): Promise<string[]> {
    const before = ((await held.global('opened')) ?? []) as string[]
    const all = [...new Set([...justOpened, ...before])].slice(0, keptLimits.opened)
    if (all.join() !== before.join()) await held.setGlobal('opened', all).catch(() => {})
    return all
  }

  async function refresh(signal: AbortSignal): Promise<void> {
    const sent = (await queue.all()).filter((action) => action.sent)
    const topics = { changed: new Set(changed), recheck: new Set(recheck) }
    changed.clear()
    recheck.clear()
    for (const { kind, input } of sent) {
      topics.changed.add('chat' in input ? 'messages' : 'id' in input ? 'feed' : 'notifications')
      if (kind === 'reaction') topics.recheck.add('messages')
    }
    try {
      const { profile: self } = await call(people['profile.get'], {}, signal)
      hasCopied ||= !self
      if (!self) return await copies.drop(await copies.rows())
      // Unsent messages are shown with this profile.
      await held.setGlobal('profile', { profile: self }).catch(() => {})
      const opened = await openedPosts()
      const prefetch = await startPrefetch({ ...topics, call, download: base.download, copies, self, opened, signal })
      await prefetch.text()
      await queue.remove(sent)
      await prefetch.content()
      hasCopied = true
    } catch (error) {
      for (const topic of topics.changed) changed.add(topic)
      for (const topic of topics.recheck) recheck.add(topic)
      throw error
    } finally {
      await watchExpiry()
      await tell(false)
    }
  }

  const attempts = createSyncScheduler(async (asked) => {
    const signal = AbortSignal.any([closing, asked])
    try {
      if (!isAway()) await locks.request(copyLock, { signal }, () => refresh(signal))
      return true
    } catch {
      return false
    }
  })
  closing.addEventListener('abort', () => {
    attempts.close()
    clearTimeout(recheckTimer)
    clearTimeout(expiryTimer)
  })

  return {
    watchExpiry,
    hasCopied: (): boolean => hasCopied,
    /** Checks every copy, because changes may have been missed. */
    refreshAll(): void {
      for (const topic of refreshTopic.options) for (const set of [changed, recheck]) set.add(topic)
      attempts.now()
    },
    changed(topics: readonly RefreshTopic[]): void {
      const all = topics.flatMap((topic) => affected[topic])
      if (all.length === 0) return
      for (const topic of all) for (const set of [changed, unchecked]) set.add(topic)
      attempts.whenQuiet()
      recheckTimer ??= setTimeout(() => {
        recheckTimer = undefined
        for (const topic of unchecked) recheck.add(topic)
        unchecked.clear()
        attempts.whenQuiet()
      }, RECHECK_MS)
    },
    opened(post: string): void {
      if (justOpened.includes(post)) return
      justOpened = [post, ...justOpened].slice(0, keptLimits.opened)
      attempts.whenQuiet()
    },
  }
}
