/** A restored owner's member list may name someone who was removed since. Until the members confirm it, it gets no new key. */

import { expect, it } from 'vitest'
import { circleUpdate } from '../../../node-core/social/circles/messages.ts'
import { codeOf } from '../../kit/error-code.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { keysSupplied } from '../../kit/social/summaries.ts'
import { heldAt, prepareVisits } from '../../kit/social/visiting-friends.ts'
import { DAY } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { circle, group: chat, start } = await prepareVisits()

const epochAt = async ({ call }: Machine) => (await call('circles.get', { circle })).epoch
const rolesAt = async ({ call }: Machine) =>
  Object.fromEntries((await call('circles.get', { circle })).members.map(({ person, role }) => [person.id, role]))

/** Ada is online with a backup that was made after `prepare`. The others are off. */
async function startRestored(prepare?: (world: Awaited<ReturnType<typeof start>>) => Promise<unknown>) {
  const world = await start()
  await prepare?.(world)
  await (await world.backUp(world.ada))()
  await world.settle()
  return world
}

it('refuses the owner’s invitations and edits during a hold', async () => {
  await using world = await startRestored(({ ada, di, visit }) =>
    visit(ada, () => ada.call('circles.remove', { circle, who: di.did })),
  )
  const { ada, bo, di } = world
  const changes = [
    () => ada.call('circles.invite', { circle, who: di.did }),
    () => ada.call('circles.set-role', { circle, who: bo.did, role: 'admin' }),
    () => ada.call('circles.edit', { circle, history: true }),
    () => ada.call('circles.rotate', { circle }),
    () => ada.call('chats.add', { chat, who: di.did }),
    () => ada.call('chats.rename', { chat, name: 'Holiday' }),
  ]
  for (const change of changes) expect(await codeOf(change), String(change)).toBe('members-awaited')
})

it('tells only the removed member of a removal during a hold, and the others when it ends', async () => {
  await using world = await startRestored()
  const { ada, bo, cy, di, visit, visits } = world
  const before = await epochAt(ada)
  await visit(ada, async () => {
    await ada.call('circles.remove', { circle, who: di.did })
    expect(await epochAt(ada)).toBe(before)
  })
  expect((await visit(di, () => di.call('circles.list', {}))).items).toEqual([])
  expect(await visit(bo, () => rolesAt(bo))).toHaveProperty([di.did])
  await visits(cy, ada)
  await visit(bo, async () => {
    expect(await rolesAt(bo)).not.toHaveProperty([di.did])
    expect(await epochAt(bo)).toBeGreaterThan(before)
  })
})

it('applies an admin’s change that arrived during a hold once the hold has ended', async () => {
  await using world = await startRestored(async ({ ada, bo, visit }) => {
    await visit(ada, () => ada.call('circles.set-role', { circle, who: bo.did, role: 'admin' }))
    await visit(bo)
    await visit(ada)
  })
  const { ada, bo, cy, di, visit, visits } = world
  await visit(bo, () => bo.call('circles.set-role', { circle, who: cy.did, role: 'viewer' }))
  expect(await visit(ada, () => rolesAt(ada))).toMatchObject({ [cy.did]: 'member' })
  await visits(cy, di)
  expect(await visit(ada, () => rolesAt(ada))).toMatchObject({ [cy.did]: 'viewer' })
})

it('lets a member leave during a hold', async () => {
  await using world = await startRestored()
  const { ada, di, visit } = world
  di.mailbox.length = 0
  await visit(di, () => di.call('circles.leave', { circle }))
  expect(await rolesAt(ada)).not.toHaveProperty([di.did])
  expect(await heldAt(ada)).toContainEqual(expect.objectContaining({ id: circle }))
})

it('replaces a key that became due during a hold only when the hold ends', async () => {
  await using world = await startRestored(({ ada, visit }) =>
    visit(ada, () => ada.call('circles.edit', { circle, rotateDays: 1 })),
  )
  const { ada, bo, cy, di, visit, visits } = world
  const before = await epochAt(ada)
  await world.wait(2 * DAY)
  expect(await visit(ada, () => epochAt(ada))).toBe(before)
  await visits(bo, cy, di)
  expect(await visit(ada, () => epochAt(ada))).toBeGreaterThan(before)
})

it('gives no key to a member who asks for it during a hold', async () => {
  await using world = await startRestored()
  const { ada, di } = world
  const keys: string[] = []
  await di.start()
  const { delivery } = nodeOf(di)
  delivery.on(circleUpdate, ({ body }) => void keys.push(body.key))
  async function keysAfterAsking(): Promise<number> {
    keys.push(...(await keysSupplied(di, ada, circle)))
    await world.settle()
    return keys.length
  }
  expect(await keysAfterAsking()).toBe(0)
  await ada.call('reconcile.resume', {})
  expect(await keysAfterAsking()).toBeGreaterThan(0)
})
