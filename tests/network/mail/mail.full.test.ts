/** The mail route between whole nodes, through two relays made of Postfix and Dovecot. */
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { cipherTextIn } from '../../../node-core/network/mail/format.ts'
import { connectedToMail, exchanged, mailNode, session, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { LOOPBACK } from '../../kit/network/bare-peer.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { leaveOut, setUpWith } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'
import { withMessaging } from '../../kit/social/messaging.ts'

let relays: [TestRelay, TestRelay]
setUpWith('mail', async (cleanup) => {
  relays = [cleanup.use(await mailRelay()), cleanup.use(await mailRelay())]
})

const addressesOf = async (node: SocialNode) => (await node.delivery.card(node.did)).mail?.addresses ?? []
const sentFrom = (addresses: readonly string[]) =>
  relays.flatMap(({ submitted }) => submitted).filter(({ from }) => addresses.includes(from))
const connection = async (node: SocialNode) => (await node.call('invites.connections', {})).items[0]

it('connects two people from one invite in one round trip, and carries a post and its reply, though they never run together', async () => {
  await using ada = await mailNode('adalovelace', relays)
  const { link, reach } = await ada.call('invites.create', {})
  expect([reach, link.length <= 367]).toEqual(['internet', true])
  const card = await ada.delivery.card(ada.did)
  await ada.stop()

  await using bo = await mailNode('bodiddley', [relays[1]])
  await bo.call('invites.accept', { text: link })
  await soon(() => connection(bo)).toMatchObject({ state: 'waiting', mailed: true })
  await bo.stop()

  let id = ''
  await session(ada, relays, async () => {
    expect((await ada.call('invites.list', {})).items).toMatchObject([{ state: 'used', usedBy: { id: bo.did } }])
    id = (await ada.call('shares.create', { comment: 'Sourdough notes', policy: { people: [bo.did] } })).id
  })
  await session(bo, relays, async () => {
    expect(await connection(bo)).toMatchObject({ state: 'connected', person: { id: ada.did } })
    expect(await feedIds(bo)).toEqual([id])
    await bo.call('feed.reply', { id, text: 'Thank you' })
  })
  await session(ada, relays, async () => {
    expect(await replyTexts(ada, id)).toEqual(['Thank you'])
    expect((await ada.call('shares.get', { share: id })).delivery).toMatchObject({ state: 'delivered' })
  })
  expect([...ada.errors, ...bo.errors]).toEqual([])

  const mails = relays.flatMap(({ submitted }) => submitted).map(({ text }) => Buffer.from(text, 'latin1'))
  const seen = Buffer.concat(mails.flatMap((mail) => [mail, cipherTextIn(mail) ?? Buffer.of()]))
  for (const secret of [
    ada.did,
    bo.did,
    'adalovelace',
    'bodiddley',
    'Sourdough',
    'vivim',
    'VIVIM',
    card.key,
    card.mail?.key ?? '',
  ])
    expect(seen.includes(Buffer.from(secret))).toBe(false)
  expect(await Promise.all(relays.map((relay) => relay.refusals))).toEqual([[], []])
})

it('tells a second person by mail that the invite is used, and follows by a link for anyone', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await using ada = await mailNode('ada', relays)
  await using bo = await mailNode('bo', relays)
  await using cy = await mailNode('cy', relays)
  const { link } = await ada.call('invites.create', {})
  await bo.call('invites.accept', { text: link })
  await soon(() => connection(bo)).toMatchObject({ state: 'connected' })
  await ada.stop()
  await cy.call('invites.accept', { text: link })
  await ada.start()
  await soon(() => connection(cy)).toMatchObject({ state: 'failed', error: 'invite-used' })
  expect((await cy.call('people.list', { relation: 'following' })).items).toEqual([])

  await connectedToMail(ada, 2)
  await cy.call('invites.accept', { text: (await ada.call('delivery.invite', {})).shortLink })
  await soon(() => connection(cy)).toMatchObject({ state: 'connected' })
  await soon(async () => (await cy.call('people.list', { relation: 'following' })).items).toMatchObject([{ id: ada.did }])
})

