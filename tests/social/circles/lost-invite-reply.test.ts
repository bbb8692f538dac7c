/** Someone uses an invite to a circle, and the inviter's reply is late or lost. */
import { expect, it } from 'vitest'
import { VivimError } from '../../../node-core/contract/errors.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { DAY } from '../../network/simulator/chance.ts'
import { startComputerWorld } from '../../network/simulator/computer-world.ts'
import type { Machine } from '../../network/simulator/machine.ts'
import { startWorld } from '../../network/simulator/world.ts'

async function standingOf({ call }: Machine, inviter: Machine) {
  const { following, follower } = await call('people.get', { person: inviter.did })
  const circles = (await call('circles.list', {})).items.map(({ name, state }) => `${name} ${state}`)
  return { following, follower, circles, invite: (await call('invites.connections', {})).items[0]?.state }
}
const joined = { following: 'accepted', follower: 'accepted', circles: ['Family active'], invite: 'connected' }

async function inviteToCircle(ada: Machine, di: Machine) {
  for (const { name, call } of [ada, di]) await call('profile.set', { handle: name })
  const { id: circle } = await ada.call('circles.create', { name: 'Family' })
  return async () => ({ ...(await ada.call('invites.create', { circle })), circle })
}
/** The call waits for a reply for some seconds of simulated time. */
async function accept({ wait }: { wait(milliseconds: number): Promise<void> }, { call }: Machine, text: string) {
  const accepting = call('invites.accept', { text }).then(() => true)
  while (!(await Promise.race([accepting, wait(1000)])));
}

/** Ada has made an invite to her circle, and Di has not used it yet. Both are online. */
async function startWithInvite() {
  const world = startComputerWorld()
  const [ada, di] = [world.add('ada'), world.add('di')]
  await world.start(ada, di)
  const invite = await inviteToCircle(ada, di)
  await world.wait(1000)
  const { id, circle, link } = await invite()
  async function acceptWhileAdaIsOff(): Promise<void> {
    await world.quit(ada)
    await world.visit(di, () => accept(world, di, link))
  }
  return Object.assign(world, { ada, di, invite, id, circle, acceptWhileAdaIsOff })
}

it('makes a friend and member of someone who returns after 160 days, when the inviter has forgotten the invite', async () => {
  await using world = await startWithInvite()
  const { ada, di, invite, id, visit, wait } = world
  await world.acceptWhileAdaIsOff()
  await visit(ada)
  await wait(160 * DAY)
  await visit(ada, async () => {
    await invite()
    expect((await ada.call('invites.list', {})).items.map((one) => one.id)).not.toContain(id)
  })
  world.relays.lose(() => true)
  for (const machine of [di, ada, di, ada]) await visit(machine)
  expect(await visit(di, () => standingOf(di, ada))).toEqual(joined)
  expect([...ada.errors, ...di.errors]).toEqual([])
})

it.each([true, false])(
  'admits the user of a mailed invite to its circle unless they are blocked (blocked: %s)',
  async (isBlocked) => {
    await using world = await startWithInvite()
    const { ada, di, circle, visit } = world
    if (isBlocked) await ada.call('people.block', { who: di.did })
    await world.acceptWhileAdaIsOff()
    const { members } = await visit(ada).then(() => visit(ada, () => ada.call('circles.get', { circle })))
    expect(members.some(({ person }) => person.id === di.did)).toBe(!isBlocked)
  },
)

it.for([
  ['a friend and member', false, joined],
  ['neither of someone who was removed since', true, { circles: [], invite: 'waiting' }],
] as const)('catching up makes %s', async ([, isRemoved, expected]) => {
  await using world = await startWorld([], 2)
  const [ada, di] = world.machines as [Machine, Machine]
  const { circle, link } = await (await inviteToCircle(ada, di))()
  const { delivery } = nodeOf(di)
  const { request } = delivery
  delivery.request = async (account, to, kind, ...rest) => {
    const reply = await request(account, to, kind, ...rest)
    if (kind.type === 'invites.redeem') throw new VivimError('peer-unreachable')
    return reply
  }
  // Everything else between the two is lost too.
  let isLosing = true
  nodeOf(ada).delivery.extend({ filter: ({ type }) => !isLosing || type === 'invites.redeem' })
  await accept(world, di, link)
  // The invite counts as used before its user is a member.
  while ((await ada.call('circles.get', { circle })).members.length < 2) await world.wait(1000)
  await world.wait(1000)
  expect(await standingOf(di, ada)).toMatchObject({ following: 'pending', circles: [] })
  if (isRemoved) {
    await ada.call('circles.remove', { circle, who: di.did })
    await ada.call('people.remove-follower', { who: di.did })
    await world.wait(1000)
  }
  isLosing = false
  await di.call('reconcile.run', {})
  await world.wait(1000)
  expect(await standingOf(di, ada)).toMatchObject(expected)
})
