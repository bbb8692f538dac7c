/** What a friend on Delta Chat gets, and what others learn of them. Each phone is Delta Chat's real core. */
import { expect, it, onTestFinished } from 'vitest'
import { loggedResponses } from '../../../node-core/social/feed/responses.ts'
import { befriendPhone, deltaChatPhone } from '../../kit/mail/delta-chat.ts'
import { mailNode, soon } from '../../kit/mail/nodes.ts'
import { mailAuthority, mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { backUp, pairedWith } from '../../kit/nodes/restores.ts'
import { loopbackOnly, type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { setUpWith } from '../../kit/requires.ts'
import { circleOf, replyTexts } from '../../kit/social/feed.ts'

let relay: TestRelay
setUpWith('delta-chat', async (cleanup) => {
  relay = cleanup.use(await mailRelay())
  relay.rules.rate.burst = 100
})

async function setUp() {
  const [ada, phone] = await Promise.all([
    mailNode('ada', [relay], { outbound: { dial: loopbackOnly } }),
    deltaChatPhone('Bea', relay),
  ])
  onTestFinished(async () => {
    await Promise.all([ada.close(), phone[Symbol.asyncDispose]()])
    expect(ada.errors).toEqual([])
  })
  return { ada, phone, ...(await befriendPhone(ada, phone)) }
}
const share = async (node: SocialNode, comment: string, policy: object) =>
  (await node.call('shares.create', { comment, policy })).id
const firstLines = (texts: string[]) => texts.map((text) => text.split('\n')[0])
const refused = async (node: SocialNode) => (await node.call('delta-chat.status', {})).refused.map(({ reason }) => reason)

it('keeps a circle’s members and a phone from learning of each other', async () => {
  const { ada, phone, friend } = await setUp()
  await using bo = await socialNode({ handle: 'bo' })
  const circle = await circleOf(ada, 'Family', [bo])
  await share(ada, 'Before her time', { circles: [circle] })
  await ada.call('circles.invite', { circle, who: friend })
  const id = await share(ada, 'For the family', { circles: [circle] })
  await share(bo, 'From Bo', { circles: [circle] })
  await settled(ada, bo)
  const bos = await bo.call('feed.reply', { id, text: 'Bo’s reply' })
  await settled(bo, ada)
  await ada.call('feed.reply', { id: bos.id, text: 'To Bo' })

  const got = await phone.gets('For the family')
  await phone.call('send_reaction', got.id, ['👍'])
  await phone.reply(got, 'Bea’s reply')
  await soon(() => replyTexts(ada, id)).toContain('Bea’s reply')
  const beas = (await ada.call('feed.thread', { id })).replies.find(({ author }) => author.id === friend)
  const answer = await ada.call('feed.reply', { id: beas?.id ?? '', text: 'To Bea' })
  await ada.call('feed.reply', { id: answer.id, text: 'More to Bea' })
  await ada.call('feed.reply', { id, text: 'To all' })
  for (const text of ['To Bea', 'More to Bea', 'To all']) await phone.gets(text)
  const likes = (node: SocialNode) => node.call('feed.thread', { id }).then(({ post }) => post.likes)
  await soon(() => likes(ada)).toBe(1)
  await settled(ada, bo)
  expect(firstLines(await phone.texts()).sort()).toEqual(['Bea’s reply', 'For the family', 'More to Bea', 'To Bea', 'To all'])
  expect(await replyTexts(bo, id)).toEqual(['Bo’s reply', 'To Bo', 'To all'])
  expect(await likes(bo)).toBe(0)
  const members = (node: SocialNode) => node.call('circles.get', { circle }).then((found) => found.members.length)
  expect([await members(ada), await members(bo)]).toEqual([3, 2])
  // Release 0.3.0 skips these records, so another computer of the account cannot relay them.
  const stored = await ada.context.records(ada.did).all(loggedResponses, `${id} reply`)
  expect(stored.flatMap(({ value }) => (value.unverified === null ? value.body?.text : [])).sort()).toEqual([
    'Bea’s reply',
    'More to Bea',
    'To Bea',
  ])

  for (const one of [beas?.id ?? '', answer.id]) {
    await expect(ada.call('feed.pin-reply', { id: one })).rejects.toMatchObject({ code: 'forbidden' })
    await expect(ada.call('feed.edit-reply', { id: one, text: 'Changed' })).rejects.toMatchObject({ code: 'forbidden' })
  }
  const offered = (await ada.call('feed.thread', { id })).replies.filter(({ editable, pinnable }) => editable || pinnable)
  expect(offered.map(({ text }) => text)).toEqual(['Bo’s reply', 'To Bo', 'To all'])

  await ada.call('circles.remove', { circle, who: friend })
  await phone.loses('For the family')
})

it('deletes a post on a phone when the circle’s owner removes it', async () => {
  const { ada, phone, friend } = await setUp()
  await using bo = await socialNode({ handle: 'bo' })
  const circle = await circleOf(bo, 'Family', [ada])
  await bo.call('circles.set-role', { circle, who: ada.did, role: 'admin' })
  await settled(bo, ada)
  await ada.call('circles.invite', { circle, who: friend })
  const id = await share(ada, 'Buy pills', { circles: [circle] })
  await phone.gets('Buy pills')
  await settled(ada, bo)
  await bo.call('circle-moderation.remove', { circle, id })
  await phone.loses('Buy pills')
})

it('keeps posts, edits and replies from a circle’s phones while the circle is on hold after a restore', async () => {
  const { ada, phone, friend } = await setUp()
  await using staying = await deltaChatPhone('Cy', relay)
  await using bo = await socialNode({ handle: 'bo' })
  const circle = await circleOf(ada, 'Family', [bo])
  for (const who of [friend, (await befriendPhone(ada, staying)).friend]) await ada.call('circles.invite', { circle, who })
  const id = await share(ada, 'Earlier', { circles: [circle] })
  await phone.gets('Earlier')
  await staying.gets('Earlier')
  await settled(ada, bo)
  await using backup = await backUp(ada)
  await ada.call('circles.remove', { circle, who: friend })
  await phone.loses('Earlier')
  await bo.stop()
  await backup.restore()

  const held = await share(ada, 'Secret post', { circles: [circle] })
  await ada.call('feed.reply', { id: held, text: 'Secret addition' })
  await ada.call('feed.reply', { id, text: 'Secret reply' })
  await ada.call('shares.edit', { share: id, comment: 'Secret edit' })
  await ada.call('delivery.retry', {})
  await share(ada, 'By name', { people: [friend] })
  await phone.gets('By name')
  expect([firstLines(await phone.texts()), firstLines(await staying.texts())]).toEqual([['By name'], ['Earlier']])

  await ada.call('circles.remove', { circle, who: friend })
  await bo.start()
  await ada.call('reconcile.resume', {})
  for (const text of ['Secret post', 'Secret addition', 'Secret reply', 'Secret edit']) await staying.gets(text)
  await share(ada, 'Last', { people: [friend] })
  await phone.gets('Last')
  expect(firstLines(await phone.texts()).sort()).toEqual(['By name', 'Last'])
})

it('keeps nothing waiting after a restore if a circle has only phones', async () => {
  const { ada, phone, friend } = await setUp()
  const circle = await circleOf(ada, 'Family', [])
  await ada.call('circles.invite', { circle, who: friend })
  await using backup = await backUp(ada)
  await backup.restore()
  await share(ada, 'After the restore', { circles: [circle] })
  await phone.gets('After the restore')
})

it('leaves another member’s words out of a quote for a phone', async () => {
  const { ada, phone, friend } = await setUp()
  await using bo = await socialNode({ handle: 'bo' })
  const circle = await circleOf(ada, 'Family', [bo])
  await ada.call('circles.invite', { circle, who: friend })
  const policy = { circles: [circle], permissions: { quote: true } }
  const [bos, own] = [await share(bo, 'Words by Bo', policy), await share(ada, 'Words by Ada', policy)]
  await settled(bo, ada)
  const { id } = await ada.call('shares.create', { comment: 'Quoting a member', quote: bos, policy })
  await ada.call('shares.create', { comment: 'Quoting myself', quote: own, policy })
  const got = await phone.gets('Quoting a member')
  expect(got.text + (await phone.page(got))).not.toContain('Words by Bo')
  expect(await phone.page(await phone.gets('Quoting myself'))).toContain('Words by Ada')
  await settled(ada, bo)
  expect((await bo.call('feed.thread', { id })).post.content.quote?.text).toBe('Words by Bo')
})

it('sends a phone no public share and none with a view limit, and deletes one that expires', async () => {
  const { ada, phone, friend } = await setUp()
  await share(ada, 'Public', { public: true })
  await share(ada, 'Limited', { people: [friend], maxViews: 5 })
  const id = await share(ada, 'Write to ada@example.org', { people: [friend] })
  const got = await phone.gets('Write to')
  expect(await phone.texts()).toHaveLength(1)
  expect(got.text + (await phone.page(got))).not.toContain('ada@example.org')
  await ada.call('shares.edit', { share: id, policy: { expires: Date.now() + 3000 } })
  await phone.loses('Write to')
})

it('renames, blocks, unblocks and removes a friend', async () => {
  const { ada, phone, friend, chat } = await setUp()
  const friends = async () => (await ada.call('people.list', { relation: 'following' })).items.map(({ name }) => name)
  await ada.call('delta-chat.rename', { id: friend, name: 'Grandma' })
  await ada.call('people.block', { who: 'Grandma' })
  await phone.send(chat, { text: 'Blocked' })
  await soon(() => refused(ada)).toEqual(['not-accepted'])
  await ada.call('people.unblock', { who: friend })
  await soon(friends).toEqual(['Grandma'])
  const id = await share(ada, 'Last share', { friends: true })
  await phone.gets('Last share')

  await ada.call('delta-chat.remove', { id: friend })
  await phone.send(chat, { text: 'Removed' })
  await soon(async () => (await ada.call('delta-chat.status', {})).refused[0]?.count).toBe(2)
  expect([await friends(), (await ada.call('chats.messages', {})).items]).toEqual([[], []])
  await ada.call('shares.revoke', { share: id })
  await phone.loses('Last share')
})

it('continues from a second computer, and needs a new invite once that is revoked', async () => {
  const { ada, phone, friend } = await setUp()
  const id = await share(ada, 'From the desktop', { friends: true })
  const got = await phone.gets('From the desktop')
  await using laptop = await socialNode({
    prepare: pairedWith(ada, { name: 'laptop', kind: 'desktop' }),
    settings: { mail: true, mailRelays: [relay.name] },
    outbound: { authorities: (await mailAuthority()).pem },
  })
  const isConnected = (node: SocialNode) => async () => (await node.call('delta-chat.status', {})).connected
  await soon(async () => (await laptop.call('shares.get', { share: id })).delivery?.state).toBe('on-its-way')
  await laptop.call('delivery.set-home', {})
  await soon(isConnected(laptop)).toBe(true)
  await soon(isConnected(ada)).toBe(false)
  await phone.reply(got, 'Hello laptop')
  await soon(() => replyTexts(laptop, id)).toEqual(['Hello laptop'])
  await laptop.call('shares.revoke', { share: id })
  await phone.loses('From the desktop')

  const inOldChat = await share(laptop, 'With the old key', { friends: true })
  await phone.gets('With the old key')
  await soon(async () => (await ada.call('shares.get', { share: inOldChat })).delivery?.state).toBe('on-its-way')

  const before = await ada.call('delta-chat.status', {})
  const { device } = laptop.context.accountOf(ada.did)
  await laptop.node.idle()
  await laptop.stop()
  await ada.call('devices.revoke', { device })
  await ada.call('delivery.set-home', {})
  await soon(() => ada.call('delta-chat.status', {})).toMatchObject({
    connected: false,
    friends: [{ person: { name: 'Bea' }, needsInvite: true }],
  })
  expect((await befriendPhone(ada, phone)).friend).toBe(friend)
  expect((await ada.call('delta-chat.status', {})).address).not.toBe(before.address)
  await share(ada, 'With the new key', { friends: true })
  await phone.gets('With the new key')

  // Nothing can be deleted in the chat with the old key, so the warning stays.
  await ada.call('shares.revoke', { share: inOldChat })
  const last = await share(ada, 'After the revocation', { friends: true })
  await phone.reply(await phone.gets('After the revocation'), 'Read')
  await soon(() => replyTexts(ada, last)).toEqual(['Read'])
  expect((await ada.call('shares.get', { share: inOldChat })).notTold?.total).toBe(1)
})
