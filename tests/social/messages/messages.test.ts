/** Direct and group messages between three nodes. The tests of each block build on each other. */

import { randomBytes } from 'node:crypto'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { messageRecords } from '../../../node-core/social/messages/collections.ts'
import { phoneChatMessage } from '../../../node-core/social/messages/index.ts'
import * as mls from '../../../node-core/social/messages/mls.ts'
import { createSessions } from '../../../node-core/social/messages/sessions.ts'
import { dataMessage, joinMessage, pieceRequest, updateMessage } from '../../../node-core/social/messages/wire.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { befriend, type ChatNode, soon, withChats } from '../../kit/social/chats.ts'

let ada: ChatNode
let bo: ChatNode
let cy: ChatNode
beforeAll(async () => {
  ;[ada, bo, cy] = await Promise.all([
    socialNode({ handle: 'ada' }).then(withChats),
    socialNode({ handle: 'bo' }).then(withChats),
    socialNode({ handle: 'cy' }).then(withChats),
  ])
})
afterEach(() => expect([ada, bo, cy].flatMap(({ errors }) => errors)).toEqual([]))
afterAll(() => Promise.all([ada, bo, cy].map((node) => node.close())))

const sessionOf = (node: ChatNode, chat: string) => createSessions(node.context).get(node.did, chat)
const required = <T>(value: T | undefined): T => value ?? expect.unreachable('a value is missing')
const noAuthority = (node: ChatNode): mls.Authority => ({
  account: node.did,
  vouch: async (key) => key,
  signerOf: async () => undefined,
})
async function wake(node: ChatNode, ...senders: ChatNode[]): Promise<void> {
  await node.start()
  for (const sender of senders) {
    await sender.call('delivery.retry', {})
    await settled(sender)
  }
}

