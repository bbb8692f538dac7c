/**
 * Topics for WebSocket and WAMP. Every GET event stream of the contract is a topic, so `dispatch` authorizes each
 * subscription exactly as it does the SSE route.
 */
import { VivimError } from '../../contract/errors.ts'
import { liveSubscriptions, liveTopics } from '../../contract/http/live.ts'
import type { Dispatch } from '../../dispatch/dispatch.ts'
import type { LiveCaller } from '../../ports/live.ts'

export interface TopicEvent {
  readonly id?: string
  readonly event: string
  readonly data: object
}
export interface Subscriber {
  /** Called before the first event. */
  ready(): void
  /** The next event is not read until a returned promise resolves. */
  deliver(event: TopicEvent): void | Promise<void>
  /** Called if the stream ends or fails without being cancelled. */
  ended(error?: unknown): void
}
export type Subscriptions = ReturnType<typeof createSubscriptions>

/** The subscriptions of one connection, by topic. */
export function createSubscriptions(dispatch: Dispatch, caller: LiveCaller) {
  const open = new Map<string, AbortController>()
  let closed = false

  function remove(topic: string, subscription = open.get(topic)): boolean {
    subscription?.abort()
    return open.get(topic) === subscription && open.delete(topic)
  }

  async function pump(events: AsyncIterable<TopicEvent>, signal: AbortSignal, subscriber: Subscriber): Promise<void> {
    for await (const event of events) {
      if (signal.aborted) return
      const sending = subscriber.deliver(event)
      if (sending) await sending
    }
  }

  return {
    remove: (topic: string): boolean => remove(topic),
    /** Replaces an earlier subscription to the topic. Errors: `not-found`, `too-many-requests`, those of the method. */
    async add(topic: string, input: object, subscriber: Subscriber): Promise<void> {
      const name = liveTopics.get(topic) ?? topic
      const method = Object.hasOwn(dispatch.methods, name) ? dispatch.methods[name] : undefined
      if (method?.kind !== 'events' || !method.http.startsWith('GET '))
        throw new VivimError('not-found', 'There is no such topic.')
      if (closed) throw new VivimError('cancelled')
      remove(topic)
      if (open.size >= liveSubscriptions) throw new VivimError('too-many-requests', 'Too many topics on one connection.')
      const subscription = new AbortController()
      const { signal } = subscription
      open.set(topic, subscription)
      const end = (error?: unknown): void => void (remove(topic, subscription) && subscriber.ended(error))
      try {
        const events = await dispatch.call(name, input, { kind: 'session', ...caller }, { signal })
        subscriber.ready()
        pump(events as AsyncIterable<TopicEvent>, signal, subscriber).then(end, end)
      } catch (error) {
        remove(topic, subscription)
        throw error
      }
    },
    close(): void {
      closed = true
      for (const topic of open.keys()) remove(topic)
    },
  }
}
