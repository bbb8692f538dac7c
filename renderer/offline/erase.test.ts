import 'fake-indexeddb/auto'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { notes } from '../../node-core/contract/api/library/notes.ts'
import { sync } from '../../node-core/contract/api/sync.ts'
import type { EventType } from '../../node-core/contract/events.ts'
import { fromBase32, type NoteId, toBase32 } from '../../node-core/contract/ids.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { signFor } from '../../node-core/crypto/signing.ts'
import { createDispatch } from '../../node-core/dispatch/dispatch.ts'
import { compactNotes, eraseLateNoteWrites } from '../../node-core/library/notes/compaction.ts'
import { initialNoteUpdates } from '../../node-core/text/initial-update.ts'
import { type TestStore, testStore } from '../../tests/kit/store/store.ts'
import { otherDevice } from '../../tests/kit/sync/other-device.ts'
import { handlersOf } from '../../tests/kit/sync/synced-stores.ts'
import type { Call } from '../client.ts'
import { createOfflineCache, type OfflineCache } from './cache.ts'
import { encoded, grantIntent, type Signer, signNext } from './chain.ts'
import { type Database, openDatabase, removeDatabase } from './database.ts'
import { exchange } from './exchange.ts'
import { createOutbox, type Outbox } from './outbox.ts'

const random = (length: number) => crypto.getRandomValues(new Uint8Array(length))
const { signal } = new AbortController()

let store: TestStore
let database: Database
let held: OfflineCache
let outbox: Outbox
let signer: Signer
beforeEach(async () => {
  store = await testStore()
  const { did, key, grantPart } = await otherDevice(store, 1)
  const grant = encoded(grantPart[0])
  signer = { account: store.account.did, did, grant, sign: async (bytes) => new Uint8Array(signFor('event', bytes, key)) }
  database = await openDatabase(random)
  held = createOfflineCache(database)
  outbox = createOutbox(database, held)
  await meet()
})
afterEach(async () => {
  database.close()
  await removeDatabase()
  await store[Symbol.asyncDispose]()
})

/** The node's own methods, as this device is answered. */
const call = (async (method: Method, input: object) => {
  if (method === notes['notes.get']) return await store.call('notes.get', input)
  const [name] = Object.entries(sync).find(([, one]) => one === method) ?? []
  const { account, did: device } = signer
  const caller = {
    kind: 'session' as const,
    account,
    device,
    session: 'a'.repeat(26) as never,
    capabilities: ['read', 'write'] as const,
  }
  return await createDispatch(sync, handlersOf(store)).call(name as keyof typeof sync, input, caller, { signal })
}) as Call
const meet = () => exchange({ call, held, outbox, signer, now: store.clock.now, random, signal })

/** Signs a change as the page does without its node. */
async function write(type: EventType, ...parts: readonly object[]) {
  for (;;) {
    const currentState = await outbox.currentState()
    const change = { type, parts: parts.map(encoded), shown: { kind: 'note' as const, conversation: '', text: 'secret' } }
    const made = await signNext(signer, currentState, currentState.own ? change : grantIntent(signer), store.clock.now(), random)
    await outbox.add(made.event, made.currentState)
    if (currentState.own) return
  }
}
async function writeNote(target: object | null, text = 'secret'): Promise<NoteId> {
  const note = random(16)
  const id = toBase32(note) as NoteId
  await write('library.note-written', ...initialNoteUpdates(id, text).map((update) => ({ note, target, update })))
  return id
}
/** The stored copies of this device's changes, by type. Null if erased. */
async function kept(): Promise<(string | null)[]> {
  const all: (string | null)[] = []
  for (let seq = 2; ; seq++) {
    const event = await outbox.at(seq)
    if (!event) return all
    const { type, parts, chunks, shown } = event
    const left = parts.length + chunks.filter((chunk) => chunk !== null).length + shown.text.length
    all.push(left === 0 ? null : type)
  }
}
const parts = () => ({ reader: store.reader, keysOf: store.keyring.keysOf, append: store.writer.append })
const talk = {
  source: 'claude' as const,
  key: 'one',
  messages: [{ id: 'a', parent: null, role: 'user' as const, parts: [{ type: 'text' as const, text: 'Hi' }] }],
}

describe('the browser’s local copy of an edit made for syncing to the node', () => {
  it('is erased when the edited note, conversation or tag is deleted, and is otherwise kept', async () => {
    await store.import([talk])
    const conversation = store.idOf(talk)
    const target = { conversation: fromBase32(conversation) }
    const note = await writeNote(null)
    await writeNote(null)
    await write('library.tagged', { target, tag: 'Secret', on: true })
    await write('library.tagged', { target, tag: 'other', on: true })
    await writeNote(target)
    await meet()
    expect(await kept()).not.toContain(null)
    await store.call('notes.delete', { note })
    store.clock.advance(1)
    await store.call('tags.remove', { target: conversation, tag: 'secret' })
    await meet()
    expect(await kept()).toEqual([null, 'library.note-written', null, 'library.tagged', 'library.note-written'])
    await store.call('conversations.delete', { conversation })
    await meet()
    expect(await kept()).toEqual([null, 'library.note-written', null, null, null])
  })

  it('is erased when the edited note was deleted during a long offline period, but not when the note was only compacted', async () => {
    const [one, other] = [await writeNote(null), await writeNote(null, 'begin')]
    await meet()
    for (let n = 0; n < 40; n++) await store.call('notes.update', { note: other, text: `begin ${n}` })
    expect(await compactNotes(parts(), store.account.id, 0, store.clock.now() + 1e9)).toBe(1)
    await store.call('notes.delete', { note: one })
    // The device was offline for so long that it restarts from the newest events.
    await outbox.setCurrentState({ ...(await outbox.currentState()), cursor: null }, [])
    await meet()
    expect(await kept()).toEqual([null, 'library.note-written'])
    expect((await outbox.currentState()).lookFrom).toBeUndefined()
    await store.call('notes.delete', { note: other })
    await meet()
    expect(await kept()).toEqual([null, null])
  })

  it('is erased only after being sent, even if the edited note was already deleted', async () => {
    const note = await writeNote(null)
    await meet()
    await store.call('notes.delete', { note })
    await write('library.note-written', { note: fromBase32(note), target: null, update: initialNoteUpdates(note, 'more')[0] })
    expect(await kept()).toEqual(['library.note-written', 'library.note-written'])
    await meet()
    expect(await kept()).toEqual([null, null])
    // A page still shows the deleted note and edits it. The node writes another tombstone.
    await write('library.note-written', { note: fromBase32(note), target: null, update: initialNoteUpdates(note, 'late')[0] })
    await meet()
    await eraseLateNoteWrites(parts(), store.account.id)
    await meet()
    expect(await kept()).toEqual([null, null, null])
  })

  it('is sent again when the node is restored to an older state, unless the edited note was deleted', async () => {
    const old = await testStore({ replicaOf: store, seed: 'old' })
    const [gone, stays] = [await writeNote(null), await writeNote(null, 'still here')]
    await meet()
    await store.call('notes.delete', { note: gone })
    await meet()
    expect(await kept()).toEqual([null, 'library.note-written'])

    await store[Symbol.asyncDispose]()
    store = old
    expect((await store.call('notes.list', {})).items).toEqual([])
    expect(await meet()).toMatchObject({ refused: 0 })
    expect(await outbox.waiting()).toEqual([])
    expect(await kept()).toEqual([null, 'library.note-written'])
    expect((await store.call('notes.list', {})).items.map(({ id, text }) => [id, text])).toEqual([[stays, 'still here']])
  })
})