describe('a direct chat', () => {
  let chat: string

  it('shows only a stranger’s first 20 messages as a message request, and the rest once the user accepts it', async () => {
    chat = (await ada.call('chats.open', { who: bo.address })).id
    const texts = Array.from({ length: 22 }, (_, n) => `hello ${n}`)
    for (const text of texts) await ada.say(chat, text)
    await bo.sees(chat, ...texts.slice(0, 20))
    await settled(ada, bo)
    expect(await bo.context.records(bo.did).count(messageRecords)).toBe(0)
    expect(await bo.call('chats.unread', {})).toEqual({ messages: 0, requests: 1 })
    expect((await bo.call('chats.list', {})).items).toEqual([])
    expect((await bo.call('chats.list', { requests: true })).items).toMatchObject([{ id: chat, state: 'request', unread: 20 }])
    await bo.call('chats.accept', { chat })
    await bo.sees(chat, ...texts)
    expect(await bo.call('chats.unread', {})).toEqual({ messages: 2, requests: 0 })
  })

  it('shows an unread count of 2, but only one notification, when two messages arrive', async () => {
    await bo.say(chat, 'one')
    await bo.say(chat, 'two')
    await ada.seesLast(chat, 'two')
    const notices = async () => (await ada.call('notifications.list', {})).items.filter(({ kind }) => kind === 'message')
    expect(await notices()).toMatchObject([{ subject: chat, text: 'one' }])
    expect(await ada.call('chats.get', { chat })).toMatchObject({ name: 'bo', unread: 2, last: { text: 'two' } })
    await ada.call('chats.read', { chat })
    expect([await notices(), await ada.call('chats.unread', {})]).toEqual([[], { messages: 0, requests: 0 }])
    await bo.call('chats.typing', { chat })
    await expect.poll(async () => (await ada.call('chats.get', { chat })).typing, soon).toEqual([bo.did])
    await bo.say(chat, 'three')
    await expect.poll(async () => (await ada.call('chats.get', { chat })).typing, soon).toEqual([])
  })

  it('delivers a message once when it is sent twice with the same idempotency key', async () => {
    const send = () => ada.call('chats.send', { chat, text: 'once', key: 'retry' })
    expect((await send()).id).toBe((await send()).id)
    await expect(ada.say(chat, ' ')).rejects.toMatchObject({ code: 'bad-request' })
    const { blob } = await cy.client().upload('chats.upload', {}, Readable.from([Buffer.from('elsewhere')]))
    await expect(ada.call('chats.send', { chat, files: [{ blob, name: 'x' }] })).rejects.toMatchObject({ code: 'blob-not-found' })
    await settled(ada)
    expect((await bo.texts(chat)).filter((text) => text === 'once')).toHaveLength(1)
  })

  it('downloads an attachment in the background, so that the recipient can open the file while the sender is offline', async () => {
    const bytes = randomBytes(1_200_000)
    const { blob } = await ada.client().upload('chats.upload', {}, Readable.from([bytes]))
    const { id: message } = await ada.call('chats.send', { chat, files: [{ blob, name: 'page.html', mime: 'text/html' }] })
    await expect
      .poll(async () => (await bo.messages(chat)).at(-1)?.files, soon)
      .toMatchObject([{ name: 'page.html', stored: true }])
    await cy.delivery.resolve(cy.did, ada.address)
    const asked = cy.delivery.request(cy.did, ada.did, pieceRequest, { chat, message, index: 0, piece: 0 })
    await expect(asked).rejects.toMatchObject({ code: 'not-found' })
    await ada.stop()
    const { bytes: stream } = await bo.client().download('chats.file', { chat, message, index: 0 })
    expect((await buffer(stream)).equals(bytes)).toBe(true)
    await bo.say(chat, 'while you were away')
    const waiting = async () => (await bo.messages(chat)).at(-1)?.waiting
    expect(await waiting()).toBe(1)
    await wake(ada, bo)
    await expect.poll(waiting, soon).toBe(0)
    await ada.seesLast(chat, 'while you were away')
  })

  it('has forward secrecy: the current keys cannot decrypt previously captured messages', async () => {
    const earlier = required((await sessionOf(bo, chat))?.group)
    await ada.say(chat, 'secret')
    await bo.seesLast(chat, 'secret')
    await settled(ada, bo)
    const last = required(bo.captured.data.at(-1))
    const { plain } = await mls.decrypt(noAuthority(bo), earlier, ada.did, last.mls)
    expect(Buffer.from(plain).toString()).toContain('secret')
    for (const node of [ada, bo]) {
      const session = required(await sessionOf(node, chat))
      expect(session.asked).toBeUndefined()
      for (const { from, mls: bytes } of [...ada.captured.data, ...bo.captured.data])
        await expect(mls.decrypt(noAuthority(node), required(session.group), from, bytes)).rejects.toMatchObject({
          code: 'message-invalid',
        })
    }
  })

  it('replaces encryption keys that are over a week old, so that a stolen copy of the old keys cannot read new messages', async () => {
    for (const [node, other] of [
      [ada, bo],
      [bo, ada],
    ] as const) {
      const session = required(await sessionOf(node, chat))
      const stolen = required(session.group)
      await node.context
        .records(node.did)
        .update((batch) =>
          createSessions(node.context).put(batch, node.did, chat, { ...session, group: { ...stolen, keyed: 0 } }),
        )
      await node.say(chat, `old keys ${node.did}`)
      await other.seesLast(chat, `old keys ${node.did}`)
      await settled(ada, bo)
      await other.say(chat, `new keys ${node.did}`)
      await node.seesLast(chat, `new keys ${node.did}`)
      await settled(ada, bo)
      const last = required(node.captured.data.at(-1))
      expect(last.at.epoch).toBe(stolen.epoch + 1)
      await expect(mls.decrypt(noAuthority(node), stolen, other.did, last.mls)).rejects.toMatchObject({ code: 'message-invalid' })
    }
  })

  it('redacts an email address in a library item that is sent in a message', async () => {
    const { id } = await ada.call('library.capture', { text: 'Write to ada@mail.example.org' })
    await ada.call('chats.send', { chat, text: 'from my library', share: { items: [id] } })
    await bo.seesLast(chat, 'from my library')
    const shared = JSON.stringify((await bo.messages(chat)).at(-1)?.shared)
    expect(shared).toContain('Write to [redacted email]')
    expect(shared).not.toContain('ada@mail')
  })

  it('sends no library item that differs from its preview', async () => {
    const { id } = await ada.call('library.capture', { text: 'Never previewed' })
    const { digest } = await ada.call('shares.preview', { comment: 'Previewed' })
    await expect(ada.call('chats.send', { chat, share: { items: [id] }, digest })).rejects.toMatchObject({ code: 'conflict' })
  })

  it('refuses a message that a VIVIM account sends as if from a phone, which would skip the message request', async () => {
    await cy.delivery.resolve(cy.did, bo.address)
    expect(await cy.refusal(phoneChatMessage, { key: 'one', text: 'Unasked', files: [] }, bo.did)).toBe('forbidden')
  })

  it('shows both people the same safety number (key fingerprint), which differs for another pair of people', async () => {
    const { number } = await ada.call('safety-numbers.get', { person: bo.did })
    expect(number).toMatch(/^\d{5}( \d{5}){11}$/)
    expect(await bo.call('safety-numbers.verify', { person: ada.did, verified: true })).toEqual({ number, verified: true })
    expect((await cy.call('safety-numbers.get', { person: bo.did })).number).not.toBe(number)
  })

  it('deletes the encryption state of a declined message request, and shows no request from a blocked person', async () => {
    const { id } = await cy.call('chats.open', { who: bo.address })
    const { blob } = await cy.client().upload('chats.upload', {}, Readable.from([Buffer.from('an offer')]))
    const { id: message } = await cy.call('chats.send', { chat: id, text: 'buy this', files: [{ blob, name: 'offer.txt' }] })
    await bo.sees(id, 'buy this')
    await expect(bo.client().download('chats.file', { chat: id, message, index: 0 })).rejects.toMatchObject({ code: 'forbidden' })
    await settled(bo, cy)
    await bo.call('chats.delete', { chat: id })
    expect(await sessionOf(bo, id)).toBeUndefined()
    await bo.call('people.block', { who: cy.did })
    const withBlocked = { name: 'Unwanted', members: [cy.did] }
    await expect(bo.call('chats.create', withBlocked)).rejects.toMatchObject({ code: 'forbidden' })
    await cy.say(id, 'really')
    await settled(bo, cy)
    expect(await bo.call('chats.unread', {})).toMatchObject({ requests: 0 })
    await bo.call('people.unblock', { who: cy.did })
    await cy.say(id, 'sorry')
    await bo.seesLast(id, 'sorry')
  })

  it('disappears from the chat list when the user deletes the chat, and still receives the other person’s next message', async () => {
    await bo.call('chats.delete', { chat })
    expect((await bo.call('chats.list', {})).items).toEqual([])
    await expect.poll(() => Date.now(), soon).toBeGreaterThan(Date.now() + 1)
    await ada.say(chat, 'again')
    await bo.sees(chat, 'again')
  })
})

