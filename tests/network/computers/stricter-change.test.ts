/** Ada's desktop and laptop change the same thing without knowing of each other. Time is simulated. */

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { DAY, HOUR } from '../simulator/chance.ts'
import { chatsOf, type PreparedComputers, prepareComputers, startComputerWorld, textsOn } from '../simulator/computer-world.ts'
import type { Machine } from '../simulator/machine.ts'
import { nodeOf } from '../simulator/own-computers.ts'

let prepared: PreparedComputers
let chats: Awaited<ReturnType<typeof chatsOf>>
let circle: string
beforeAll(async () => {
  prepared = await prepareComputers()
  circle = prepared.group
  await using world = startComputerWorld(prepared.images)
  const [desktop, , bo] = world.machines as [Machine, Machine, Machine]
  chats = await world.visit(bo, () => chatsOf(bo, desktop))
}, 120_000)
afterAll(() => prepared[Symbol.dispose]())

type Change = (call: Machine['call']) => Promise<unknown>

function setUp() {
  const world = startComputerWorld(prepared.images)
  const [desktop, laptop, bo, cy] = world.machines as [Machine, Machine, Machine, Machine]
  onTestFinished(async () => {
    await world[Symbol.asyncDispose]()
    expect(world.machines.flatMap(({ errors }) => errors)).toEqual([])
  })
  async function settle(): Promise<void> {
    for (const pause of [1000, 11_000, 60_000, 60_000]) await world.wait(pause)
  }
  /** The laptop changes something while it is offline. The desktop's change comes later, and reaches the friends first. */
  async function concurrently(onLaptop: Change, onDesktop: Change): Promise<void> {
    world.offline.add(laptop)
    await world.visit(laptop, () => onLaptop(laptop.call))
    await world.wait(HOUR)
    await world.start(desktop, bo, cy)
    await onDesktop(desktop.call)
    await settle()
    world.offline.delete(laptop)
    await world.start(laptop)
    await settle()
  }
  return { world, desktop, laptop, bo, cy, settle, concurrently }
}
const membersOn = async ({ call }: Machine) =>
  Object.fromEntries((await call('circles.get', { circle })).members.map(({ person, role }) => [person.id, role]))
const circlesOn = async ({ call }: Machine) => (await call('circles.list', {})).items.map(({ name }) => name)
const groupOn = ({ call }: Machine) => call('chats.get', { chat: chats.own })

it('keeps a circle’s member removed although the other computer changed their role twice', async () => {
  const { desktop, laptop, bo, cy, settle, concurrently } = setUp()
  await concurrently(
    (call) => call('circles.remove', { circle, who: cy.did }),
    async (call) => {
      for (const role of ['admin', 'moderator'] as const) await call('circles.set-role', { circle, who: cy.did, role })
    },
  )
  for (const one of [desktop, laptop, bo]) expect(await membersOn(one)).toEqual({ [desktop.did]: 'owner', [bo.did]: 'member' })
  expect(await circlesOn(cy)).toEqual([])
  for (const { call, name } of [desktop, bo]) await call('shares.create', { comment: name, policy: { circles: [circle] } })
  await settle()
  expect([await textsOn(bo), await textsOn(cy)]).toEqual([['bo', 'desktop'], []])

  await desktop.call('circles.invite', { circle, who: cy.did })
  await settle()
  await cy.call('circles.accept', { circle })
  await settle()
  for (const one of [desktop, laptop, bo, cy]) expect(await membersOn(one)).toHaveProperty([cy.did], 'member')
})

it('keeps the lower role and the stricter settings of a circle beside the other computer’s new name', async () => {
  const { desktop, laptop, bo, cy, concurrently } = setUp()
  await concurrently(
    async (call) => {
      await call('circles.set-role', { circle, who: cy.did, role: 'viewer' })
      await call('circles.edit', { circle, rotateDays: 3 })
    },
    async (call) => {
      for (const role of ['moderator', 'admin'] as const) await call('circles.set-role', { circle, who: cy.did, role })
      await call('circles.set-role', { circle, who: bo.did, role: 'admin' })
      for (const name of ['Pals', 'Mates']) await call('circles.edit', { circle, name })
    },
  )
  for (const one of [desktop, laptop, bo, cy]) {
    expect(await membersOn(one)).toMatchObject({ [cy.did]: 'viewer', [bo.did]: 'admin' })
    expect(await one.call('circles.get', { circle })).toMatchObject({ name: 'Mates', rotateDays: 3 })
  }
})

it('keeps a circle deleted although the other computer renamed it', async () => {
  const { desktop, laptop, bo, cy, concurrently } = setUp()
  await concurrently(
    (call) => call('circles.delete', { circle }),
    (call) => call('circles.edit', { circle, name: 'Pals' }),
  )
  for (const one of [desktop, laptop, bo, cy]) expect(await circlesOn(one)).toEqual([])
})

