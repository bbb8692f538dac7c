/** Recovery after a restore or an absence, when contacts have release 0.2.0 and so do not know the catch-up exchange. */

import { expect, it } from 'vitest'
import { cardChanged } from '../../node-core/network/delivery/index.ts'
import { postMessage } from '../../node-core/social/circles/anonymous/store.ts'
import { circles } from '../../node-core/social/circles/store.ts'
import { dataMessage, firstMessage } from '../../node-core/social/messages/wire.ts'
import { fetchRequest } from '../../node-core/social/older-nodes/messages.ts'
import { pageMessage, pageRequest, summaryMessage } from '../../node-core/social/reconcile/messages.ts'
import { postGroup } from '../../node-core/social/sharing/messages.ts'
import { nodeOf } from '../kit/nodes/prepared-world.ts'
import { recordsOf } from '../kit/social/crafted.ts'
import { feedIds } from '../kit/social/feed.ts'
import { textsAt } from '../kit/social/simulated-chats.ts'
import { heldAt, prepareVisits, receivers } from '../kit/social/visiting-friends.ts'
import { DAY } from '../network/simulator/chance.ts'
import type { Machine } from '../network/simulator/machine.ts'

const { circle, group: chat, post, start } = await prepareVisits()
const catchUpTypes = [summaryMessage, pageMessage, pageRequest].map(({ type }) => type)

/** Makes these contacts look like nodes of 0.2.0, whose cards announce no additions. That build cannot run on simulated time. */
function withOlderContacts(machine: Machine, older: Machine[]): void {
  const isOlder = (who: string): boolean => older.some(({ did }) => did === who)
  const { start } = machine
  machine.start = async () => {
    await start.call(machine)
    const { delivery } = nodeOf(machine)
    const { contact } = delivery
    delivery.contact = (account, who) =>
      contact(account, who).then((card) => (card && isOlder(who) ? { ...card, supports: [] } : card))
    delivery.extend({ filter: ({ peer, type }) => !isOlder(peer) || !catchUpTypes.includes(type) })
  }
}
async function startOlder() {
  const world = await start()
  for (const machine of world.machines) {
    withOlderContacts(machine, world.machines)
    await machine.start()
  }
  await world.settle()
  async function compare(machine: Machine): Promise<void> {
    await world.quiet()
    await machine.call('reconcile.run', {})
    await world.settle()
  }
  return { ...world, compare }
}
const circleMembers = async ({ call }: Machine) => (await call('circles.get', { circle })).members.map(({ person }) => person.id)
const chatMembers = async ({ call }: Machine) => (await call('chats.get', { chat })).members.map(({ id }) => id)

it('gives a restored owner back the removals from a circle and a group that came after the backup', async () => {
  await using world = await startOlder()
  const { ada, bo, cy, di } = world
  const restore = await world.backUp(ada)
  await ada.call('circles.remove', { circle, who: di.did })
  await ada.call('chats.remove', { chat, who: cy.did })
  await world.settle()
  await di.stop()
  await cy.stop()
  await restore()
  await world.compare(ada)
  expect(await circleMembers(ada)).not.toContain(di.did)
  expect(await chatMembers(ada)).toEqual([bo.did])
})

it('ends a restored owner’s holds once the members have answered', async () => {
  await using world = await startOlder()
  const { ada, bo } = world
  await (await world.backUp(ada))()
  const waiting = await post(ada)
  await world.compare(ada)
  expect(await heldAt(ada)).toEqual([])
  expect(await feedIds(bo)).toEqual([waiting])
})

it('tells a restored owner again that a member has left', async () => {
  await using world = await startOlder()
  const { ada, bo, cy, di } = world
  const restore = await world.backUp(ada)
  for (const member of [bo, cy]) await member.stop()
  await di.call('circles.leave', { circle })
  await world.settle()
  await restore()
  expect(await circleMembers(ada)).toContain(di.did)
  await world.compare(di)
  expect(await circleMembers(ada)).not.toContain(di.did)
})

it('gives a restored account back a follow from after the backup', async () => {
  await using world = await startOlder()
  const { bo, cy } = world
  const restore = await world.backUp(bo)
  await world.follow(bo, cy)
  await restore()
  await world.compare(bo)
  expect(await bo.call('people.get', { person: cy.did })).toMatchObject({ following: 'accepted' })
})

/** Di is restored from before Ada added her to the group and wrote to it. */
async function startWithLostGroup() {
  const world = await startOlder()
  const { ada, di } = world
  const restore = await world.backUp(di)
  await ada.call('chats.add', { chat, who: di.did })
  await world.settle()
  await ada.call('chats.send', { chat, text: 'Welcome' })
  await world.settle()
  return { ...world, restore }
}

