/** What each side is shown of long texts, files, timers and shares that become public. Each phone is Delta Chat's real core. */

import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { text as textOf } from 'node:stream/consumers'
import { expect, it } from 'vitest'
import { blobIdOf } from '../../../node-core/crypto/blob-id.ts'
import { zipOf } from '../../kit/exports/zip.ts'
import { soon } from '../../kit/mail/nodes.ts'
import { withPhoneFriends } from '../../kit/mail/phone-friends.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { publish, replyTexts } from '../../kit/social/feed.ts'
import { widen } from '../../kit/social/widened.ts'

const world = withPhoneFriends()
const { relays, status, newFriend, quiet } = world

async function chatWith(who: string) {
  const { id: chat } = await world.ada.call('chats.open', { who })
  return { chat, last: async () => (await world.ada.call('chats.messages', { chat })).items[0] }
}

it('marks a text that it cuts, and attaches the whole of it', async () => {
  const { phone, friend, chat: there } = await newFriend('Bea')
  const { chat, last } = await chatWith(friend)
  const text = `${'word '.repeat(2500)}end`
  await phone.send(there, { text })
  await soon(last).toMatchObject({ text: expect.stringMatching(/^word .*\[…\]$/), files: [{ name: 'message.txt' }] })
  const file = await world.ada.client().download('chats.file', { chat, message: (await last())?.id ?? '', index: 0 })
  expect(await textOf(file.bytes)).toBe(text)
  expect((await status()).refused).toEqual([])
})

it('shows a notice for a file until its second mail comes', async () => {
  const { phone, friend, chat } = await newFriend('Cy')
  const { last } = await chatWith(friend)
  const late: (() => Promise<void>)[] = []
  for (const relay of relays)
    relay.rules.forward = (mail) => (mail.text.length > 200_000 && late.push(() => relay.forward(mail)) ? [] : [mail])
  await phone.send(chat, { file: await phone.file('photo.png', noisePicture(200)), viewtype: 'File' })
  await soon(last).toMatchObject({ notShown: 'awaited', files: [] })
  await soon(() => late.length).toBe(1)
  await late[0]?.()
  await soon(last).toMatchObject({ files: [{ name: 'photo.png' }] })
  expect(await last()).not.toHaveProperty('notShown')
})

it('keeps a friend’s timer for disappearing messages, and says that VIVIM keeps what it receives', async () => {
  const { phone, friend, chat: there } = await newFriend('Di')
  const { chat } = await chatWith(friend)
  const timer = async () => (await status()).friends.find(({ person }) => person.id === friend)?.timer
  for (const seconds of [3600, 0]) {
    await phone.call('set_chat_ephemeral_timer', there, seconds)
    await soon(timer).toBe(seconds)
    await world.ada.call('chats.send', { chat, text: `Answer at ${seconds}` })
    await phone.gets(`Answer at ${seconds}`)
    expect(await phone.call('get_chat_ephemeral_timer', there)).toBe(seconds)
  }
  await phone.gets('VIVIM keeps what it receives')
  expect((await phone.texts()).filter((text) => text.includes('VIVIM keeps what it receives'))).toHaveLength(1)
})

it('leaves a share on the phone when it becomes public, and keeps the friend’s replies private', async () => {
  const { ada } = world
  const [{ phone, friend }, { phone: other }] = [await newFriend('Ed'), await newFriend('Flo')]
  const id = await publish(ada, 'Private at first', { people: [friend] })
  const share = await phone.gets('Private at first')
  await widen(ada, id, { public: true })
  await ada.call('shares.edit', { share: id, comment: 'Public now' })
  expect((await phone.gets('Public now')).id).toBe(share.id)
  await phone.reply(share, 'Between us')
  await soon(() => replyTexts(ada, id)).toEqual(['Between us'])
  await ada.call('feed.reply', { id: (await ada.call('feed.thread', { id })).replies[0]?.id ?? '', text: 'To Ed' })
  await ada.call('feed.reply', { id, text: 'To all' })
  await phone.gets('To Ed')
  await phone.gets('To all')
  const page = await (await fetch(`${ada.url}/@ada/${id}`)).text()
  expect(['To all', 'To Ed', 'Between us'].filter((text) => page.includes(text))).toEqual(['To all'])

  await ada.call('shares.revoke', { share: id })
  await soon(phone.texts).toEqual(['Between us'])
  expect(await other.texts()).toEqual([])
})

it('sends a share’s files and large pictures as messages, and deletes them with it', async () => {
  const { ada } = world
  const { phone, friend } = await newFriend('Gil')
  const files = [
    { name: 'small.png', mime: 'image/png', bytes: noisePicture(10) },
    { name: 'large.png', mime: 'image/png', bytes: noisePicture(1300) },
    { name: 'notes.txt', mime: 'text/plain', bytes: Buffer.from('Feed the starter.') },
  ].map((file) => ({ ...file, blob: blobIdOf(hash('sha256', file.bytes, 'buffer')) }))
  const parts = files.map(({ name, mime, blob }) => ({
    type: 'attachment',
    kind: mime === 'image/png' ? 'image' : 'file',
    name,
    mime,
    pointer: name,
    blob,
  }))
  const counts = { conversations: 1, documents: 0, messages: 1, notes: 0, blobs: files.length }
  const archive = await zipOf({
    'vivim-export.json': { format: 'vivim-export', version: 1, exported: 0, counts, incomplete: [] },
    'conversations/one.json': {
      source: 'chatgpt',
      key: 'files',
      title: 'With files',
      messages: [{ id: 'm', parent: null, role: 'user', parts }],
    },
    ...Object.fromEntries(files.map(({ blob, name, bytes }) => [`blobs/${blob}${name.slice(-4)}`, bytes])),
  })
  const upload = await ada.client().upload('imports.upload', { name: 'files.zip' }, Readable.from([archive]))
  for await (const _ of ada.client().events('imports.events', { import: upload.id }));
  const items = (await ada.call('conversations.list', {})).items.map((one) => one.id)
  const { id } = await ada.call('shares.create', { items, policy: { people: [friend] } })

  const share = await phone.gets('With files')
  const page = await phone.page(share)
  expect([page.match(/"data:[^;]*/g), page.includes('notes.txt')]).toEqual([['"data:image/png'], true])
  const received = async () => (await phone.messages()).filter(({ file }) => file)
  await soon(async () => (await received()).map(({ fileName }) => fileName).sort()).toEqual(['large.png', 'notes.txt'])
  const notes = (await received()).find(({ fileName }) => fileName === 'notes.txt')
  expect([await readFile(notes?.file ?? '', 'utf8'), notes?.quote?.messageId]).toEqual(['Feed the starter.', share.id])
  // A phone that only looks for notifications does not download such a mail.
  expect(
    world.mailsTo(phone).flatMap(({ text }) => (text.length > 2_000_000 ? /^Chat-Is-Post-Message:/m.test(text) : [])),
  ).toEqual([true])

  const sent = world.mailsTo(phone).length
  await ada.call('shares.edit', { share: id, comment: 'Same files' })
  await phone.gets('Same files')
  await quiet()
  expect(world.mailsTo(phone)).toHaveLength(sent + 1)
  await ada.call('shares.revoke', { share: id })
  await soon(phone.messages).toEqual([])
})
