/** People who open VIVIM only every few weeks, through Postfix and Dovecot. The test deletes mail when a relay would. */
import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { heldAt, startFamily } from '../../kit/mail/family.ts'
import { soon } from '../../kit/mail/nodes.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

const friends = { following: 'accepted', follower: 'accepted' }
const circlesAt = async (node: SocialNode) =>
  (await node.call('circles.list', {})).items.map(({ name, state }) => `${name} ${state}`).sort()
const mailed = (node: SocialNode) =>
  soon(async () => (await node.call('invites.connections', {})).items).toMatchObject([{ mailed: true }])

it('sends the post of a member who visits every 22 days, and nothing new to someone whose removal they missed', async (test) => {
  const { ada, bo, cy, circle, relay, visit, leave, post, settle, passDays, skipDays } = await startFamily(test)
  const earlier = await post(bo)
  await settle()
  for (const node of [bo, cy]) await leave(node)
  await ada.call('circles.remove', { circle, who: cy.did })
  await leave(ada)
  await passDays(22)
  const waiting = await visit(bo, async () => {
    await bo.call('feed.reply', { id: earlier, text: 'Secret' })
    return await post(bo)
  })
  expect(await visit(cy, async () => [await feedIds(cy), await replyTexts(cy, earlier)])).toEqual([[earlier], []])

  // Ada's first answer expires before Bo is back, and the one that she sends on day 17 does not.
  await visit(ada)
  skipDays(17)
  await relay.expire()
  await visit(ada)
  skipDays(5)
  expect(await visit(bo, () => heldAt(bo))).toEqual([])
  expect(await visit(ada, async () => [await feedIds(ada), await replyTexts(ada, earlier)])).toEqual([
    [waiting, earlier],
    ['Secret'],
  ])
  expect(await visit(cy, () => feedIds(cy))).not.toContain(waiting)
})

it('keeps a file available for a reader who visits every 30 days, and stops once they have it', async (test) => {
  const { ada, bo, cy, relay, visit, leave, settle, passDays, skipDays } = await startFamily(test)
  await settle()
  for (const node of [bo, cy]) await leave(node)
  const file = randomBytes(300_000)
  const { blob } = await ada.client().upload('chats.upload', {}, Readable.from([file]))
  const { id: chat } = await ada.call('chats.open', { who: bo.did })
  const { id: message } = await ada.call('chats.send', { chat, files: [{ blob, name: 'notes.bin' }] })
  await leave(ada)
  await passDays(30)
  await visit(bo)
  await visit(ada)
  await passDays(25)
  await visit(ada)
  skipDays(5)
  const read = async () => buffer((await bo.client().download('chats.file', { chat, message, index: 0 })).bytes)
  expect(file.equals(await visit(bo, read))).toBe(true)

  await visit(ada)
  await passDays(7)
  const before = relay.submitted.length
  await visit(ada)
  expect(
    relay.submitted
      .slice(before)
      .map(({ text }) => text.length)
      .filter((size) => size > 200_000),
  ).toEqual([])
})

it('joins a friend who used two circle links in one visit, and returns after 35 days, to both circles', async (test) => {
  const { ada, bo, cy, circle, open, visit, leave, passDays, skipDays } = await startFamily(test)
  const { id: second } = await ada.call('circles.create', { name: 'Bakers' })
  const invites = [await ada.call('invites.create', { circle }), await ada.call('invites.create', { circle: second })]
  for (const node of [bo, cy, ada]) await leave(node)
  const di = await open('di')
  for (const { link } of invites) await di.call('invites.accept', { text: link }).then(() => mailed(di))
  await di.node.finishSending()
  await di.stop()
  await visit(ada)
  await passDays(25)
  await visit(ada)
  skipDays(10)
  await visit(di)
  await visit(ada)
  await visit(di, async () => {
    await soon(() => circlesAt(di)).toEqual(['Bakers active', 'Family active'])
    expect(await di.call('people.get', { person: ada.did })).toMatchObject(friends)
  })
})

it('lets someone ask with an expired invite, and sends them nothing until the inviter accepts', async (test) => {
  const { ada, bo, cy, open, visit, leave, passDays, skipDays } = await startFamily(test)
  const { id: circle } = await ada.call('circles.create', { name: 'Bakers' })
  const { id: share, invite } = await ada.call('shares.invite', { comment: 'Sourdough', circle, days: 1 })
  const revoked = await ada.call('invites.create', {})
  await ada.call('invites.revoke', { id: revoked.id })
  // The relay's own clock dates a request, so Bo makes this invite a used one too.
  await bo.call('invites.accept', { text: invite.link })
  await soon(async () => (await ada.call('invites.list', {})).items.find(({ id }) => id === invite.id)?.state).toBe('used')
  await cy.call('invites.accept', { text: revoked.link, ask: true }).catch(() => {})
  await soon(async () => (await cy.call('invites.connections', {})).items.some(({ state }) => state === 'waiting')).toBe(false)
  for (const node of [bo, cy, ada]) await leave(node)
  skipDays(10)
  const di = await open('di')
  await expect(di.call('invites.accept', { text: invite.link })).rejects.toMatchObject({ code: 'invite-expired' })
  await di.call('invites.accept', { text: invite.link, ask: true }).then(() => mailed(di))
  await di.node.finishSending()
  await di.stop()
  const { items } = await visit(ada, () => ada.call('requests.list', {}))
  expect(items).toMatchObject([{ kind: 'invite-circle-share', text: 'Bakers: Sourdough', from: { name: 'di' } }])
  await visit(di, async () => {
    expect((await di.call('invites.connections', {})).items).toMatchObject([{ error: 'invite-used', asked: true }])
    expect([await feedIds(di), await circlesAt(di)]).toEqual([[], []])
  })
  await visit(ada, () => ada.call('requests.accept', { id: items[0]?.id ?? '' }))
  await visit(di, async () => {
    await soon(async () => [await feedIds(di), await circlesAt(di)]).toEqual([[share], ['Bakers active']])
    expect((await di.call('invites.connections', {})).items).toMatchObject([{ state: 'connected' }])
  })
  await passDays(22)
  await visit(cy, () =>
    expect(cy.call('invites.accept', { text: invite.link, ask: true })).rejects.toMatchObject({ code: 'invite-expired' }),
  )
})
