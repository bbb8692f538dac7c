/**
 * Best-effort notifications between parts of a node. Messages are JSON values. Nothing is stored or retried, so a lost
 * message may cost latency but never data. Acceptance suite: `tests/acceptance/pubsub.ts`.
 */
import type { Json } from '../contract/content.ts'

export interface PubSub {
  /** Returns at once. Subscribers get one publisher's messages in order, and must not modify them. */
  publish(topic: string, message: Json): void
  /** Resolves once the subscription is active. It ends when `signal` aborts. */
  subscribe(topic: string, listener: (message: Json) => void, signal: AbortSignal): Promise<void>
}
