/** Friends on Delta Chat, with its real core as each phone, through Postfix and Dovecot. */
import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { expect, it, onTestFinished } from 'vitest'
import { befriendPhone, deltaChatPhone } from '../../kit/mail/delta-chat.ts'
import { mailNode, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { backUp } from '../../kit/nodes/restores.ts'
import type { SocialNode } from '../../kit/nodes/social-node.ts'
import { setUpWith } from '../../kit/requires.ts'
import { replyTexts } from '../../kit/social/feed.ts'

let relay: TestRelay
setUpWith('delta-chat', async (cleanup) => {
  relay = cleanup.use(await mailRelay())
  relay.rules.rate.burst = 100
})

async function setUp() {
  const [ada, phone] = await Promise.all([mailNode('ada', [relay]), deltaChatPhone('Bea', relay)])
  onTestFinished(async () => {
    relay.rules.forward = (mail) => [mail]
    await Promise.all([ada.close(), phone[Symbol.asyncDispose]()])
    expect([ada.errors, relay.refusals]).toEqual([[], []])
  })
  return { ada, phone }
}
const addressOf = async (node: SocialNode) => (await node.call('delta-chat.status', {})).address ?? ''
const stateOf = async (node: SocialNode, share: string) => (await node.call('shares.get', { share })).delivery?.state
const chatLines = async (node: SocialNode) => (await node.call('chats.messages', {})).items.reverse()

it('brings a share to a phone on visit 4, and its reply back on visit 5', async () => {
  const { ada, phone } = await setUp()
  // A phone that stops before the relay's acknowledgement repeats its request, and Ada would refuse that copy after the join.
  const sentIds = new Set()
  relay.rules.forward = (mail) => {
    if (!phone.addresses.includes(mail.from)) return [mail]
    const id = /^Message-ID:.*/im.exec(mail.text)?.[0]
    if (sentIds.has(id)) return []
    sentIds.add(id)
    return [mail]
  }
  const { id, invite } = await ada.call('shares.invite', { comment: 'Sourdough notes', phone: true })
  const { html } = await ada.call('shares.invite-file', { link: invite.link })
  const address = await addressOf(ada)
  await ada.stop()

  const [, link = ''] = /href="(https:\/\/i\.delta\.chat[^"]+)"/.exec(html) ?? []
  expect(link.replaceAll('&amp;', '&')).toBe(invite.phoneLink)
  await phone.open(invite.phoneLink ?? '')
  await soon(() => relay.stored(address)).toBe(1)
  await phone.stop()

  await ada.start()
  await soon(() => relay.stored(address)).toBe(0)
  expect(await ada.call('shares.get', { share: id })).toMatchObject({ noRecipients: 'invited' })
  await ada.stop()
  await relay.drained()

  await phone.start()
  const share = await phone.gets('Sourdough notes')
  const page = await phone.page(share)
  expect(page).toContain('Sourdough notes')
  expect(page).not.toMatch(/<script|npm start/)
  await phone.reply(share, 'Which flour?')
  // The reply can leave before the phone's join. With the first request that makes three mails.
  await soon(() => sentIds.size).toBeGreaterThanOrEqual(3)
  await phone.stop()

  await ada.start()
  await soon(() => replyTexts(ada, id)).toEqual(['Which flour?'])
  const [reply] = (await ada.call('feed.thread', { id })).replies
  expect(reply?.author).toMatchObject({ name: 'Bea', deltaChat: true })
  await soon(() => stateOf(ada, id)).toBe('delivered')
  expect((await ada.call('invites.list', {})).items).toMatchObject([{ state: 'used', usedBy: { name: 'Bea' } }])
  await ada.call('feed.reply', { id: reply?.id ?? '', text: 'Rye' })
  await phone.start()
  expect((await phone.gets('Rye')).quote).toMatchObject({ text: 'Which flour?' })
  expect((await phone.texts()).filter((text) => text.includes('Sourdough'))).toHaveLength(1)
  expect((await ada.call('delta-chat.status', {})).refused).toEqual([])
})

it('sends the share again after the join if the phone dropped the early copy', async () => {
  const { ada, phone } = await setUp()
  const { id, invite } = await ada.call('shares.invite', { comment: 'Lost early', phone: true })
  const address = await addressOf(ada)
  let sent = 0
  relay.rules.forward = (mail) => (mail.from === address && sent++ === 0 ? [] : [mail])
  await phone.open(invite.phoneLink ?? '')
  await phone.reply(await phone.gets('Lost early'), 'Got it')
  await soon(() => replyTexts(ada, id)).toEqual(['Got it'])
})

