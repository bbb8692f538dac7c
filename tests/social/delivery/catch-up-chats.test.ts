import { expect, it } from 'vitest'
import { chatRecords } from '../../../node-core/social/messages/collections.ts'
import { pack, pageMessage } from '../../../node-core/social/reconcile/messages.ts'
import { nodeOf } from '../../kit/nodes/prepared-world.ts'
import { textsAt } from '../../kit/social/simulated-chats.ts'
import { prepareVisits } from '../../kit/social/visiting-friends.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const { group, direct, start } = await prepareVisits()

const say = ({ call }: Machine, chat: string, text: string) => call('chats.send', { chat, text })
const stateAt = async ({ call }: Machine) => (await call('chats.get', { chat: group })).state

/** Starts the machine, and lists the types of the chat messages that it then receives. */
async function watchContent(machine: Machine): Promise<string[]> {
  const types: string[] = []
  await machine.start()
  nodeOf(machine).delivery.extend({
    filter: ({ direction, type }) => direction === 'out' || !['chats.first', 'chats.data'].includes(type) || types.push(type) > 0,
  })
  return types
}

it.each(['member', 'owner'])(
  'gives a restored %s a member’s messages in one round trip, while the third person stays away',
  async (role) => {
    await using world = await start()
    const { ada, bo, cy, visit, visits } = world
    const restored = role === 'owner' ? ada : bo
    const restore = await world.backUp(restored)
    await visit(cy, () => say(cy, group, 'Confirmed'))
    await visit(restored)
    await visit(cy, () => say(cy, group, 'In the mailbox'))
    await restore()
    await visits(restored, cy)
    expect(await visit(restored, () => textsAt(restored, group))).toEqual(['Confirmed', 'In the mailbox'])
  },
)

it.each([0, 1])(
  'sends a direct message at once after a restore, and uses MLS again once there are keys (side %i)',
  async (side) => {
    await using world = await start()
    const { ada, bo, visit, visits } = world
    const [writer, reader] = side === 0 ? [ada, bo] : [bo, ada]
    await visit(reader, () => say(reader, direct, 'Before'))
    await (await world.backUp(writer))()
    await visit(writer, () => say(writer, direct, 'New laptop'))
    expect(await visit(reader, () => textsAt(reader, direct))).toContain('New laptop')
    await visits(writer, reader, writer, reader, writer)
    for (const [from, to] of [
      [writer, reader],
      [reader, writer],
    ] as const) {
      await visit(from, () => say(from, direct, 'Later'))
      const types = await watchContent(to)
      await visit(to)
      expect(types).toEqual(['chats.data'])
    }
  },
)

it('sends a restored member’s message to nobody whom only the backup lists, even if they ask for it', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  await visit(cy, () => say(cy, group, 'Hello'))
  await visit(bo)
  const restore = await world.backUp(bo)
  await visit(ada, () => ada.call('chats.remove', { chat: group, who: cy.did }))
  await visit(bo)
  cy.mailbox.length = 0
  await restore()
  await visit(bo, () => say(bo, group, 'Secret'))
  await visits(cy, bo)
  expect(await visit(cy, () => textsAt(cy, group))).toEqual(['Hello'])
  expect(await visit(ada, () => textsAt(ada, group))).toEqual(['Hello', 'Secret'])
})

it('tells a restored member of a removal that came after the backup, and lets the owner add them again', async () => {
  await using world = await start()
  const { ada, bo, di, visit, visits } = world
  const restore = await world.backUp(bo)
  await visit(ada, () => ada.call('chats.remove', { chat: group, who: bo.did }))
  await visit(bo)
  await visit(ada, () => ada.call('chats.add', { chat: group, who: di.did }))
  await restore()
  await visits(bo, ada)
  const { state, members } = await visit(bo, () => bo.call('chats.get', { chat: group }))
  expect(state).toBe('removed')
  expect(members.map(({ id }) => id)).not.toContain(di.did)
  await visit(ada, () => ada.call('chats.add', { chat: group, who: bo.did }))
  expect(await visit(bo, () => stateAt(bo))).toBe('active')
})

it('ends a membership only on the owner’s word about the current roster', async () => {
  await using world = await start()
  const { ada, bo, cy, visit } = world
  const { revision = 0 } = (await visit(bo, () => nodeOf(bo).context.records(bo.did).get(chatRecords, group))) ?? {}
  async function stateAfterClaim(from: Machine, removedAfter: number) {
    const body = pack({ id: '', number: 0, parts: [['chats', { id: group, revision: 0, removedAfter }]], isLast: true })
    await visit(from, () => nodeOf(from).delivery.repair.sendNow(from.did, bo.did, pageMessage, body))
    return await visit(bo, () => stateAt(bo))
  }
  expect(await stateAfterClaim(cy, revision)).toBe('active')
  expect(await stateAfterClaim(ada, revision - 1)).toBe('active')
  expect(await stateAfterClaim(ada, revision)).toBe('removed')
})

it('gives a new member another member’s message at their first visit, and nothing from before', async () => {
  await using world = await start()
  const { ada, bo, di, visit } = world
  await visit(bo, () => say(bo, group, 'Before'))
  await visit(ada, () => ada.call('chats.add', { chat: group, who: di.did }))
  await visit(bo, () => say(bo, group, 'Welcome'))
  expect(await visit(di, () => textsAt(di, group))).toEqual(['Welcome'])
})
