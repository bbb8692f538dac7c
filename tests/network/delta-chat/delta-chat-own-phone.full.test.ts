/** The user's own phone, which is Delta Chat's real core. */
import { expect, it, onTestFinished } from 'vitest'
import { type Dialer, directDialer } from '../../../node-core/adapters/web/connections.ts'
import { chatSites } from '../../kit/browser/chat-sites.ts'
import { deltaChatPhone, pairPhone } from '../../kit/mail/delta-chat.ts'
import { mailNode, soon } from '../../kit/mail/nodes.ts'
import { mailAuthority, mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { loopbackOnly, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { setUpWith } from '../../kit/requires.ts'
import { follow, publish, replyTexts } from '../../kit/social/feed.ts'

const SITE = '93.184.216.34'
let relay: TestRelay
let sites: Awaited<ReturnType<typeof chatSites>>
setUpWith('delta-chat', async (cleanup) => {
  relay = cleanup.use(await mailRelay())
  relay.rules.rate.burst = 100
  sites = cleanup.use(await chatSites())
})

async function setUp() {
  const dial: Dialer = (target, signal) =>
    target.addresses.includes(SITE)
      ? directDialer({ ...target, addresses: ['127.0.0.1'], port: sites.port }, signal)
      : loopbackOnly(target, signal)
  const names = { addressesOf: async (host: string) => [host === 'chatgpt.com' ? SITE : '10.0.0.1'] }
  const outbound = { dial, names, authorities: `${(await mailAuthority()).pem}\n${sites.authority}` }
  const [ada, phone] = await Promise.all([mailNode('ada', [relay], { outbound }), deltaChatPhone('Ada’s phone', relay)])
  onTestFinished(async () => {
    await Promise.all([ada.close(), phone[Symbol.asyncDispose]()])
    expect(ada.errors).toEqual([])
  })
  return { ada, phone, library: async () => (await ada.call('conversations.list', {})).items.length }
}

it('adds a link that was sent while the computer was off, and passes it through the address guard', async () => {
  const { ada, phone, library } = await setUp()
  const { chat } = await pairPhone(ada, phone)
  await ada.stop()
  await phone.send(chat, { text: 'https://claude.ai/share/share01' })
  await phone.send(chat, { text: 'https://chatgpt.com/share/share01' })
  await ada.start()
  expect((await phone.gets('That did not work')).quote?.text).toContain('claude.ai')
  await phone.gets('Added to your library')
  expect(await library()).toBe(1)
  expect(JSON.stringify(sites.state.requests)).not.toContain('claude')
})

it('takes nothing from a phone before its approval or after its revocation', async () => {
  const { ada, phone, library } = await setUp()
  const status = () => ada.call('delta-chat.status', {})
  const chat = await phone.open((await ada.call('delta-chat.pair', {})).link)
  await phone.gets('Approve this phone')
  await phone.send(chat, { text: 'Too early' })
  await soon(status).toMatchObject({
    friends: [],
    phones: [{ approved: false }],
    refused: [{ reason: 'not-accepted', count: 1 }],
  })
  const { id } = (await status()).phones[0] ?? expect.unreachable()
  await ada.call('delta-chat.set-phone', { id, approved: true })
  const [{ address }, { key }] = [await status(), await ada.delivery.card(ada.did)]
  await ada.call('delta-chat.revoke-phone', { id })
  await phone.send(chat, { text: 'Too late' })
  await soon(status).toMatchObject({ address, phones: [], refused: [{ count: 2 }] })
  expect([await library(), (await ada.delivery.card(ada.did)).key]).toEqual([0, key])
})

it('announces replies, messages and posts, and answers private ones only', async () => {
  const { ada, phone } = await setUp()
  const { id: phoneId } = await pairPhone(ada, phone)
  await using bo = await socialNode({ handle: 'bo' })
  await follow(bo, ada)
  await follow(ada, bo)
  const id = await publish(ada, 'Notes', { people: [bo.did] })
  await bo.call('feed.reply', { id, text: 'Secret question' })
  const plain = await phone.gets('New reply')
  expect(plain.text).toBe('New reply')
  await phone.reply(plain, 'From my phone')
  await soon(() => replyTexts(bo, id)).toEqual(['Secret question', 'From my phone'])

  await ada.call('delta-chat.set-phone', { id: phoneId, notices: 'content' })
  const { id: chat } = await bo.call('chats.open', { who: ada.did })
  const message = await bo.call('chats.send', { chat, text: 'long '.repeat(100) })
  const announced = await phone.gets('Message from bo')
  expect(announced.text.split('\n')[1]).toHaveLength(200)
  await phone.reply(announced, 'Hello Bo')
  await soon(async () => (await bo.call('chats.messages', { chat })).items[0]?.text).toBe('Hello Bo')
  await bo.call('chats.delete-message', { chat, message: message.id, everyone: true })
  await phone.loses('Message from bo')

  const open = await publish(ada, 'Open')
  await bo.call('feed.reply', { id: open, text: 'In public' })
  await phone.reply(await phone.gets('In public'), 'Never published')
  await phone.gets('That post is public')
  expect(await replyTexts(ada, open)).toEqual(['In public'])
})

it('gives no text of a post that limits views or forbids saving, and deletes what is revoked', async () => {
  const { ada, phone } = await setUp()
  const { id } = await pairPhone(ada, phone)
  await ada.call('delta-chat.set-phone', { id, notices: 'content' })
  await using bo = await socialNode({ handle: 'bo' })
  await follow(ada, bo)
  const people = [ada.did]
  await publish(bo, 'Secret one', { people, maxViews: 3 })
  await publish(bo, 'Secret two', { people, permissions: { save: false } })
  const revoked = await publish(bo, 'Ordinary', { people })
  const posts = async () => (await phone.texts()).filter((text) => text.startsWith('Post from')).sort()
  await soon(posts).toEqual(['Post from bo', 'Post from bo', 'Post from bo\nOrdinary'])
  await bo.call('shares.revoke', { share: revoked })
  await settled(bo)
  await phone.loses('Ordinary')
})
