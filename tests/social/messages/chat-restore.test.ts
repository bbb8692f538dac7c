/** Chats after a restore, a crash or a wrong clock, mostly between nodes that are never online together. */

import { expect, it } from 'vitest'
import { chatRecords } from '../../../node-core/social/messages/collections.ts'
import { joinMessage, rosterStatement } from '../../../node-core/social/messages/wire.ts'
import { pack, pageMessage } from '../../../node-core/social/reconcile/messages.ts'
import { codeOf } from '../../kit/error-code.ts'
import { text } from '../../kit/social/messaging.ts'
import { deliveryAt, setUpFriends, textsAt } from '../../kit/social/simulated-chats.ts'
import { suppliedFor } from '../../kit/social/summaries.ts'
import { DAY, HOUR } from '../../network/simulator/chance.ts'
import type { Machine } from '../../network/simulator/machine.ts'

const start = setUpFriends()
const nodeOf = ({ node }: Machine) => node ?? expect.unreachable()

it('returns a group that is newer than the backup through mailboxes, although nobody writes to it', async () => {
  await using world = await start()
  const { ada, bo, di, group, say, visit } = world
  const backup = di.image()
  await ada.call('chats.add', { chat: group, who: di.did })
  await world.wait(1000)
  await say(bo, group, 'Welcome')
  world.separate()
  await di.restore(backup, world.phraseOf(di))
  for (let round = 0; round < 6; round++) await visit(di, ada, bo)
  expect(await textsAt(di, group)).toEqual(['Welcome'])
})

it('returns chats through mailboxes to an account that was recovered from its phrase, once it follows the friend again', async () => {
  await using world = await start()
  const { ada, bo, direct, group, say, visit } = world
  await say(ada, direct, 'Remember me?')
  await say(ada, group, 'And us?')
  world.separate()
  await bo.recover(world.phraseOf(bo))
  await bo.call('profile.set', { handle: 'bo' })
  await bo.call('people.follow', { who: ada.did })
  for (let round = 0; round < 7; round++) await visit(bo, ada)
  expect([await textsAt(bo, direct), await textsAt(bo, group)]).toEqual([['Remember me?'], ['And us?']])
})

it('invites nobody to a group who only claims to have lost it', async () => {
  await using world = await start()
  const { ada, di, group } = world
  await suppliedFor(di, ada, { 'chat-numbers': { chats: [], wantsLost: true } })
  await world.wait(1000)
  await expect(di.call('chats.get', { chat: group })).rejects.toMatchObject({ code: 'not-found' })
})

it('does not refuse a new member’s message while the restored owner waits for the member list', async () => {
  await using world = await start()
  const { ada, bo, cy, di, group, say, visit } = world
  const backup = ada.image()
  await ada.call('chats.add', { chat: group, who: di.did })
  await world.wait(1000)
  ada.side = 1
  await ada.restore(backup, world.phraseOf(ada))
  const id = await say(di, group, 'Hello')
  await visit(ada, di)
  expect(await deliveryAt(di, group, id)).toMatchObject({ state: 'on-its-way', delivered: 2 })
  ada.side = 0
  await world.wait(HOUR)
  await visit(ada, bo, cy, di)
  expect(await textsAt(ada, group)).toEqual(['Hello'])
  expect(await deliveryAt(di, group, id)).toMatchObject({ state: 'delivered', total: 3 })
})

it('accepts a statement that is dated ahead, but prefers a plausible contact card to the one that came with it', async () => {
  await using world = await start()
  const { ada, bo } = world
  const before = await nodeOf(bo).delivery.contact(bo.did, ada.did)
  await ada.stop()
  ada.skew = 400 * DAY
  await ada.start()
  const statement = await nodeOf(ada).delivery.sign(ada.did, text, 'early')
  expect(await nodeOf(bo).delivery.verify(bo.did, text, statement)).toMatchObject({ from: ada.did, body: 'early' })
  expect((await nodeOf(bo).delivery.contact(bo.did, ada.did))?.bytes).toEqual(before?.bytes)
})

it('refuses a group’s member list that a member has signed, at a restored owner and at a member who was away', async () => {
  await using world = await start()
  const { ada, bo, cy, di, group } = world
  const { context, delivery } = nodeOf(cy)
  const chat = (await context.records(cy.did).get(chatRecords, group)) ?? expect.unreachable()
  const forged = { ...chat, revision: chat.revision + 1, members: [...chat.members, { id: di.did, added: chat.revision }] }
  const part = { id: group, revision: forged.revision, signed: await delivery.sign(cy.did, rosterStatement, forged) }
  const page = pack({ id: '', number: 0, parts: [['chats', part]], isLast: true })
  const backup = ada.image()
  await bo.stop()
  await world.wait(25 * DAY)
  world.separate()
  await bo.start()
  await ada.restore(backup, world.phraseOf(ada))
  await world.quiet()
  for (const { did, side, call } of [ada, bo]) {
    cy.side = side
    expect(await codeOf(delivery.repair.sendNow(cy.did, did, pageMessage, page))).toBe('proof-invalid')
    expect(JSON.stringify(await call('chats.get', { chat: group }))).not.toContain(di.did)
  }
})

it('refuses a request to join a group at a member who is not its owner', async () => {
  await using world = await start()
  const { bo, cy, group } = world
  const body = { chat: group, keyPackage: new Uint8Array(100) }
  expect(await codeOf(nodeOf(cy).delivery.repair.sendNow(cy.did, bo.did, joinMessage, body))).toBe('forbidden')
})
