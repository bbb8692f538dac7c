/** Changes to the library that a phone makes while its computer is unreachable. */
import 'fake-indexeddb/auto'
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest'
import * as Y from 'yjs'
import { api } from '../../../node-core/contract/api/index.ts'
import { OFFLINE_PEER } from '../../../node-core/contract/api/library/live-notes.ts'
import { toBase32 } from '../../../node-core/contract/ids.ts'
import { textName } from '../../../node-core/text/yjs-update.ts'
import { fromBase64url, toBase64url } from '../../../renderer/base64url.ts'
import { removeDatabase } from '../../../renderer/offline/database.ts'
import { phoneOf, random, soon } from '../../kit/nodes/phone-layer.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'

let node: SocialNode
let phone: Awaited<ReturnType<typeof phoneOf>>
let target: string
beforeAll(async () => {
  node = await socialNode({ handle: 'ada' })
})
afterAll(() => node.close())
beforeEach(async () => {
  target = (await node.call('library.capture', { text: 'Lower the hydration.' })).id
  phone = await phoneOf(node)
})
afterEach(async () => {
  phone.close()
  await removeDatabase()
})

const notesOn = async (input: object) => (await node.call('notes.list', input)).items.map(({ text }) => text).sort()
const tags = async () => (await node.call('tags.list', { target })).items.map(({ tag }) => tag)

async function edit(note: string, change: (text: Y.Text) => void): Promise<void> {
  const doc = new Y.Doc()
  for await (const { event, data } of phone.layer().client.listen(api['notes.follow'], { note }, new AbortController().signal))
    if (event === 'changed') Y.applyUpdate(doc, fromBase64url(data.update))
  change(doc.getText(textName))
  await phone.call('notes.change', { note, peer: OFFLINE_PEER, update: toBase64url(Y.encodeStateAsUpdate(doc)), save: true })
}

it('does not duplicate a note whose response was lost, even if the note was edited on the node meanwhile', async () => {
  await phone.visit()
  await phone.reload(true)
  await soon(() => expect(phone.figures()?.away).toBe(false))
  phone.world.losesAnswer = /notes$/
  const { id: note } = await phone.call('notes.create', { id: toBase32(random(16)), target, text: 'Rye?' })
  expect(phone.figures()?.waiting).toBe(1)
  const { revision } = await node.call('notes.get', { note })
  await node.call('notes.update', { note, text: 'Rye? No.', revision })
  await phone.visit()
  expect(phone.figures()).toMatchObject({ waiting: 0, refused: [] })
  expect(await notesOn({ target })).toEqual(['Rye? No.'])
})

it('merges an offline edit of a note with an edit made on the node meanwhile', async () => {
  const { id: note, revision } = await node.call('notes.create', { target, text: 'Ask the baker 🥖.' })
  await phone.visit()
  await edit(note, (text) => {
    text.insert(text.length, ' And millet?')
    text.insert(0, 'Please! ')
  })
  await node.call('notes.update', { note, text: 'Ask the miller 🥖.', revision })
  await phone.visit()
  const text = 'Please! Ask the miller 🥖. And millet?'
  expect(await notesOn({ target })).toEqual([text])
  expect((await phone.call('notes.list', { target })).items).toMatchObject([{ text }])
})

it('creates, edits and searches standalone notes offline, and sends them later', async () => {
  const old = await node.call('notes.create', { text: 'Buy lemons' })
  await phone.visit()
  const { id } = await phone.call('notes.create', { text: 'Sell the boat' })
  await edit(id, (text) => text.insert(text.length, ' in May'))
  await edit(old.id, (text) => text.insert(text.length, ' and mint'))
  expect(phone.figures()?.waiting).toBe(3)
  expect((await phone.call('search.find', { q: 'boat' })).items).toHaveLength(1)
  await phone.visit()
  expect(await notesOn({ alone: true })).toEqual(['Buy lemons and mint', 'Sell the boat in May'])
})

it('shows a snippet that was saved offline, and sends it with its tag', async () => {
  await phone.visit()
  const text = 'The shuttle needs **new bobbins**.\n\nBefore Friday.'
  const { id: conversation } = await phone.call('library.capture', { text, tags: ['loom'] })
  expect((await phone.call('conversations.units', { conversation })).items[0]?.text).toContain('new bobbins')
  expect(phone.figures()?.waiting).toBe(2)
  await phone.visit()
  expect((await node.call('conversations.list', { tag: ['loom'] })).items).toMatchObject([{ id: conversation }])
  expect((await node.call('conversations.messages', { conversation })).items).toMatchObject([{ parts: [{ type: 'text', text }] }])
})

it('keeps a rejected change until it is discarded, and sends the changes after it', async () => {
  await phone.visit()
  const tooLong = 'x'.repeat(150)
  for (const tag of [tooLong, 'bread']) await phone.call('tags.add', { target, tag })
  await phone.visit()
  expect(await tags()).toEqual(['bread'])
  expect(await phone.layer().unsent()).toMatchObject([{ text: tooLong }])
  for (const change of phone.figures()?.refused ?? []) await phone.layer().forget(change)
  expect(await phone.layer().unsent()).toEqual([])
})

it('has its changes accepted although its clock is an hour ahead', async () => {
  await phone.visit()
  phone.world.clockAhead = 3_600_000
  await phone.call('tags.add', { target, tag: 'tomorrow' })
  expect(phone.figures()?.waiting).toBe(1)
  await phone.visit()
  expect(await tags()).toEqual(['tomorrow'])
})