it('sends a burst of 100 messages in at most 10 mails and in order, lets receipts ride along, and sends nothing when idle', async () => {
  await using ada = withMessaging(await mailNode('ada', [relays[0]]))
  await using bo = withMessaging(await mailNode('bo', relays))
  const [adas, bos] = [await addressesOf(ada), await addressesOf(bo)]
  await ada.resolve(await bo.invite())
  const texts = Array.from({ length: 100 }, (_, index) => `message ${index}`)
  await bo.stop()
  await Promise.all(texts.map((text) => ada.send(text, bo.did)))
  await soon(async () => (await ada.status()).pending + (await ada.call('mail.status', {})).waiting).toBe(0)
  expect(sentFrom(adas).length).toBeLessThanOrEqual(10)
  expect(await ada.status()).toMatchObject({ onItsWay: 100 })

  await bo.start()
  await soon(() => bo.received).toEqual(texts)
  await exchanged(bo, relays)
  await soon(ada.status).toMatchObject({ pending: 0, onItsWay: 0, failed: 0 })

  const before = sentFrom(bos).length
  await ada.send('question', bo.did)
  await soon(async () => (await bo.call('mail.status', {})).waiting).toBe(1)
  await bo.send('answer', ada.did)
  await soon(() => ada.received).toEqual(['answer'])
  await soon(ada.status).toMatchObject({ onItsWay: 0 })
  expect(sentFrom(bos).length - before).toBe(1)

  for (const node of [ada, bo]) await exchanged(node, relays)
  const total = sentFrom([...adas, ...bos]).length
  for (const node of [ada, bo]) {
    await node.stop()
    await node.start()
    await exchanged(node, relays)
  }
  expect(sentFrom([...adas, ...bos])).toHaveLength(total)
})

it('opens a share that came by mail without dialling its author', async () => {
  const settings = { p2pListen: [LOOPBACK] }
  await using ada = await mailNode('ada', relays, { settings })
  await using bo = await mailNode('bo', relays, { settings })
  await bo.call('people.follow', { who: await ada.invite() })
  await soon(() => bo.call('people.get', { person: ada.did })).toMatchObject({ following: 'accepted' })
  await bo.stop()
  const picture = noisePicture()
  const { blob } = await ada.client().upload('shares.add-picture', {}, Readable.from([picture]))
  const { id: post } = await ada.call('shares.create', { pictures: [{ blob }], policy: { people: [bo.did] } })
  await soon(async () => (await ada.call('shares.get', { share: post })).delivery?.state).toBe('on-its-way')
  await ada.stop()
  for (const relay of [...relays, ...relays]) await relay.drained()

  const sent: string[] = []
  bo.onStart(({ delivery }) => delivery.extend({ filter: ({ direction, type }) => direction === 'in' || sent.push(type) > 0 }))
  await bo.start()
  await soon(() => feedIds(bo)).toEqual([post])
  expect((await buffer((await bo.client().download('posts.file', { post, index: 0 })).bytes)).equals(picture)).toBe(true)
  expect(sent.filter((type) => type.startsWith('post.'))).toEqual([])
})

it('uploads a file once for all recipients, and names none of them in the mail', async () => {
  await using ada = await mailNode('ada', relays)
  await using bo = await mailNode('bo', [relays[0]])
  await using cy = await mailNode('cy', [relays[1]])
  const { id: circle } = await ada.call('circles.create', { name: 'Family' })
  for (const friend of [bo, cy]) {
    await friend.call('invites.accept', { text: (await ada.call('invites.create', { circle })).link })
    await soon(async () => (await friend.call('circles.list', {})).items).toMatchObject([{ state: 'active' }])
  }
  const friends = [...(await addressesOf(bo)), ...(await addressesOf(cy))]
  for (const node of [bo, cy, ada]) await exchanged(node, relays)
  const adas = await addressesOf(ada)
  const before = new Set(sentFrom(adas))
  const picture = noisePicture()
  const { blob } = await ada.client().upload('shares.add-picture', {}, Readable.from([picture]))
  const { id: post } = await ada.call('shares.create', { pictures: [{ blob }], policy: { circles: [circle] } })
  // `exchanged` ends a reader's wait for pieces that are still on their way, and the reader would then ask for a second copy.
  await soon(async () => (await ada.call('shares.get', { share: post })).delivery).toMatchObject({ state: 'delivered' })
  for (const node of [bo, cy, ada]) await exchanged(node, relays)
  for (const friend of [bo, cy])
    expect((await buffer((await friend.client().download('posts.file', { post, index: 0 })).bytes)).equals(picture)).toBe(true)

  const large = sentFrom(adas).filter((mail) => !before.has(mail) && mail.text.length > 100_000)
  expect(large.reduce((sum, { text }) => sum + text.length, 0)).toBeLessThan(2 * picture.length)
  expect(large.length).toBeGreaterThan(0)
  for (const { to, text } of large) {
    expect(to.toSorted()).toEqual(friends.toSorted())
    expect(friends.filter((address) => text.includes(address))).toEqual([])
  }
})
