import { describe, expect, it } from 'vitest'
import { testStore } from '../../../tests/kit/store/store.ts'
import { outboundOf, transportOf } from '../../../tests/kit/sync/synced-stores.ts'
import { syncOnce, unknownPeer } from '../../account/sync/outbound.ts'
import { type ConversationId, type NoteId, toBase32, unitIdOf } from '../../contract/ids.ts'
import { conversationIdFor } from '../conversations/ids.ts'

it('includes the tags of nested messages and blocks when tags are listed for a conversation or message with “within” set', async () => {
  const store = await testStore()
  await store.import([
    {
      source: 'claude',
      key: 'one',
      messages: [
        { id: 'a', parent: null, role: 'user', time: 1000, parts: [{ type: 'text', text: 'One\n\nTwo' }] },
        { id: 'b', parent: 'a', role: 'assistant', time: 2000, parts: [{ type: 'text', text: 'Three' }] },
      ],
    },
  ])
  const conversation = toBase32(conversationIdFor(store.account.did, 'claude', 'one')) as ConversationId
  const [first, , third] = (await store.call('conversations.units', { conversation, limit: 10 })).items
  if (!first || !third) throw new Error('The units are missing.')
  const tagged = { conversation, message: first.message, unit: unitIdOf(first.message, 1), other: third.id }
  for (const [tag, target] of Object.entries(tagged)) await store.call('tags.add', { target, tag })
  const tags = async (input: { target: (typeof tagged)[keyof typeof tagged]; within?: boolean; tag?: string }) =>
    (await store.call('tags.list', { limit: 100, ...input })).items.map(({ tag }) => tag).sort()

  expect(await tags({ target: conversation })).toEqual(['conversation'])
  expect(await tags({ target: conversation, within: true })).toEqual(['conversation', 'message', 'other', 'unit'])
  expect(await tags({ target: first.message, within: true })).toEqual(['message', 'unit'])
  expect(await tags({ target: first.message })).toEqual(['message'])
  expect(await tags({ target: conversation, within: true, tag: 'unit' })).toEqual(['unit'])
})

describe('a note with a client-chosen id', () => {
  const id = 'abcdefghijklmnopqrstuvwxya' as NoteId

  it('is not duplicated or overwritten when the create request is repeated, and cannot be created again after deletion', async () => {
    const store = await testStore()
    const first = await store.call('notes.create', { id, text: 'once' })
    expect(first).toMatchObject({ id, text: 'once' })
    const events = await store.events()
    expect(await store.call('notes.create', { id, text: 'once' })).toEqual(first)
    expect(await store.events()).toEqual(events)
    await store.call('notes.update', { note: id, text: 'once and for all' })
    expect((await store.call('notes.create', { id, text: 'once' })).text).toBe('once and for all')
    await store.call('notes.delete', { note: id })
    await expect(store.call('notes.create', { id, text: 'once' })).rejects.toMatchObject({ code: 'conflict' })
    expect((await store.call('notes.list', {})).items).toEqual([])
    for (const bad of ['short', `${id}a`, id.replace(/a$/, 'b'), id.toUpperCase()])
      await expect(store.call('notes.create', { id: bad as NoteId, text: 'x' })).rejects.toMatchObject({ code: 'bad-request' })
  })

  it('becomes a single note without duplicated text when two nodes each create it and then sync', async () => {
    const first = await testStore({ seed: 'one' })
    const second = await testStore({ replicaOf: first, seed: 'two' })
    for (const store of [first, second]) await store.call('notes.create', { id, text: 'Ask the baker' })
    await second.call('notes.update', { note: id, text: 'Ask the baker twice' })
    for (let n = 0; n < 2; n++)
      await syncOnce(outboundOf(second, transportOf(first)), unknownPeer(), new AbortController().signal)
    for (const store of [first, second]) {
      expect((await store.call('notes.list', {})).items.map(({ text }) => text)).toEqual(['Ask the baker twice'])
      await store.rebuild()
      expect((await store.call('notes.get', { note: id })).text).toBe('Ask the baker twice')
    }
  })
})

describe('notes created concurrently', () => {
  it('are batched into fewer log events, but can be listed, searched, edited and deleted individually', async () => {
    await using store = await testStore()
    const count = async (sql: string) => (await store.reader.get<{ n: number }>(`SELECT count(*) AS n FROM ${sql}`))?.n ?? 0
    const listed = async () => (await store.call('notes.list', {})).items.map(({ text }) => text).sort()
    const texts = ['ash', 'birch', 'cedar', 'douglas 🌲']
    expect(await listed()).toEqual([])
    const [, birch, cedar] = await Promise.all(texts.map((text) => store.call('notes.create', { text })))
    if (!birch || !cedar) throw new Error('The notes are missing.')
    expect(await count("event WHERE type = 'library.note-written'")).toBe(2)
    expect(await listed()).toEqual(texts)

    await store.call('notes.update', { note: cedar.id, text: 'cedar tree' })
    await store.call('notes.update', { note: cedar.id, text: 'red cedar', revision: cedar.revision })
    await store.call('notes.delete', { note: birch.id })
    expect(await listed()).toEqual(['ash', 'douglas 🌲', 'red cedar tree'])
    expect(await count('chunk WHERE sealed IS NULL')).toBe(1)
    const found = await store.call('search.find', { q: 'birch OR douglas' })
    expect(found.items.map(({ snippet }) => snippet.text)).toEqual(['douglas 🌲'])
  })

  it('are still accepted when one note in the same batch is rejected for exceeding the storage quota', async () => {
    await using store = await testStore()
    await store.writer.write([{ sql: 'UPDATE account SET quota = ?', parameters: [10_000] }])
    const large = Buffer.from(store.random(30_000)).toString('base64')
    const results = await Promise.allSettled(['ash', large, 'cedar'].map((text) => store.call('notes.create', { text })))
    expect(results).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'quota-exceeded' } }, { status: 'fulfilled' }])
  })
})
