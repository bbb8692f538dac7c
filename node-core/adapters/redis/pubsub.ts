/** Pub/sub across processes. Subscribers in the publisher's own process are served directly, even while Redis is down. */
import { randomUUID } from 'node:crypto'
import type { PubSub } from '../../ports/pubsub.ts'
import { memoryPubSub } from '../pubsub-memory/pubsub.ts'
import type { Connection } from './connection.ts'

const PREFIX = 'vivim:topic:'

export function redisPubSub(commands: Connection, subscriber: Connection, onError: (error: unknown) => void): PubSub {
  const local = memoryPubSub(onError)
  const sender = randomUUID()
  /** The number of subscriptions to each channel. */
  const wanted = new Map<string, number>()

  function receive(text: string, channel: string): void {
    // An unsubscription during an outage is not sent, and the client restores the channel when it reconnects.
    if (!wanted.has(channel)) return void leave(channel)
    try {
      const [from, message] = JSON.parse(text)
      if (from !== sender) local.publish(channel.slice(PREFIX.length), message)
    } catch (error) {
      onError(error)
    }
  }
  const leave = (channel: string) => subscriber.attempt(() => subscriber.client.unsubscribe(channel, receive))
  /** Channels that were wanted while Redis was unreachable. */
  const pending = new Set<string>()
  let retry: NodeJS.Timeout | undefined
  async function join(channels: string[]): Promise<void> {
    if (channels.length === 0) return
    const joined = await subscriber.attempt(() => subscriber.client.subscribe(channels, receive).then(() => true))
    if (joined || !subscriber.client.isOpen) return
    for (const channel of channels) if (wanted.has(channel)) pending.add(channel)
    if (retry) return
    retry = setTimeout(() => {
      retry = undefined
      const again = [...pending]
      pending.clear()
      void join(again)
    }, 500).unref()
  }

  return {
    publish(topic, message) {
      void commands.attempt(() => commands.client.publish(PREFIX + topic, JSON.stringify([sender, message])))
      local.publish(topic, message)
    },
    async subscribe(topic, listener, signal) {
      if (signal.aborted) return
      const channel = PREFIX + topic
      wanted.set(channel, (wanted.get(channel) ?? 0) + 1)
      const unsubscribe = (): void => {
        const left = (wanted.get(channel) ?? 1) - 1
        if (left > 0) return void wanted.set(channel, left)
        wanted.delete(channel)
        pending.delete(channel)
        // The client skips a subscription that it still holds, so one made before this completes must be repeated.
        void leave(channel).then(() => join(wanted.has(channel) ? [channel] : []))
      }
      signal.addEventListener('abort', unsubscribe, { once: true })
      await Promise.all([local.subscribe(topic, listener, signal), join([channel])])
    },
  }
}
