/** Each kind of loss is repaired in one round trip through a real relay, between people of whom only one is online at a time. */
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it, type TestContext } from 'vitest'
import { systemClock } from '../../node-core/adapters/clock.ts'
import { forTest } from '../kit/cleanup.ts'
import { exchanged, mailNode, session, soon } from '../kit/mail/nodes.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import { inlineWriter } from '../kit/nodes/inline-writer.ts'
import { backUp, recoverFromPhrase } from '../kit/nodes/restores.ts'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'
import { feedIds } from '../kit/social/feed.ts'
import { DAY } from './simulator/chance.ts'

const heldAt = async (node: SocialNode) => (await node.call('reconcile.status', {})).held

/** Ada owns a circle with her friends Bo and Cy. All three are running. */
async function start(test: TestContext) {
  await requires(test, 'mail')
  const relay = forTest(await mailRelay())
  let ahead = 0
  const clock = { ...systemClock, now: () => Date.now() + ahead }
  const open = async (handle: string) => forTest(await mailNode(handle, [relay], { clock, startWriter: inlineWriter(clock) }))
  const [ada, bo, cy] = await Promise.all([open('ada'), open('bo'), open('cy')])
  const { id: circle } = await ada.call('circles.create', { name: 'Family' })
  for (const friend of [bo, cy]) {
    await friend.call('invites.accept', { text: (await ada.call('invites.create', { circle })).link })
    await soon(async () => (await friend.call('circles.list', {})).items).toMatchObject([{ state: 'active' }])
  }
  const leave = (node: SocialNode) => exchanged(node, [relay]).then(() => node.stop())
  return {
    ada,
    bo,
    cy,
    circle,
    relay,
    leave,
    async settle(): Promise<void> {
      for (const node of [ada, bo, cy, ada]) await exchanged(node, [relay])
    },
    post: async (node: SocialNode) => (await node.call('shares.create', { comment: 'Hello', policy: { circles: [circle] } })).id,
    async visit<T>(node: SocialNode, work?: () => Promise<T>): Promise<T> {
      const results: T[] = []
      await session(node, [relay], work && (async () => results.push(await work())))
      expect(node.errors).toEqual([])
      return results[0] as T
    },
    async passDays(days: 10 | 25): Promise<void> {
      ahead += days * DAY
      await relay.expire(days > 20 ? 0 : 200_000)
    },
  }
}

it('catches up after a member’s restore, the owner’s restore, and a recovery from the phrase', async (test) => {
  const { ada, bo, cy, circle, visit, leave, post, settle } = await start(test)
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
  const { ada, bo, cy, circle, relay, visit, post, passDays, settle, leave } = await start(test)
  await bo.call('people.block', { who: ada.did })
  const refused = await post(ada)
  const stateOfRefused = async () => [await feedIds(bo), (await ada.call('shares.get', { share: refused })).delivery?.state]
  await settle()
  expect(await stateOfRefused()).toEqual([[], 'on-its-way'])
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
