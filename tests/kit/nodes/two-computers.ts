/** Two computers of one account that sync over loopback, and a friend. The desktop is the home node. */
import { shares } from '../../../node-core/social/sharing/index.ts'
import { until } from '../mail/nodes.ts'
import { follow, logLength } from '../social/feed.ts'
import { pairedWith } from './restores.ts'
import { type SocialOptions, settled, socialNode } from './social-node.ts'

export type TwoComputers = Awaited<ReturnType<typeof twoComputers>>

export async function twoComputers(options: SocialOptions = {}) {
  const own = { ...options, settings: { rateLimit: 100_000, ...options.settings } }
  const [desktop, friend] = await Promise.all([socialNode({ ...own, handle: 'ada' }), socialNode({ handle: 'bo' })])
  await follow(friend, desktop)
  await follow(desktop, friend)
  const laptop = await socialNode({ ...own, prepare: pairedWith(desktop, { name: 'laptop', kind: 'desktop' }) })
  const sync = (): Promise<void> =>
    until(async () => {
      const before = await logLength(desktop)
      for (const { id } of (await laptop.call('nodes.list', {})).items) await laptop.call('nodes.sync', { node: id })
      // The laptop would count a post as pending until the friend has fetched its files.
      await Promise.all([settled(desktop, friend), laptop.node.idle()])
      // A merged share waits for the other computer's file.
      if ((await desktop.context.records(desktop.did).all(shares)).some(({ value }) => value.unapplied)) return false
      return (await logLength(desktop)) === before && (await logLength(laptop)) === before
    })
  return {
    desktop,
    laptop,
    friend,
    sync,
    /** Each computer acts while the other is off. Then they sync. */
    async apart(steps: Record<'desktop' | 'laptop', () => Promise<unknown>>, first: 'desktop' | 'laptop' = 'desktop') {
      const [one, other] = first === 'desktop' ? [desktop, laptop] : [laptop, desktop]
      await sync()
      await other.stop()
      await steps[first]()
      await (one === desktop ? settled(desktop, friend) : one.node.idle())
      await one.stop()
      await other.start()
      await steps[first === 'desktop' ? 'laptop' : 'desktop']()
      await (other === desktop ? settled(desktop, friend) : other.node.idle())
      await one.start()
      await sync()
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all([desktop, laptop, friend].map((node) => node.close()))
    },
  }
}