describe('a group chat', () => {
  let chat: string

  it('delivers all messages to a member who has been offline since the group was created', async () => {
    await befriend(ada, bo, cy)
    await settled(ada, bo, cy)
    await cy.stop()
    chat = (await ada.call('chats.create', { name: 'Trip', members: [bo.did, cy.did] })).id
    expect(await ada.say(chat, 'a1')).toMatchObject({ waiting: 2 })
    await bo.sees(chat, 'a1')
    await bo.say(chat, 'b1')
    await ada.sees(chat, 'a1', 'b1')
    await wake(cy, ada, bo)
    await cy.sees(chat, 'a1', 'b1')
    expect((await cy.call('chats.messages', { chat })).items.map(({ event, text }) => event ?? text)).toEqual([
      'b1',
      'a1',
      'created',
    ])
    await cy.say(chat, 'c1')
    for (const node of [ada, bo]) await node.sees(chat, 'a1', 'b1', 'c1')
    await expect(bo.call('chats.remove', { chat, who: cy.did })).rejects.toMatchObject({ code: 'forbidden' })
  })

  it('shows all messages in order when a message arrives before the membership change (MLS commit) that it depends on', async () => {
    await settled(ada, bo, cy)
    await cy.stop()
    await ada.call('chats.remove', { chat, who: bo.did })
    await expect.poll(async () => (await bo.call('chats.get', { chat })).state, soon).toBe('removed')
    await ada.say(chat, 'without bo')
    await ada.call('chats.add', { chat, who: bo.did })
    await expect.poll(async () => (await sessionOf(bo, chat))?.group, soon).toBeDefined()
    await bo.say(chat, 'b2')
    await ada.seesLast(chat, 'b2')
    // Ada shows the message just before she confirms it.
    await expect.poll(async () => (await bo.call('delivery.status', {})).items.map(({ to }) => to), soon).not.toContain(ada.did)
    await ada.stop()
    await wake(cy, bo)
    expect(await cy.texts(chat)).toEqual(['a1', 'b1', 'c1'])
    await ada.start()
    await cy.sees(chat, 'a1', 'b1', 'c1', 'without bo', 'b2')
    await bo.sees(chat, 'a1', 'b1', 'c1', 'b2')
  })

  it('still delivers messages after replayed, out-of-order and invalid group updates (MLS commits) were refused', async () => {
    await settled(ada, bo, cy)
    const update = required(cy.captured.updates.findLast(({ commit }) => commit))
    const at = (epochs: number) => ({ ...update.at, epoch: update.at.epoch + epochs })
    expect(await ada.refusal(updateMessage, update, cy.did)).toBe('commit-replayed')
    expect(await bo.refusal(updateMessage, { ...update, at: at(1) }, cy.did)).toBe('forbidden')
    expect(await ada.refusal(updateMessage, { ...update, at: at(1) }, cy.did)).toBe('message-invalid')
    await settled(ada, bo, cy)
    expect(await ada.refusal(updateMessage, { ...update, at: at(9) }, cy.did)).toBe('commit-out-of-order')
    await cy.say(chat, 'c2')
    for (const node of [ada, bo]) await node.seesLast(chat, 'c2')
    await ada.say(chat, 'a2')
    for (const node of [bo, cy]) await node.seesLast(chat, 'a2')
  })

  it('refuses an MLS key that the account did not sign, and a message with a forged sender', async () => {
    await settled(ada, bo, cy)
    const forged = await mls.newKeyPackage(noAuthority(bo))
    expect(await bo.refusal(joinMessage, { chat, keyPackage: forged.keyPackage }, ada.did)).toBe('message-invalid')
    const { era, ...group } = required((await sessionOf(cy, chat))?.group)
    const content = Buffer.from(JSON.stringify({ key: 'k', time: Date.now(), text: 'by cy', files: [] }))
    const { mls: bytes } = await mls.encrypt(noAuthority(cy), group, content)
    const data = { chat, at: { era, epoch: group.epoch }, id: chat, time: Date.now(), mls: bytes }
    expect(await bo.refusal(dataMessage, data, ada.did)).toBe('message-invalid')
    expect(await ada.texts(chat)).not.toContain('by cy')
  })

  it('does not let a removed member decrypt new messages or send any, even with their old keys', async () => {
    await settled(ada, bo, cy)
    const { era, ...kept } = required((await sessionOf(cy, chat))?.group)
    const history = await cy.texts(chat)
    const staying = required((await sessionOf(bo, chat))?.group)
    await ada.call('chats.remove', { chat, who: cy.did })
    await settled(ada)
    await bo.say(chat, 'after removal')
    await ada.seesLast(chat, 'after removal')
    await settled(ada, bo)
    expect([await cy.texts(chat), await sessionOf(cy, chat)]).toEqual([history, undefined])
    await expect(cy.say(chat, 'hello?')).rejects.toMatchObject({ code: 'not-a-member' })

    const invalid = { code: 'message-invalid' }
    const removal = required(bo.captured.updates.at(-1)?.commit)
    const trusting = { ...noAuthority(cy), signerOf: async () => ada.did }
    expect((await mls.apply(trusting, staying, ada.did, removal)).members).toEqual([ada.did, bo.did])
    await expect(mls.apply(trusting, kept, ada.did, removal)).rejects.toMatchObject(invalid)
    await expect(mls.decrypt(noAuthority(cy), kept, bo.did, required(ada.captured.data.at(-1)).mls)).rejects.toMatchObject(
      invalid,
    )
    const content = Buffer.from(JSON.stringify({ key: 'k', time: Date.now(), text: 'still here', files: [] }))
    const { mls: bytes } = await mls.encrypt(noAuthority(cy), kept, content)
    const data = { chat, at: { era, epoch: kept.epoch }, id: chat, time: Date.now(), mls: bytes }
    expect(await cy.refusal(dataMessage, data, bo.did)).toBe('not-a-member')
  })

  it('makes the next member in its member list the owner when the owner leaves', async () => {
    await ada.call('chats.add', { chat, who: cy.did })
    await settled(ada, bo, cy)
    await ada.call('chats.leave', { chat })
    await expect.poll(async () => (await cy.call('chats.get', { chat })).owner, soon).toBe(bo.did)
    await cy.say(chat, 'just us')
    await bo.seesLast(chat, 'just us')
    await bo.call('chats.rename', { chat, name: 'Two' })
    await expect.poll(async () => (await cy.call('chats.get', { chat })).name, soon).toBe('Two')
    await cy.call('chats.leave', { chat })
    await expect.poll(async () => (await bo.call('chats.get', { chat })).members, soon).toEqual([])
    expect(await ada.texts(chat)).not.toContain('just us')
  })
})
