/** Slow variants of `home-to-home.test.ts`, through the API. They run in the soak suite. */
import { randomBytes } from 'node:crypto'
import { beforeEach, expect, it, vi } from 'vitest'
import { newInternet } from '../kit/internet.ts'
import { eventually, type NodeOnHost } from '../kit/peers.ts'
import { publicNetwork } from '../kit/public-network.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'

vi.setConfig({ testTimeout: 400_000 })
beforeEach(async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  for (const requirement of ['network', 'nat', 'kubo'] as const) await requires(test, requirement)
})
const patiently = <T>(read: () => T) => expect.poll(read, { timeout: 150_000, interval: 300 })

async function befriend(inviter: NodeOnHost, friend: NodeOnHost): Promise<string> {
  const { id: circle } = await inviter.call('circles.create', { name: `With ${friend.did.slice(-6)}` })
  const { link } = await inviter.call('invites.create', { circle })
  expect(link.length).toBeLessThanOrEqual(250)
  await friend.machine.done(['follow', `Join me: ${link}`])
  await eventually(() => friend.call('circles.get', { circle })).toMatchObject({ state: 'active' })
  return circle
}
/** Shares `count` items of 50 KB. */
async function expectShare(author: NodeOnHost, reader: NodeOnHost, circle: string, count: number): Promise<void> {
  const words = () =>
    randomBytes(40_000)
      .toString('base64')
      .replaceAll(/[\d+/]/g, ' ')
  const items = await Promise.all(
    Array.from({ length: count }, async () => (await author.call('library.capture', { text: words() })).id),
  )
  const { id: post } = await author.call('shares.create', { items, policy: { circles: [circle] } })
  await patiently(async () => JSON.stringify(await reader.call('posts.open', { post })).length).toBeGreaterThan(count * 45_000)
}

it.for(['cone', 'symmetric'] as const)('shares between two %s NATs, and again after both addresses change', async (nat) => {
  await using internet = newInternet()
  await using network = await publicNetwork(internet)
  const homes = [internet.home(nat), internet.home(nat)] as const
  await using ada = await network.connected(homes[0].host(), 'ada')
  await using bo = await network.connected(homes[1].host(), 'bo')
  const circle = await befriend(ada, bo)
  for (const count of [2, 24]) {
    await expectShare(ada, bo, circle, count)
  }
  expect(await ada.peer(bo.peerId)).toMatchObject({ path: nat === 'cone' ? 'direct' : 'relay' })

  for (const home of homes) home.renumber()
  await expectShare(ada, bo, circle, 24)
  await expectShare(bo, ada, circle, 2)
})