it('updates and revokes a share on the phone, also after a restore', async () => {
  const { ada, phone } = await setUp()
  const { friend } = await befriendPhone(ada, phone)
  const { id } = await ada.call('shares.create', { comment: 'First wording', policy: { friends: true } })
  const share = await phone.gets('First wording')
  await soon(() => stateOf(ada, id)).toBe('on-its-way')
  await phone.call('markseen_msgs', [share.id])
  await soon(() => stateOf(ada, id)).toBe('delivered')
  await ada.call('feed.reply', { id, text: 'An afterthought' })
  expect((await phone.gets('An afterthought')).quote?.messageId).toBe(share.id)

  await ada.node.idle()
  await using backup = await backUp(ada)
  await backup.restore()
  await ada.call('delivery.set-home', {})
  await ada.call('shares.edit', { share: id, comment: 'Second wording' })
  expect((await phone.gets('Second wording')).id).toBe(share.id)
  expect(await phone.page(share)).not.toContain('First wording')
  await phone.call('send_reaction', share.id, ['👍'])
  await soon(async () => (await ada.call('feed.thread', { id })).post.likes).toBe(1)
  await ada.call('shares.revoke', { share: id })
  await soon(phone.texts).toEqual([])
  expect((await ada.call('shares.get', { share: id })).notTold?.people).toMatchObject([{ id: friend }])
})

it('applies a friend’s edits and deletions to their replies and messages', async () => {
  const { ada, phone } = await setUp()
  const { friend, chat } = await befriendPhone(ada, phone)
  const { id } = await ada.call('shares.create', { comment: 'Notes', policy: { people: [friend] } })
  const reply = await phone.reply(await phone.gets('Notes'), 'Typo')
  // Its In-Reply-To header names the reply, but it quotes nothing.
  const message = await phone.send(chat, { text: '> not a quote\n-- \nnor a footer' })
  await soon(async () => (await chatLines(ada)).map(({ text }) => text)).toEqual(['> not a quote\n-- \nnor a footer'])
  await phone.call('send_edit_request', reply, 'Fixed')
  await phone.call('send_edit_request', message, 'Hello')
  await soon(async () => [await replyTexts(ada, id), (await chatLines(ada))[0]?.text]).toEqual([['Fixed'], 'Hello'])
  await phone.call('delete_messages_for_all', [reply, message])
  await soon(async () => [await replyTexts(ada, id), (await chatLines(ada))[0]?.deleted]).toEqual([[], true])
})

it('carries chat messages, pictures and reactions both ways', async () => {
  const { ada, phone } = await setUp()
  const { friend, chat: there } = await befriendPhone(ada, phone)
  const { id: chat } = await ada.call('chats.open', { who: friend })
  const picture = noisePicture()
  const { blob, size } = await ada.client().upload('chats.upload', {}, Readable.from([picture]))
  const sent = await ada.call('chats.send', { chat, text: '> Look', files: [{ blob, name: 'brød "1".png', mime: 'image/png' }] })
  const got = await phone.gets('> Look')
  expect(got).toMatchObject({ viewType: 'Image', fileName: expect.stringContaining('brød'), quote: null })
  expect(await readFile(got.file ?? '')).toHaveLength(size)

  // A file this large comes as two mails.
  const large = Buffer.alloc(300_000, 'x')
  await phone.send(there, { text: 'Mine', file: await phone.file('loaf.bin', large), quotedMessageId: got.id })
  await soon(async () => (await chatLines(ada))[1]).toMatchObject({
    text: 'Mine',
    reply: { id: sent.id },
    files: [{ name: 'loaf.bin' }],
  })
  const theirs = (await chatLines(ada))[1]?.id ?? ''
  expect(
    (await buffer((await ada.client().download('chats.file', { chat, message: theirs, index: 0 })).bytes)).equals(large),
  ).toBe(true)
  await phone.call('send_reaction', got.id, ['🎉'])
  await soon(async () => (await chatLines(ada))[0]).toMatchObject({
    reactions: [{ emoji: '🎉' }],
    delivery: { state: 'delivered' },
  })
  await ada.call('chats.react', { chat, message: theirs, emoji: '👍' })
  await soon(async () => (await phone.messages())[1]?.reactions?.reactions).toMatchObject([{ emoji: '👍' }])
  await ada.call('chats.edit', { chat, message: sent.id, text: 'See' })
  await phone.gets('See')
  await ada.call('chats.delete-message', { chat, message: sent.id, everyone: true })
  await phone.loses('See')

  await phone.send(there, { file: await phone.file('voice.mp3', Buffer.alloc(500)), viewtype: 'Voice' })
  const group = await phone.call<number>('create_group_chat', 'Family', false)
  await phone.call('add_contact_to_chat', group, got.fromId)
  await phone.send(group, { text: 'Welcome' })
  await phone.send(group, { text: 'Again' })
  await phone.send(there, { text: 'Last' })
  await soon(async () => (await chatLines(ada)).slice(2).map(({ notShown, text }) => notShown ?? text)).toEqual([
    'voice',
    'group',
    'Last',
  ])
  expect((await ada.call('delta-chat.status', {})).refused).toEqual([])
})
