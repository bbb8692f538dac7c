import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, expect, it, vi } from 'vitest'
import { findInvite } from '../../../node-core/contract/social/invite-text.ts'
import { readShortInvite, shortLink } from '../../../node-core/network/delivery/index.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'

afterEach(() => void vi.restoreAllMocks())

const relation = (node: SocialNode, other: SocialNode) => node.call('people.get', { person: other.did })
const mutual = { following: 'accepted', follower: 'accepted' }
const strangers = { following: 'none', follower: 'none' }
function parse(link: string) {
  const found = findInvite(link)
  const invite = found && readShortInvite(found)
  if (!invite) throw new Error(`Not a short invite: ${link}`)
  return invite
}
const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 20_000 })

it('makes inviter and invitee follow each other, and adds the invitee to the invite’s circle, when an invite is used', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  for (const node of [ada, bo]) await node.call('profile.set', { approveFollowers: true })
  const { id: circle } = await ada.call('circles.create', { name: 'Family' })
  const { id, link } = await ada.call('invites.create', { circle })
  expect(link.length).toBeLessThanOrEqual(250)

  const text = `Hi! Try this (${link}). See you`
  expect(await bo.call('invites.accept', { text })).toMatchObject({ state: 'connected', person: { handle: /^ada/ } })
  await eventually(() => bo.call('circles.get', { circle })).toMatchObject({ state: 'active' })
  await settled(ada, bo)
  expect(await relation(ada, bo)).toMatchObject(mutual)
  expect(await relation(bo, ada)).toMatchObject(mutual)
  for (const node of [ada, bo]) expect((await node.call('requests.list', {})).items).toEqual([])
  expect((await ada.call('invites.list', {})).items).toMatchObject([{ id, state: 'used', usedBy: { id: bo.did } }])

  // Pasting it again is harmless, and does not undo a removal.
  await ada.call('people.remove-follower', { who: bo.did })
  await ada.call('circles.remove', { circle, who: bo.did })
  await settled(ada, bo)
  await bo.call('people.follow', { who: link })
  await settled(ada, bo)
  expect(await relation(ada, bo)).toMatchObject({ follower: 'pending' })
  expect((await ada.call('circles.get', { circle })).members).toHaveLength(1)
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

it('refuses used, revoked, expired and damaged invites with a different error code each, and creates no follow', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  await using cy = await socialNode({ handle: 'cy' })
  const create = () => ada.call('invites.create', { days: 1 })
  const [used, revoked, { link, expires }] = [await create(), await create(), await create()]
  await bo.call('people.follow', { who: used.link })
  await ada.call('invites.revoke', { id: revoked.id })
  const parsed = parse(link)
  const refuses = (text: string, code: string) => expect(cy.call('invites.accept', { text })).rejects.toMatchObject({ code })

  await refuses(used.link, 'invite-used')
  await refuses(revoked.link, 'invite-revoked')
  await refuses(link.slice(0, -9), 'invite-incomplete')
  await refuses(link.slice(0, 40) + (link[40] === 'A' ? 'B' : 'A') + link.slice(41), 'invite-damaged')
  await refuses(shortLink({ ...parsed, once: { expires, secret: new Uint8Array(12) } }), 'invite-unknown')
  await refuses('see you tomorrow', 'invite-missing')
  await expect(ada.call('invites.accept', { text: link })).rejects.toMatchObject({ code: 'invite-own' })
  await settled(ada, bo, cy)
  const later = expires + 1
  for (const { context } of [ada, cy]) vi.spyOn(context.clock, 'now').mockReturnValue(later)
  await refuses(link, 'invite-expired')
  // The inviter does not rely on the date in the link.
  await refuses(shortLink({ ...parsed, once: parsed.once && { ...parsed.once, expires: expires + 600_000 } }), 'invite-expired')
  vi.restoreAllMocks()

  expect(await relation(ada, cy)).toMatchObject(strangers)
  expect(await relation(cy, ada)).toMatchObject(strangers)
  expect((await cy.call('invites.connections', {})).items).toEqual([])
  expect((await ada.call('invites.list', {})).items.map(({ state }) => state).sort()).toEqual(['open', 'revoked', 'used'])
})

