/** The multiplexed stream. Subscriptions go through `dispatch`, so each is authorized like its own route. */

import { type LiveEvent, type live, MAX_SUBSCRIPTIONS } from '../../contract/api/live.ts'
import type { notifications, RefreshTopic } from '../../contract/api/social/notifications.ts'
import type { store } from '../../contract/api/store.ts'
import { toProblem, VivimError } from '../../contract/errors.ts'
import { isLibraryContent } from '../../contract/events.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { type Call, Encoded, type Handler, type Method } from '../../contract/method.ts'
import { everything, isEverything, joinSubjects, type Subject } from '../../contract/subjects.ts'
import { type AsyncQueue, createAsyncQueue } from '../../util/async-queue.ts'
import type { ContextWith, Feature } from '../feature.ts'

type LiveCall = Call<(typeof live)['live.stream']>
type LiveInput = { lastEventId?: string | undefined }

interface LiveDeps {
  readonly changes: Handler<(typeof store)['events.stream']>
  readonly hints: Handler<(typeof notifications)['notifications.stream']>
  /** The position of the newest event in the account's log. */
  newest(account: Did): Promise<number>
  methods(): Readonly<Record<string, Method>>
  /** Calls a method with the rights of `caller`. */
  callAs(caller: LiveCall, name: string, input: object, signal: AbortSignal): Promise<unknown>
}

interface Stream {
  readonly owner: LiveCall
  readonly signal: AbortSignal
  /** `changed` stands for the changes collected so far, so a large import queues one entry. */
  readonly queue: AsyncQueue<LiveEvent | 'changed'>
  readonly subscriptions: Map<string, AbortController>
  /** How many of the subscriptions are to JSON methods. */
  watches: number
  /** Queues every change so far, and then the marker. */
  flush(marker: string): Promise<void>
}

const MAX_QUEUED_EVENTS = 5000
const MAX_MARKERS = 100
const MAX_WATCHES = 24
/** How often a watched JSON method is read. Such state, like a peer's latency, has no event of its own. */
const WATCH_MS = 1000