it('keeps a group’s member removed although the other computer renamed the group', async () => {
  const { desktop, laptop, bo, cy, settle, concurrently } = setUp()
  await concurrently(
    (call) => call('chats.remove', { chat: chats.own, who: cy.did }),
    (call) => call('chats.rename', { chat: chats.own, name: 'Renamed' }),
  )
  for (const one of [desktop, laptop, bo]) {
    const { name, members } = await groupOn(one)
    expect([name, members.map(({ id }) => id)]).toEqual(['Renamed', [one === bo ? desktop.did : bo.did]])
  }
  expect(await groupOn(cy)).toMatchObject({ state: 'removed' })
  for (const { call, name } of [desktop, bo]) await call('chats.send', { chat: chats.own, text: name })
  await settle()
  expect([await textsOn(bo), await textsOn(cy)]).toEqual([['bo', 'desktop'], []])

  await desktop.call('chats.add', { chat: chats.own, who: cy.did })
  await settle()
  for (const one of [desktop, laptop, bo, cy]) expect((await groupOn(one)).members).toHaveLength(2)
})

it('hands a group over although the other computer renamed it after its owner left', async () => {
  const { desktop, laptop, bo, cy, concurrently } = setUp()
  await concurrently(
    (call) => call('chats.leave', { chat: chats.own }),
    (call) => call('chats.rename', { chat: chats.own, name: 'Renamed' }),
  )
  for (const one of [desktop, laptop]) expect(await groupOn(one)).toMatchObject({ state: 'left' })
  for (const one of [bo, cy]) expect((await groupOn(one)).members).toMatchObject([{ id: one === bo ? cy.did : bo.did }])
})

it('keeps the approval of followers beside the other computer’s new bio', async () => {
  const { desktop, laptop, concurrently } = setUp()
  await concurrently(
    (call) => call('profile.set', { approveFollowers: true }),
    (call) => call('profile.set', { bio: 'New here' }),
  )
  for (const { call } of [desktop, laptop])
    expect((await call('profile.get', {})).profile).toMatchObject({ approveFollowers: true, bio: 'New here' })
})

it('keeps a follower removed although the other computer accepted their follow again', async () => {
  const { desktop, laptop, cy, concurrently } = setUp()
  await concurrently(
    (call) => call('people.remove-follower', { who: cy.did }),
    async () => {
      for (const method of ['people.unfollow', 'people.follow'] as const) await cy.call(method, { who: desktop.did })
    },
  )
  for (const { call } of [desktop, laptop]) expect((await call('profile.get', {})).profile).toMatchObject({ followers: 1 })
  expect(await cy.call('people.get', { person: desktop.did })).toMatchObject({ following: 'none' })
})

describe('a post that two computers change while each is the home node', () => {
  /** Ada has shared the post from her desktop. The laptop acts as the home node, and then stays offline until the desktop has acted too. */
  async function withPost(policyFor: (bo: Machine, cy: Machine, now: number) => object) {
    const { world, desktop, laptop, bo, cy, settle } = setUp()
    await world.start(desktop, laptop, bo, cy)
    const policy = policyFor(bo, cy, nodeOf(desktop).context.clock.now())
    const { id: share } = await desktop.call('shares.create', { comment: 'First', policy })
    await settle()
    await world.quit(laptop)
    world.offline.add(laptop)
    await world.start(laptop)
    await laptop.call('delivery.set-home', {})
    await settle()
    async function inOrder(...changes: (() => Promise<unknown>)[]): Promise<void> {
      for (const change of changes) await change().then(settle)
      world.offline.delete(laptop)
      await laptop.stop()
      await world.start(laptop)
      await settle()
    }
    return { desktop, laptop, bo, cy, share, inOrder }
  }

  it.each(['before', 'after'])(
    'is withdrawn from all if it was revoked %s the other computer lifted an exception',
    async (when) => {
      const { desktop, laptop, bo, cy, share, inOrder } = await withPost((bo, cy) => ({
        people: [bo.did, cy.did],
        except: [cy.did],
      }))
      const revoke = () => laptop.call('shares.revoke', { share })
      const widen = () => desktop.call('shares.edit', { share, policy: { except: [] } })
      await (when === 'before' ? inOrder(revoke, widen) : inOrder(widen, revoke))
      for (const one of [desktop, laptop, bo, cy]) expect(await textsOn(one), one.name).toEqual([])
    },
  )

  it('gets one computer’s new text, without the reader whom the other removed', async () => {
    const { desktop, laptop, bo, cy, share, inOrder } = await withPost((bo, cy) => ({ people: [bo.did, cy.did] }))
    await inOrder(
      () => laptop.call('shares.edit', { share, policy: { people: [bo.did] } }),
      () => desktop.call('shares.edit', { share, comment: 'Second' }),
    )
    expect([await textsOn(bo), await textsOn(cy)]).toEqual([['Second'], []])
  })

  it('is withdrawn if one computer revoked it before its start, and the other published it', async () => {
    const { desktop, laptop, bo, share, inOrder } = await withPost((bo, _, now) => ({ people: [bo.did], starts: now + DAY }))
    await inOrder(
      () => laptop.call('shares.revoke', { share }),
      () => desktop.call('shares.edit', { share, policy: { starts: null } }),
    )
    for (const one of [desktop, laptop, bo]) expect(await textsOn(one), one.name).toEqual([])
  })
})