it('gives a restored member back a lost group when its owner is online', async () => {
  await using world = await startWithLostGroup()
  const { di } = world
  await world.restore()
  await world.compare(di)
  await world.wait(11_000)
  expect(await textsAt(di, chat)).toEqual(['Welcome'])
})

it('gives a restored member back a lost group when mail from its owner arrives', async () => {
  await using world = await startWithLostGroup()
  const { ada, di } = world
  di.side = 1
  await world.restore()
  await post(ada)
  for (let round = 0; round < 4; round++) await world.visits(ada, di)
  expect(await world.visit(di, () => textsAt(di, chat))).toEqual(['Welcome'])
})

it('asks a post’s author by mail for a circle key that was lost', async () => {
  await using world = await startOlder()
  const { ada, bo, cy } = world
  bo.side = 1
  await ada.call('circles.rotate', { circle })
  await world.settle()
  await ada.stop()
  bo.mailbox.length = 0
  const id = await post(cy)
  await world.visits(cy, bo, cy)
  expect(await world.visit(bo, () => feedIds(bo))).toEqual([id])
})

it('asks the owner by mail for the member list after an absence, and holds a post until it comes', async () => {
  await using world = await start()
  const { ada, bo, cy, visit, visits } = world
  // An absence causes a hold only if some member knows the exchange.
  withOlderContacts(bo, [ada])
  withOlderContacts(ada, [bo])
  await world.wait(25 * DAY)
  const waiting = await visit(bo, () => post(bo))
  expect(await visit(bo, () => heldAt(bo))).toMatchObject([{ id: circle }])
  await visits(ada, bo)
  expect(await visit(cy, () => feedIds(cy))).toEqual([waiting])
})

it.for([
  [12, false],
  [14, true],
] as const)('tells contacts to resume their retries only after a long absence (%i days: %s)', async ([days, expected]) => {
  await using world = await startOlder()
  const { ada, di } = world
  await di.stop()
  const senders: string[] = []
  nodeOf(ada).delivery.on(cardChanged, ({ from }) => void senders.push(from))
  await world.wait(days * DAY)
  await world.visit(di)
  expect(senders.includes(di.did)).toBe(expected)
})

it('counts a post as delivered only once the member can show it', async () => {
  await using world = await startOlder()
  const { ada, bo } = world
  // Only circles in which the member holds something are compared.
  await world.publish(ada, 'Earlier', { circles: [circle] })
  bo.side = 1
  const id = await post(ada)
  await world.settle()
  bo.mailbox.length = 0
  nodeOf(bo).delivery.extend({ filter: ({ type }) => type !== postGroup.type })
  // Bo can get the post only from another member.
  const nothing = { items: [], more: false }
  nodeOf(ada).delivery.answer(fetchRequest, () => nothing, { groupOf: async () => null, refuse: () => nothing })
  bo.side = 0
  await world.compare(ada)
  expect(await receivers(ada, id)).not.toContain(bo.did)
  await world.compare(bo)
  await world.compare(ada)
  expect(await receivers(ada, id)).toContain(bo.did)
})

it('sends a group’s messages that an earlier release queued without naming the group to members only', async () => {
  await using world = await startOlder()
  const { ada, bo, cy } = world
  const { nonce = '' } = (await recordsOf(ada).get(circles, circle)) ?? {}
  await ada.call('circles.remove', { circle, who: cy.did })
  await ada.call('chats.remove', { chat, who: cy.did })
  await world.settle()
  const received = new Map([bo, cy].map((member) => [member, new Set<string>()]))
  for (const [member, types] of received)
    nodeOf(member).delivery.extend({
      filter({ type }) {
        types.add(type)
        return false
      },
    })
  const { delivery } = nodeOf(ada)
  const bytes = new Uint8Array(100)
  const header = { chat, id: chat, at: { era: 1, epoch: 1 }, time: 1 }
  const [to, options] = [[bo.did, cy.did], { group: null }]
  await recordsOf(ada).update((batch) => {
    delivery.send(batch, ada.did, postGroup, { circle, epoch: circle, epochNumber: 1, sealed: bytes }, to, options)
    delivery.send(batch, ada.did, dataMessage, { ...header, mls: bytes }, to, options)
    delivery.send(batch, ada.did, firstMessage, { ...header, sealed: bytes }, to, options)
    delivery.send(batch, ada.did, postMessage, { nonce, id: circle, time: 1, text: 'Secret' }, to, options)
  })
  await world.settle()
  const types = [postGroup, dataMessage, firstMessage, postMessage].map(({ type }) => type)
  expect([...received.values()].map((seen) => types.filter((type) => seen.has(type)))).toEqual([types, []])
})
