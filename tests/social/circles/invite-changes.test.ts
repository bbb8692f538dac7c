/** One of the two people changes their mind while an invite is under way. */
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { forTest } from '../../kit/cleanup.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

const open = async (handle: string) => forTest(await socialNode({ handle }))
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 20_000 })
const relation = (node: SocialNode, other: SocialNode) => node.call('people.get', { person: other.did })
const requestsAt = async (node: SocialNode) => (await node.call('requests.list', {})).items
const connectionsAt = async (node: SocialNode) => (await node.call('invites.connections', {})).items

/** Bo has used Ada's invite to a circle's share. */
async function usedInvite() {
  const [ada, bo, cy] = await Promise.all([open('ada'), open('bo'), open('cy')])
  const { id: circle } = await ada.call('circles.create', { name: 'Bakers' })
  const { id: share, invite } = await ada.call('shares.invite', { comment: 'Sourdough', circle })
  const { html } = await ada.call('shares.invite-file', { link: invite.link })
  await bo.call('invites.accept', { text: invite.link })
  const acceptRequest = async () => ada.call('requests.accept', { id: (await requestsAt(ada))[0]?.id ?? '' })
  return { ada, bo, cy, circle, share, text: invite.link, html, acceptRequest }
}

it('sends a circle’s share to someone who asked with its used invite only while they are a member', async () => {
  const { ada, bo, cy, circle, share, text, acceptRequest } = await usedInvite()
  await ada.call('shares.create', { comment: 'Earlier', policy: { circles: [circle] } })
  await cy.call('invites.accept', { text, ask: true })
  await acceptRequest()
  await eventually(() => feedIds(cy)).toEqual([share])
  await eventually(() => feedIds(bo)).toContain(share)
  await ada.call('shares.edit', { share, comment: 'Rye' })
  await bo.call('feed.reply', { id: share, text: 'Welcome' })
  await eventually(() => replyTexts(cy, share)).toEqual(['Welcome'])

  await ada.call('circles.remove', { circle, who: cy.did })
  await settled(ada, bo, cy)
  await ada.call('shares.edit', { share, comment: 'Secret' })
  await bo.call('feed.reply', { id: share, text: 'Secret' })
  await settled(ada, bo, cy)
  expect(await replyTexts(ada, share)).toContain('Secret')
  expect(await replyTexts(cy, share).catch(() => [])).not.toContain('Secret')
  expect(JSON.stringify(await cy.call('feed.list', {}))).not.toContain('Secret')
})

it('delivers a reply that was written after Ask anyway once the author accepts', async () => {
  const { ada, cy, share, html, acceptRequest } = await usedInvite()
  await cy.client().upload('shares.accept-file', { ask: true }, Readable.from([Buffer.from(html)]))
  await cy.call('feed.reply', { id: share, text: 'Thank you' })
  const state = async () => (await cy.call('feed.thread', { id: share })).replies[0]?.delivery?.state
  await cy.node.idle()
  expect(await state()).toBe('waiting')
  await acceptRequest()
  await eventually(() => replyTexts(ada, share)).toEqual(['Thank you'])
  await eventually(state).toBe('delivered')
})

it('delivers a reply that was written before a used invite was answered once the author accepts', async () => {
  const { ada, bo, cy, share, html, acceptRequest } = await usedInvite()
  await settled(ada, bo)
  await ada.stop()
  await cy.client().upload('shares.accept-file', { ask: true }, Readable.from([Buffer.from(html)]))
  await cy.call('feed.reply', { id: share, text: 'Thank you' })
  await ada.start()
  await eventually(() => connectionsAt(cy)).toMatchObject([{ asked: true }])
  await acceptRequest()
  await eventually(() => replyTexts(ada, share)).toEqual(['Thank you'])
  await eventually(async () => (await cy.call('feed.thread', { id: share })).replies[0]?.delivery?.state).toBe('delivered')
})

it('holds the follow of someone who was removed before they read that their request was accepted', async () => {
  const { ada, cy, text, acceptRequest } = await usedInvite()
  await cy.call('invites.accept', { text, ask: true })
  await cy.stop()
  await acceptRequest()
  await ada.call('people.remove-follower', { who: cy.did })
  await cy.start()
  await ada.call('delivery.retry', {})
  await eventually(async () => (await relation(ada, cy)).follower).not.toBe('none')
  expect(await relation(ada, cy)).toMatchObject({ follower: 'pending' })
})

it('holds the follow of an earlier follower who was removed after their request was accepted', async () => {
  const { ada, cy, text, acceptRequest } = await usedInvite()
  await cy.call('people.follow', { who: (await ada.call('delivery.invite', {})).link })
  await settled(ada, cy)
  await cy.call('invites.accept', { text, ask: true })
  await acceptRequest()
  await settled(ada, cy)
  await ada.call('people.remove-follower', { who: cy.did })
  await settled(ada, cy)
  // This stands in for the automatic follow that Cy's node would send if the answer arrived after the removal.
  await cy.call('people.follow', { who: ada.did })
  await settled(ada, cy)
  expect(await relation(ada, cy)).toMatchObject({ follower: 'pending' })
})

it('files no second request from someone who was accepted, until they are removed from the circle', async () => {
  const { ada, cy, circle, share, text, acceptRequest } = await usedInvite()
  await cy.call('invites.accept', { text, ask: true })
  await acceptRequest()
  await eventually(() => feedIds(cy)).toEqual([share])
  expect(await cy.call('invites.accept', { text, ask: true })).toMatchObject({ state: 'connected' })
  expect(await requestsAt(ada)).toEqual([])

  await ada.call('circles.remove', { circle, who: cy.did })
  await cy.call('invites.accept', { text, ask: true })
  expect(await requestsAt(ada)).toMatchObject([{ kind: 'invite-circle-share' }])
})

it('files no request when a used invite is pasted without asking', async () => {
  const { ada, cy, text } = await usedInvite()
  await expect(cy.call('invites.accept', { text })).rejects.toMatchObject({ code: 'invite-used' })
  expect([await requestsAt(ada), await connectionsAt(cy)]).toEqual([[], []])
})

it('does not follow the inviter again when their reply comes after an unfollow', async () => {
  const [ada, bo] = await Promise.all([open('ada'), open('bo')])
  const { link } = await ada.call('invites.create', {})
  await ada.stop()
  await bo.call('invites.accept', { text: link })
  await bo.call('people.unfollow', { who: ada.did })
  await ada.start()
  await eventually(() => connectionsAt(bo)).toMatchObject([{ state: 'connected' }])
  expect(await relation(bo, ada)).toMatchObject({ following: 'none' })
  await eventually(() => relation(ada, bo)).toMatchObject({ follower: 'none' })
})

it('leaves the inviter’s followers and circle when the answer to a dismissed invite comes', async () => {
  const { ada, cy, circle, text, acceptRequest } = await usedInvite()
  await cy.call('invites.accept', { text, ask: true })
  await cy.call('invites.dismiss', { id: ada.did })
  await acceptRequest()
  await eventually(() => relation(ada, cy)).toMatchObject({ follower: 'none' })
  await eventually(async () => (await ada.call('circles.get', { circle })).members).toHaveLength(2)
  expect([(await cy.call('circles.list', {})).items, await connectionsAt(cy)]).toEqual([[], []])
})
