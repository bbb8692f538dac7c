/**
 * The journal lists post ids in order of arrival, and streams read it after a wake-up. It is in the database, so a client
 * can resume on any process. Content is read from the feed each time, so a revoked post is never replayed.
 */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { ActivityEvent, activities } from '../../contract/api/social/activities.ts'
import type { FeedItem } from '../../contract/api/social/feed.ts'
import type { Did } from '../../contract/ids.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import type { Feed } from '../feed/index.ts'
import type { People } from '../people/index.ts'

const MAX_JOURNAL_ENTRIES = 1000
const POSTS_PER_READ = 50
/** Bounds the delay that a lost wake-up causes. */
const POLL_MS = 30_000

/** The first entry has no post. It is written by the first subscriber; until then nothing is journaled. */
interface Entry {
  position: number
  post?: string
}
interface Page {
  events: ActivityEvent[]
  position: number
}
/** The streams of one account in this process. They share wake-ups and reads. */
interface Watch {
  streams: Set<() => void>
  reads: Map<number, Promise<Page>>
  subscribed: Promise<void>
  stop(): void
}

function activityOf(position: number, { id, author, published, audience, text, content, truncated }: FeedItem): ActivityEvent {
  const object = {
    type: 'AIChatUnit' as const,
    id,
    attributedTo: author.id,
    published: new Date(published).toISOString(),
    audience,
    content: text,
    units: content.units,
    truncated: truncated === true,
  }
  return { id: String(position), event: 'Create', data: { type: 'Create', actor: author.id, object } }
}

export function createActivities(
  context: ContextWith<'clock' | 'pubsub' | 'scheduler' | 'storage'>,
  { feed, people }: { feed: Feed; people: People },
): Feature<typeof activities> {
  const { clock, pubsub } = context
  const journal = createCache<Entry>(context, {
    name: 'activities.entry',
    source: 'post',
    subject: 'none',
    time: ({ position }) => position,
    groups: ({ post }) => (post ? [post] : []),
    limits: () => ({ items: MAX_JOURNAL_ENTRIES, bytes: Infinity }),
  })
  const watches = new Map<Did, Watch>()
  /** Accounts whose journal is known to be empty, because nobody has opened their stream. */
  const unwatched = new Set<Did>()
  let lastPosition = 0
  let appended = 0
  const topic = (account: Did): string => `activities/${account}`

  async function newest(account: Did): Promise<number> {
    if (unwatched.has(account)) return 0
    const before = appended
    const position = (await journal.list(account, { limit: 1 })).items[0]?.position ?? 0
    if (position === 0 && appended === before) unwatched.add(account)
    return position
  }

  /** Nothing is awaited between choosing a position and queueing the write, so entries commit in order. */
  async function append(account: Did, after: number, fields: Pick<Entry, 'post'>): Promise<number> {
    const position = Math.max(lastPosition + 1, after + 1, clock.now() * 1000)
    lastPosition = position
    await journal.put(account, String(position), { position, ...fields })
    appended++
    unwatched.delete(account)
    return position
  }

  feed.onPost({
    isActive: async (account) => (await newest(account)) > 0,
    async added(account, post) {
      const after = await newest(account)
      if (after === 0 || (await journal.count(account, { group: post })) > 0) return
      await append(account, after, { post })
      pubsub.publish(topic(account), null)
    },
  })

  async function readPage(account: Did, after: number): Promise<Page> {
    const count = await journal.count(account, { after })
    let items: Entry[] = []
    // The list is newest first and may have grown since it was counted.
    for (let limit = count + 1; count > 0; limit *= 2) {
      items = (await journal.list(account, { limit })).items
      if (items.length < limit || items.some(({ position }) => position <= after)) break
    }
    const entries = items
      .filter(({ position }) => position > after)
      .reverse()
      .slice(0, POSTS_PER_READ)
    const events: ActivityEvent[] = []
    for (const { position, post } of entries) {
      const item = post === undefined ? undefined : await feed.item(account, post)
      if (item && !(await people.isHidden(account, item.author.id))) events.push(activityOf(position, item))
    }
    return { events, position: entries.at(-1)?.position ?? after }
  }

  function read(account: Did, { reads }: Watch, after: number): Promise<Page> {
    const page = reads.getOrInsertComputed(after, () =>
      readPage(account, after).finally(() => reads.get(after) === page && reads.delete(after)),
    )
    return page
  }

  function watch(account: Did): Watch {
    const existing = watches.get(account)
    if (existing) return existing
    const subscription = new AbortController()
    const wake = (): void => {
      created.reads.clear()
      for (const resume of created.streams) resume()
    }
    const polling = context.scheduler.scope('polling activities', subscription.signal)
    polling.repeat('poll', { everyMs: POLL_MS, firstMs: POLL_MS }, async () => wake())
    const created: Watch = {
      streams: new Set(),
      reads: new Map(),
      subscribed: pubsub.subscribe(topic(account), wake, subscription.signal),
      stop() {
        watches.delete(account)
        subscription.abort()
      },
    }
    watches.set(account, created)
    return created
  }

  /** Fixes the starting position before it resolves, so that no later post is missed. */
  async function stream(
    { account, scope }: ScopedCall,
    resumeAfter: number | undefined,
    signal: AbortSignal,
  ): Promise<AsyncIterable<ActivityEvent>> {
    const end = (await newest(account)) || (await append(account, 0, {}))
    const start = Math.min(resumeAfter ?? end, end)
    const evicted = start < end && (await journal.count(account, { after: start })) === (await journal.count(account))
    return events({ account, scope }, start, evicted || (resumeAfter ?? 0) > end, signal)
  }

  async function* events(
    { account, scope }: ScopedCall,
    start: number,
    gap: boolean,
    signal: AbortSignal,
  ): AsyncGenerator<ActivityEvent> {
    yield { id: String(start), event: 'ready', data: { gap } }
    let changed = Promise.withResolvers<void>()
    const resume = (): void => changed.resolve()
    const shared = watch(account)
    shared.streams.add(resume)
    signal.addEventListener('abort', resume, { once: true })
    try {
      await shared.subscribed
      for (let position = start; !signal.aborted;) {
        changed = Promise.withResolvers()
        const page = await read(account, shared, position)
        for (const event of page.events)
          if (event.event !== 'Create' || !(await closedPosts(scope)).has(event.data.object.id)) yield event
        if (page.position === position) await changed.promise
        position = page.position
      }
    } finally {
      shared.streams.delete(resume)
      if (shared.streams.size === 0) shared.stop()
    }
  }

  return {
    closeAccount: ({ did }) => void unwatched.delete(did),
    handlers: {
      'activities.stream': ({ lastEventId }, call) =>
        stream(call, lastEventId === undefined ? undefined : Number(lastEventId), call.signal),
    },
  }
}
