/** The one live stream of a browser. A leader tab holds it and relays its events; another tab takes over when it closes. */

import { z } from 'zod'
import { type LiveEvent, liveEvent, live as methods } from '../../node-core/contract/api/live.ts'
import { backoff } from '../../node-core/contract/backoff.ts'
import { errorOf, isVivimError, VivimError } from '../../node-core/contract/errors.ts'
import type { Method, Output } from '../../node-core/contract/method.ts'
import { everything, type Subject } from '../../node-core/contract/subjects.ts'
import { type Client, parseResponse } from '../client.ts'
import { pause } from '../waiting.ts'
import type { Now } from './clock.tsx'
import type { TabGroup } from './tabs.ts'

const retryDelays = { first: 500, most: 15_000 }
/** How long a subscription waits for the stream, in milliseconds. The leader tab may be frozen. */
const patienceMs = 5000

/** How long a flush waits for its marker, in milliseconds. */
const flushPatienceMs = 3000

export interface Live {
  /** Whether the node is responding. */
  readonly reachable: boolean
  subscribe(changed: () => void): () => void
  /** Reconnects now, skipping the backoff. */
  retry(): void
  /** Resolves to true once every change that the node has made so far was reported, or to false if the stream cannot tell. */
  flush(): Promise<boolean>
  /**
   * Like `Client.listen`, without a connection of its own. A JSON method yields its result, and again whenever that differs.
   * Error: `unavailable` while there is no stream.
   */
  readonly listen: Client['listen']
  /** Like `listen`, but reconnects. Resolves when `signal` aborts or the node refuses. `input` is read for each attempt. */
  follow<M extends Method>(
    method: M,
    input: () => z.input<M['input']>,
    receive: (item: Output<M>) => void,
    signal: AbortSignal,
    opened?: () => void,
  ): Promise<void>
}

const tabMessage = z.discriminatedUnion('say', [
  z.object({ say: z.literal('event'), event: liveEvent }),
  z.object({ say: z.literal('state'), stream: z.string().optional(), reachable: z.boolean() }),
  z.object({ say: z.literal('hello'), tab: z.string() }),
  z.object({ say: z.literal('retry') }),
  z.object({ say: z.literal('drop'), stream: z.string() }),
])
type TabMessage = z.infer<typeof tabMessage>

