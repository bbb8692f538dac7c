import { expect, type TestContext } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { DAY } from '../../network/simulator/chance.ts'
import { forTest } from '../cleanup.ts'
import { inlineWriter } from '../nodes/inline-writer.ts'
import type { SocialNode } from '../nodes/social-node.ts'
import { requires } from '../requires.ts'
import { exchanged, mailNode, session, soon } from './nodes.ts'
import { mailRelay } from './relay.ts'

export const heldAt = async (node: SocialNode) => (await node.call('reconcile.status', {})).held

/** Ada owns a circle with her friends Bo and Cy. All three are running. */
export async function startFamily(test: TestContext) {
  await requires(test, 'mail')
  const relay = forTest(await mailRelay())
  let ahead = 0
  const clock = { ...systemClock, now: () => Date.now() + ahead }
  const open = async (handle: string) => forTest(await mailNode(handle, [relay], { clock, startWriter: inlineWriter(clock) }))
  const [ada, bo, cy] = await Promise.all([open('ada'), open('bo'), open('cy')])
  const { id: circle } = await ada.call('circles.create', { name: 'Family' })
  for (const friend of [bo, cy]) {
    await friend.call('invites.accept', { text: (await ada.call('invites.create', { circle })).link })
    await soon(async () => (await friend.call('circles.list', {})).items).toMatchObject([{ state: 'active' }])
  }
  const leave = (node: SocialNode) => exchanged(node, [relay]).then(() => node.stop())
  return {
    ada,
    bo,
    cy,
    circle,
    relay,
    open,
    /** Skips days without deleting any mail. */
    skipDays(days: number): void {
      ahead += days * DAY
    },
    leave,
    async settle(): Promise<void> {
      for (const node of [ada, bo, cy, ada]) await exchanged(node, [relay])
    },
    post: async (node: SocialNode) => (await node.call('shares.create', { comment: 'Hello', policy: { circles: [circle] } })).id,
    async visit<T>(node: SocialNode, work?: () => Promise<T>): Promise<T> {
      const results: T[] = []
      await session(node, [relay], work && (async () => results.push(await work())))
      expect(node.errors).toEqual([])
      return results[0] as T
    },
    async passDays(days: number): Promise<void> {
      ahead += days * DAY
      await relay.expire(days > 20 ? 0 : 200_000)
    },
  }
}