export function createLive(context: ContextWith<'changes' | 'random' | 'scheduler'>, deps: LiveDeps): Feature<typeof live> {
  const streams = new Map<string, Stream>()

  /** The stream's reader must be entitled to everything that the caller can put into it. */
  function streamOf(id: string, { account, capabilities }: LiveCall) {
    const stream = streams.get(id)
    if (stream?.owner.account === account && capabilities.every((one) => stream.owner.capabilities.includes(one))) return stream
    throw new VivimError('conflict', 'That stream is not open.')
  }

  async function* open(input: LiveInput, owner: LiveCall): AsyncGenerator<LiveEvent> {
    const id = toBase32(context.random(16))
    const closing = new AbortController()
    const signal = AbortSignal.any([owner.signal, closing.signal])
    const queue: Stream['queue'] = createAsyncQueue(MAX_QUEUED_EVENTS, 'fail')
    const inner = { ...owner, signal }
    const types = new Set<string>()
    const topics = new Set<RefreshTopic>()
    let subjects: readonly Subject[] = []
    // The subjects of what happened before this stream opened are not known.
    let isResuming = input.lastEventId !== undefined
    let isQueued = false
    let position: string | undefined
    /** How far the log has been read, and the markers that wait for a later position. */
    let reached = 0
    let markers: { marker: string; position: number }[] = []
    let failure: unknown
    const fail = (error: unknown): void => {
      failure = error
    }
    function queueChange(): void {
      if (!isQueued) queue.put('changed')
      isQueued = true
    }
    function collect<T>(into: Set<T>, values: readonly T[]): void {
      for (const value of values) into.add(value)
      if (values.length > 0) queueChange()
    }
    function collectSubjects(changed: readonly Subject[]): void {
      subjects = joinSubjects(subjects, changed)
      queueChange()
    }
    function releaseMarkers(): void {
      for (const { marker, position } of markers) if (position <= reached) queue.put({ event: 'flushed', data: { marker } })
      markers = markers.filter(({ position }) => position > reached)
    }
    async function followLog(): Promise<void> {
      for await (const event of await deps.changes({ lastEventId: input.lastEventId ?? String(reached) }, inner)) {
        position = event.id
        if (isResuming) collectSubjects(everything)
        // A commit that also changes records does not say that it has added library content.
        else if (event.data.types.some(isLibraryContent)) collectSubjects([{ kind: 'library' }])
        isResuming = false
        collect(types, event.data.types.length > 0 ? event.data.types : ['*'])
        reached = event.data.position
        releaseMarkers()
      }
    }
    try {
      const tellNow = context.changes.follow(owner.account, collectSubjects, signal)
      reached = Math.min(await deps.newest(owner.account), Number(input.lastEventId ?? Infinity))
      const flush = async (marker: string): Promise<void> => {
        const position = await deps.newest(owner.account)
        if (markers.length >= MAX_MARKERS) throw new VivimError('too-many-requests', 'Too many markers wait on one stream.')
        tellNow()
        markers.push({ marker, position })
        releaseMarkers()
      }
      const hints = (await deps.hints({}, inner))[Symbol.asyncIterator]()
      const followHints = async (): Promise<void> => {
        for (let next = await hints.next(); !next.done; next = await hints.next()) collect(topics, next.value.data.topics)
      }
      const log = followLog().catch(fail)
      // The first hint only confirms that the subscription is active.
      await hints.next()
      void Promise.race([log, followHints().catch(fail)]).then(queue.end)
      streams.set(id, { owner, signal, queue, subscriptions: new Map(), watches: 0, flush })
      signal.addEventListener('abort', () => streams.delete(id), { once: true })
      yield { event: 'ready', data: { stream: id, quietMs: context.changes.quietMs(owner.account) } }
      for await (const event of queue.read(signal)) {
        if (event !== 'changed') {
          yield event
          continue
        }
        const data = { types: [...types], topics: [...topics], ...(!isEverything(subjects) && { subjects: [...subjects] }) }
        isQueued = false
        subjects = []
        types.clear()
        topics.clear()
        yield { ...(position !== undefined && { id: position }), event, data }
      }
      if (failure && !signal.aborted) throw failure
    } finally {
      closing.abort()
      streams.delete(id)
    }
  }

  /** Yields `first`, then each result of `read` that differs from the last. */
  async function* watch(first: unknown, read: () => Promise<unknown>, signal: AbortSignal): AsyncGenerator<unknown> {
    const results = createAsyncQueue<Promise<unknown>>(1, 'drop-oldest')
    const tasks = context.scheduler.scope('watching a result', signal)
    tasks.repeat('read', { everyMs: WATCH_MS, firstMs: WATCH_MS }, async () => {
      const result = read()
      results.put(result)
      // The reader gets the error.
      await result.catch(() => {})
    })
    let last = textOf(first)
    yield JSON.parse(last)
    for await (const result of results.read(signal)) {
      const text = textOf(result)
      if (text !== last) yield JSON.parse(text)
      last = text
    }
  }

  return {
    handlers: {
      'live.stream': open,
      'live.open': open,
      async 'live.subscribe'({ stream: id, subscription, route, input }, call) {
        const stream = streamOf(id, call)
        const { queue, subscriptions } = stream
        const [name, method] = Object.entries(deps.methods()).find(([, { http }]) => http === route) ?? []
        if (!name || !method || !route.startsWith('GET ') || method.kind === 'download' || name === 'live.stream')
          throw new VivimError('bad-request', 'route: must be a GET method that returns JSON or events.')
        if (subscriptions.has(subscription)) throw new VivimError('bad-request', 'subscription: is in use.')
        const cost = method.kind === 'json' ? 1 : 0
        if (subscriptions.size >= MAX_SUBSCRIPTIONS || stream.watches + cost > MAX_WATCHES)
          throw new VivimError('too-many-requests', 'Too many subscriptions on one stream.')
        const ending = new AbortController()
        const signal = AbortSignal.any([stream.signal, ending.signal])
        subscriptions.set(subscription, ending)
        stream.watches += cost
        const release = (): void => {
          subscriptions.delete(subscription)
          stream.watches -= cost
        }
        ending.signal.addEventListener('abort', release, { once: true })
        const read = () => deps.callAs(call, name, input, signal)
        const first = await read().catch((error: unknown) => {
          ending.abort()
          throw error
        })
        const items = method.kind === 'json' ? watch(first, read, signal) : (first as AsyncIterable<unknown>)
        async function pump(): Promise<void> {
          for await (const item of items) if (!signal.aborted) queue.put({ event: 'item', data: { subscription, item } })
        }
        const end = (error?: unknown): void => {
          if (!signal.aborted)
            queue.put({ event: 'ended', data: { subscription, ...(error ? { error: toProblem(error) } : {}) } })
          ending.abort()
        }
        queue.put({ event: 'opened', data: { subscription } })
        pump().then(end, end)
        return {}
      },
      async 'live.flush'({ stream, marker }, call) {
        await streamOf(stream, call).flush(marker)
        return {}
      },
      async 'live.unsubscribe'({ stream, subscription }, call) {
        for (const [name, ending] of streamOf(stream, call).subscriptions)
          if (name === subscription || name.startsWith(`${subscription}.`)) ending.abort()
        return {}
      },
    },
  }
}

const textOf = (result: unknown): string =>
  result instanceof Encoded ? Buffer.from(result.json).toString() : JSON.stringify(result)
