/** Who gets a circle's keys and a group's member list when catching up. */
import { expect, it } from 'vitest'
import { circles, epochKeys, epochName } from '../../../node-core/social/circles/store.ts'
import { prepareWorld } from '../../kit/nodes/prepared-world.ts'
import { recordsOf } from '../../kit/social/crafted.ts'
import { keysSupplied, suppliedFor } from '../../kit/social/summaries.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { prepared: circle, start } = await prepareWorld(({ circleOf, machines: [owner, ada, bo] }) =>
  circleOf(owner, 'Friends', [ada, bo]),
)

it('gives a circle’s keys to a member, no earlier key to a later member, and none to a removed member or a stranger', async () => {
  await using world = await start(4)
  const [owner, ada, former, late] = world.machines
  async function currentEpoch() {
    const { id = '' } = (await recordsOf(owner).get(circles, circle))?.epoch ?? {}
    return { id, key: (await recordsOf(owner).get(epochKeys, epochName(circle, id)))?.key }
  }
  const first = await currentEpoch()
  const keysFor = (asker: Machine) => keysSupplied(asker, ada, circle, [first.id])
  await world.follow(late, ada)
  expect((await keysFor(late)).size).toBe(0)
  await world.join(owner, circle, late)
  const second = await currentEpoch()
  expect([...(await keysFor(former))]).toEqual(expect.arrayContaining([first.key, second.key]))
  const forLate = await keysFor(late)
  expect([forLate.has(first.key ?? ''), forLate.has(second.key ?? '')]).toEqual([false, true])
  await owner.call('circles.remove', { circle, who: former.did })
  await world.settle()
  expect((await keysFor(former)).size).toBe(0)
})

it('returns a group’s signed member list to its owner, and not to a removed member', async () => {
  await using world = await start()
  const [owner, ada, former] = world.machines
  for (const member of [ada, former]) await world.follow(member, owner)
  const { id: chat } = await owner.call('chats.create', { name: 'Trip', members: [ada.did, former.did] })
  await world.settle()
  await owner.call('chats.remove', { chat, who: former.did })
  await world.settle()
  const ask = (asker: Machine) => suppliedFor(asker, ada, { chats: [[chat, 0]] })
  expect(await ask(owner)).toMatchObject([{ id: chat, signed: expect.any(Uint8Array) }])
  expect(await ask(former)).toEqual([{ id: chat, revision: 0 }])
})