/** Connects until `signal` aborts. `changed` gets the subjects that have changed. */
export function connectLive(
  client: Client,
  tabs: TabGroup,
  changed: (subjects: readonly Subject[]) => void,
  now: Now,
  signal: AbortSignal,
): Live {
  const started = now()
  let state: { stream?: string | undefined; reachable: boolean } = { reachable: true }
  let lastEventId: string | undefined
  let hasConnected = false
  let leads = false
  let count = 0
  let connection = new AbortController()
  /** Emits `state` when the state is announced, and `retry` to skip the backoff. */
  const events = new EventTarget()
  const announced = { events, type: 'state' }
  const inboxes = new Map<string, (event: LiveEvent) => void>()
  const known = new Set<string>()

  const unsubscribe = (stream: string | undefined, subscription: string): void => {
    // Closing the stream is the other way to end a subscription.
    if (stream) client.call(methods['live.unsubscribe'], { stream, subscription }).catch(() => send({ say: 'drop', stream }))
  }

  function receive(message: TabMessage): void {
    if (message.say === 'retry') events.dispatchEvent(new Event('retry'))
    else if (message.say === 'drop') {
      if (message.stream === state.stream) connection.abort()
    } else if (message.say === 'hello') {
      if (leads) send({ say: 'state', ...state })
      if (known.has(message.tab)) return
      known.add(message.tab)
      tabs.whenClosed(message.tab, () => leads && unsubscribe(state.stream, message.tab), signal)
    } else if (message.say === 'state') {
      const isNew = message.stream !== state.stream
      state = message
      if (isNew) {
        for (const [subscription, put] of inboxes) put({ event: 'ended', data: { subscription, error: { code: 'unavailable' } } })
        // Only log events are replayed, and only by a node that stayed reachable.
        if (state.stream && hasConnected) changed(everything)
        if (state.stream) hasConnected = true
        if (state.stream && !leads) tabs.tell({ say: 'hello', tab: tabs.id })
      }
      events.dispatchEvent(new Event('state'))
    } else if (message.event.event === 'changed') {
      lastEventId = message.event.id ?? lastEventId
      changed(message.event.data.subjects ?? everything)
    } else if (message.event.event === 'flushed') inboxes.get(message.event.data.marker)?.(message.event)
    else if (message.event.event !== 'ready') inboxes.get(message.event.data.subscription)?.(message.event)
  }
  function send(message: TabMessage): void {
    if (signal.aborted) return
    tabs.tell(message)
    receive(message)
  }

  async function lead(): Promise<void> {
    leads = true
    for (let failures = 1; !signal.aborted; failures++) {
      let open = false
      let reachable = true
      connection = new AbortController()
      const stop = AbortSignal.any([signal, connection.signal])
      try {
        for await (const event of client.listen(methods['live.stream'], lastEventId ? { lastEventId } : {}, stop)) {
          if (event.event !== 'ready') {
            send({ say: 'event', event })
            continue
          }
          // Without an event id nothing is replayed, and the page's first reads did not wait for the stream.
          const hasMissed = !lastEventId && (event.data.quietMs ?? Infinity) <= now() - started
          if (hasMissed || !state.reachable)
            send({ say: 'event', event: { event: 'changed', data: { types: ['*'], topics: [] } } })
          send({ say: 'state', stream: event.data.stream, reachable })
          open = true
          failures = 1
        }
      } catch (error) {
        // A session that expired mid-stream may be renewable, so reconnect before giving up.
        if (isVivimError(error, 'unauthenticated', 'session-expired') && !open) return
        reachable = !isVivimError(error, 'unavailable')
      }
      send({ say: 'state', reachable })
      await pause(backoff(retryDelays, failures), signal, { events, type: 'retry' })
    }
  }

  const listen: Live['listen'] = async function* (method, input, stop, opened) {
    if (!state.stream) {
      send({ say: 'retry' })
      await pause(patienceMs, stop, announced)
    }
    stop.throwIfAborted()
    const { stream } = state
    if (!stream) throw new VivimError('unavailable')
    const subscription = `${tabs.id}.${++count}`
    const inbox = new ReadableStream<LiveEvent>({ start: (queue) => void inboxes.set(subscription, (one) => queue.enqueue(one)) })
    const reader = inbox.getReader()
    const end = (error?: { code: string; detail?: string | undefined }) => (): void =>
      inboxes.get(subscription)?.({ event: 'ended', data: { subscription, error } })
    const abort = end()
    stop.addEventListener('abort', abort)
    const timer = setTimeout(end({ code: 'unavailable' }), patienceMs)
    const subscribing = client
      .call(methods['live.subscribe'], { stream, subscription, route: method.http, input })
      .catch((error: unknown) => end(isVivimError(error) && error.code !== 'conflict' ? error : { code: 'unavailable' })())
    try {
      for (let { value } = await reader.read(); value && !stop.aborted; { value } = await reader.read()) {
        if (value.event === 'item') yield parseResponse(method, value.data.item)
        else if (value.event === 'opened') {
          clearTimeout(timer)
          opened?.()
        } else if (value.event === 'ended') {
          const { error } = value.data
          if (error) throw errorOf({ code: error.code, text: error.detail ?? '' })
          return
        }
      }
      stop.throwIfAborted()
    } finally {
      clearTimeout(timer)
      stop.removeEventListener('abort', abort)
      inboxes.delete(subscription)
      void subscribing.then(() => stream === state.stream && !signal.aborted && unsubscribe(stream, subscription))
    }
  }

  tabs.onMessage((message) => {
    const { data } = tabMessage.safeParse(message)
    if (data) receive(data)
  }, signal)
  void tabs.lead(lead, signal)
  void tabs.join(signal).then(() => signal.aborted || tabs.tell({ say: 'hello', tab: tabs.id }))
  return {
    get reachable() {
      return state.reachable
    },
    subscribe(listener) {
      events.addEventListener('state', listener)
      return () => events.removeEventListener('state', listener)
    },
    retry: () => send({ say: 'retry' }),
    async flush() {
      const { stream } = state
      if (!stream) return false
      const marker = `${tabs.id}.${++count}`
      const { promise, resolve } = Promise.withResolvers<boolean>()
      const timer = setTimeout(resolve, flushPatienceMs, false)
      inboxes.set(marker, ({ event }) => resolve(event === 'flushed'))
      client.call(methods['live.flush'], { stream, marker }).catch(() => resolve(false))
      const hasArrived = await promise
      clearTimeout(timer)
      inboxes.delete(marker)
      return hasArrived
    },
    listen,
    async follow(method, input, receive, stop, opened) {
      for (let failures = 1; !stop.aborted && !signal.aborted; failures++) {
        while (!state.stream && !stop.aborted && !signal.aborted) await pause(retryDelays.most, stop, announced)
        try {
          for await (const item of listen(method, input(), stop, opened)) {
            failures = 1
            receive(item)
          }
        } catch (error) {
          if (!isVivimError(error) || !error.retryable) return
        }
        await pause(backoff(retryDelays, failures), stop, announced)
      }
    },
  }
}

/** A client whose GET streams share the live stream. Without one, they use `client`, which may serve a note from its cache. */
export function overLive(client: Client, live: Live): Client {
  return {
    ...client,
    async *listen(method, input, signal, opened) {
      let isOpen = false
      const open = (): void => {
        isOpen = true
        opened?.()
      }
      try {
        if (method.http.startsWith('GET ')) return yield* live.listen(method, input, signal, open)
      } catch (error) {
        if (isOpen || !isVivimError(error, 'unavailable')) throw error
      }
      yield* client.listen(method, input, signal, opened)
    },
  }
}
