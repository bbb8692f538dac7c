/** Pub/sub within one process. */
import type { Json } from '../../contract/content.ts'
import type { PubSub } from '../../ports/pubsub.ts'

/** `onError` receives errors thrown by listeners; they affect neither the publisher nor other listeners. */
export function memoryPubSub(onError: (error: unknown) => void): PubSub {
  const topics = new Map<string, Set<{ listener: (message: Json) => void }>>()
  return {
    publish(topic, message) {
      for (const { listener } of topics.get(topic) ?? []) {
        try {
          listener(message)
        } catch (error) {
          onError(error)
        }
      }
    },
    async subscribe(topic, listener, signal) {
      if (signal.aborted) return
      const subscription = { listener }
      const subscriptions = topics.getOrInsertComputed(topic, () => new Set())
      subscriptions.add(subscription)
      const unsubscribe = (): void => {
        subscriptions.delete(subscription)
        if (subscriptions.size === 0) topics.delete(topic)
      }
      signal.addEventListener('abort', unsubscribe, { once: true })
    },
  }
}
