/** The other side of a change is told its true reason. */
import { expect, it } from 'vitest'
import { prepareVisits } from '../../kit/social/visiting-friends.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { circle, startOnline } = await prepareVisits()
const unread = async ({ call }: Machine) =>
  (await call('notifications.list', {})).items.filter(({ read }) => !read).map(({ kind }) => kind)

async function start() {
  const world = await startOnline(2)
  const [ada, bo] = world.machines
  /** Runs `action` with all notifications read, and waits for its delivery. */
  async function after(action: () => Promise<unknown>): Promise<void> {
    for (const { call } of [ada, bo]) await call('notifications.read', {})
    await action()
    await world.settle()
  }
  return { ...world, ada, bo, after }
}

it('tells a member that the circle was deleted', async () => {
  await using world = await start()
  await world.after(() => world.ada.call('circles.delete', { circle }))
  expect(await unread(world.bo)).toEqual(['circle-deleted'])
})

it('announces each invitation and each answer, also the second time', async () => {
  await using world = await start()
  const { ada, bo, after } = world
  await after(() => bo.call('circles.leave', { circle }))
  expect(await unread(ada)).toEqual(['circle-left'])
  const answers = [
    ['leave', 'circle-declined'],
    ['leave', 'circle-declined'],
    ['accept', 'circle-joined'],
  ] as const
  for (const [answer, kind] of answers) {
    await after(() => ada.call('circles.invite', { circle, who: bo.did }))
    expect(await unread(bo)).toEqual(['circle-invite'])
    await after(() => bo.call(`circles.${answer}`, { circle }))
    expect(await unread(ada)).toEqual([kind])
  }
})

it('tells a viewer that their role prevents a reply', async () => {
  await using world = await start()
  const { ada, bo } = world
  await world.after(() => ada.call('circles.set-role', { circle, who: bo.did, role: 'viewer' }))
  const id = await world.publish(ada, 'Hello', { circles: [circle] })
  await expect(bo.call('feed.reply', { id, text: 'Hi' })).rejects.toMatchObject({ detail: expect.stringContaining('viewer') })
})

it('tells an owner who invites themselves that the address is their own', async () => {
  await using world = await start()
  const { ada } = world
  await expect(ada.call('circles.invite', { circle, who: ada.did })).rejects.toMatchObject({
    detail: 'That is your own account.',
  })
})

it('makes one notification of one quote', async () => {
  await using world = await start()
  const { ada, bo } = world
  const quote = await world.publish(ada, 'Hello')
  await world.after(() => world.publish(bo, 'Look', { public: true }, { quote }))
  expect(await unread(ada)).toEqual(['quote'])
  expect((await ada.call('consents.list', {})).items).toHaveLength(1)
})
