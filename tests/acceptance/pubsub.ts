/** The behaviour required of every pub/sub adapter. */
import { describe, expect, it } from 'vitest'
import type { PubSub } from '../../node-core/ports/pubsub.ts'

async function collect(bus: PubSub, topic: string, signal = new AbortController().signal) {
  const received: unknown[] = []
  await bus.subscribe(topic, (message) => received.push(message), signal)
  return received
}

export function pubSubSuite(name: string, open: () => Promise<PubSub>): void {
  describe(`pub/sub ${name}`, () => {
    it('delivers in order, to subscribers of that topic only', async () => {
      const bus = await open()
      const [first, second, other] = [await collect(bus, 'a'), await collect(bus, 'a'), await collect(bus, 'b')]
      bus.publish('a', { n: 1 })
      bus.publish('a', 2)
      await expect.poll(() => second).toEqual([{ n: 1 }, 2])
      expect([first, other]).toEqual([second, []])
    })

    it('keeps delivering messages to a subscriber when another one unsubscribes or throws', async () => {
      const bus = await open()
      const leaving = new AbortController()
      const left = await collect(bus, 'c', leaving.signal)
      await bus.subscribe('c', () => JSON.parse('{'), new AbortController().signal)
      const stayed = await collect(bus, 'c')
      leaving.abort()
      bus.publish('c', 1)
      await expect.poll(() => stayed).toEqual([1])
      expect(left).toEqual([])
    })
  })
}
