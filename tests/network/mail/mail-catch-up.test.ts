/** Each kind of loss is repaired in one round trip through a real relay, between people of whom only one is online at a time. */

import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { heldAt, startFamily } from '../../kit/mail/family.ts'
import { soon } from '../../kit/mail/nodes.ts'
import { backUp, recoverFromPhrase } from '../../kit/nodes/restores.ts'
import { feedIds } from '../../kit/social/feed.ts'

it('catches up after a member’s restore, the owner’s restore, and a recovery from the phrase', async (test) => {
  const { ada, bo, cy, circle, visit, leave, post, settle } = await startFamily(test)
  const revoked = await ada.call('chats.create', { name: 'Trip', members: [bo.did] }).then(() => post(ada))
  await settle()
  await using members = await backUp(bo)
  await using owners = await backUp(ada)
  const later = await ada.call('shares.revoke', { share: revoked }).then(() => post(ada))
  await settle()
  for (const node of [bo, cy, ada]) await leave(node)
  await members.restore().then(() => leave(bo))
  await visit(ada)
  expect(await visit(bo, () => feedIds(bo))).toEqual([later])

  await owners.restore()
  expect(await heldAt(ada)).toHaveLength(2)
  await leave(ada)
  for (const node of [bo, cy]) await visit(node)
  const { link } = await visit(ada, async () => {
    expect([await heldAt(ada), await feedIds(ada)]).toEqual([[], [later]])
    return await ada.call('invites.create', { circle })
  })

  await visit(cy, async () => {
    await recoverFromPhrase(cy)
    await cy.call('profile.set', { handle: 'cy' })
    await cy.call('invites.accept', { text: link })
    await soon(async () => (await cy.call('invites.connections', {})).items).toMatchObject([{ mailed: true }])
  })
  await visit(ada)
  await visit(cy, async () => {
    expect((await cy.call('circles.list', {})).items).toMatchObject([{ id: circle, state: 'active' }])
    expect([await heldAt(cy), await feedIds(cy)]).toEqual([[], [later]])
  })
})

it('catches up after a block, a lost mail, an expired file, and expired mail about a post, a revocation and a removal', async (test) => {
  const { ada, bo, cy, circle, relay, visit, post, passDays, settle, leave } = await startFamily(test)
  await bo.call('people.block', { who: ada.did })
  const refused = await post(ada)
  const stateOfRefused = async () => [await feedIds(bo), (await ada.call('shares.get', { share: refused })).delivery?.state]
  await settle()
  expect(await stateOfRefused()).toEqual([[], 'failed'])
  await bo.call('people.unblock', { who: ada.did })
  await soon(stateOfRefused).toEqual([[refused], 'delivered'])
  await bo.call('people.follow', { who: ada.did })
  await ada.call('shares.revoke', { share: refused })
  await settle()

  for (const node of [bo, cy]) await leave(node)
  const revoked = await post(ada)
  await leave(ada)
  await relay.expire()
  const file = randomBytes(300_000)
  const { chat, id: message } = await visit(ada, async () => {
    await ada.call('delivery.retry', {})
    const { blob } = await ada.client().upload('chats.upload', {}, Readable.from([file]))
    const { id } = await ada.call('chats.open', { who: bo.did })
    return await ada.call('chats.send', { chat: id, files: [{ blob, name: 'notes.bin' }] })
  })
  const state = async () => (await ada.call('chats.messages', { chat })).items[0]?.delivery?.state
  await passDays(10)
  expect(await visit(bo, () => feedIds(bo))).toEqual([revoked])
  expect(await visit(ada, state)).toBe('on-its-way')
  const read = async () => buffer((await bo.client().download('chats.file', { chat, message, index: 0 })).bytes)
  expect(file.equals(await visit(bo, read))).toBe(true)

  const later = await visit(ada, async () => {
    expect(await state()).toBe('delivered')
    await ada.call('shares.revoke', { share: revoked })
    return await post(ada)
  })
  await visit(cy)
  await visit(ada, () => ada.call('circles.remove', { circle, who: cy.did }))
  await passDays(25)
  const waiting = await visit(bo, () => post(bo))
  await visit(cy)
  expect(await visit(bo, () => feedIds(bo))).toEqual([waiting, later])
  await visit(ada)
  const { delivery } = await visit(bo, () => bo.call('shares.get', { share: waiting }))
  expect(delivery).toMatchObject({ total: 1, state: 'on-its-way', outstanding: [{ person: { id: ada.did } }] })
})