it('fails to look up an invite link when its server returns the contact card of a different account', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  const { shortLink: link } = await ada.call('delivery.invite', {})
  const card = await bo.delivery.card(bo.did)
  const answer = JSON.stringify({ card: Buffer.from(card.bytes).toString('base64url') })
  await using server = createServer((_, response) => response.setHeader('content-type', 'application/json').end(answer))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const who = shortLink({ ...parse(link), urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`] })
  await using cy = await socialNode({ handle: 'cy' })
  await expect(cy.call('people.lookup', { who })).rejects.toMatchObject({ code: 'peer-unreachable' })
  expect(await cy.call('people.follow', { who: link })).toMatchObject({ id: ada.did })
})

it('connects two people when an invite accepted while the inviter was offline is retried after both nodes restart', async () => {
  await using ada = await socialNode({ handle: 'ada' })
  await using bo = await socialNode({ handle: 'bo' })
  const { link } = await ada.call('invites.create', {})
  await ada.stop()
  expect(await bo.call('invites.accept', { text: link })).toMatchObject({ state: 'waiting' })
  await bo.stop()
  await ada.start()
  await bo.start()
  await eventually(() => relation(bo, ada)).toMatchObject(mutual)
  expect((await bo.call('invites.connections', {})).items).toMatchObject([{ id: ada.did, state: 'connected' }])
})

it('points an invite link at a page that names the inviter, when the node has a public URL', async () => {
  await using ada = await socialNode({ handle: 'ada', settings: { publicUrl: 'https://ada.example.org' } })
  await ada.call('profile.set', { name: 'Ada <b>' })
  const { link } = await ada.call('invites.create', {})
  expect(link).toMatch(/^https:\/\/ada\.example\.org\/invite\/ada#[\w-]+$/)
  const page = await (await fetch(`${ada.url}/invite/ada`)).text()
  expect(page).toMatch(/<bdi>Ada &(lt|#60);b&(gt|#62);<\/bdi> invites you/)
  expect(page).toMatch(/source code from <bdi>Ada.*npm start/)
  expect((await fetch(`${ada.url}/invite/nobody`)).status).toBe(404)
})

it('reports the node as reachable only on the local network when it listens only on a private address', async () => {
  const settings = { allowLoopbackPeers: false, p2pListen: ['/ip4/127.0.0.1/tcp/0'] }
  await using ada = await socialNode({ handle: 'ada', settings })
  expect(await ada.call('network.status', {})).toMatchObject({ reach: 'lan' })
  expect(await ada.call('delivery.invite', {})).toMatchObject({ reachable: false, reach: 'lan' })
})

it('links invites and shared files to the site, and says that the link in a file works one way', async () => {
  await using ada = await socialNode({ handle: 'ada', settings: { siteUrl: 'https://example.org/vivim/' } })
  await using bo = await socialNode({ handle: 'bo' })
  await ada.call('profile.set', { name: 'Ada (vivim://invite/x)' })
  const { link } = await ada.call('invites.create', {})
  expect(link).toMatch(/^https:\/\/example\.org\/vivim\/invite\/#Ada%20%28[\w%]+\/vivim:\/\/invite\/[\w-]+$/)
  expect(parse(link).account).toBe(ada.did)

  const { html } = await ada.call('shares.file', { comment: 'Hello', withInvite: true })
  expect(html).toContain('href="https://example.org/vivim/"')
  const [text = ''] = /https:\/\/example\.org\/vivim\/invite\/#[^"]+/.exec(html) ?? []
  expect(await bo.call('invites.accept', { text })).toMatchObject({ state: 'connected', oneWay: true })
  await ada.call('people.follow', { who: await bo.invite() })
  await settled(ada, bo)
  expect((await bo.call('invites.connections', {})).items).toMatchObject([{ oneWay: false }])

  expect((await bo.call('shares.file', { comment: 'Hello' })).html).toContain('npm start')
})
