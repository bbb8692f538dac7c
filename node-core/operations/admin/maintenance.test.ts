import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { fakeClock, testScheduler } from '../../../tests/kit/clock.ts'
import { testStore } from '../../../tests/kit/store/store.ts'
import { MemoryBlobs } from '../../adapters/blobs-memory/blobs.ts'
import { VivimError } from '../../contract/errors.ts'
import type { BlobId } from '../../contract/ids.ts'
import { createMaintenance, type MaintenanceDeps } from './maintenance.ts'
import { createWorkPolicy } from './work-policy.ts'

const DAY = 86_400_000
async function* bytes(text: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text)
}

/** A store with one used and one unused file, and a function that runs the startup maintenance to its end. */
async function opened() {
  const clock = fakeClock()
  const blobs = new MemoryBlobs(() => clock.now())
  const store = await testStore({ clock, blobs })
  const { did } = store.account
  const used = (await blobs.put(did, bytes('a picture'))).id
  const stray = (await blobs.put(did, bytes('of an import that was cancelled'))).id
  await store.import([
    {
      source: 'chatgpt',
      key: 'a',
      messages: [
        {
          id: 'm',
          parent: null,
          role: 'user',
          parts: [{ type: 'attachment', kind: 'image', name: 'p', mime: 'image/png', pointer: 'p', blob: used }],
        },
      ],
    },
  ])
  const errors: unknown[] = []
  const begin = async (parts: Partial<MaintenanceDeps> = {}, mergeSearch = async () => false): Promise<void> => {
    const { scheduler = testScheduler().scheduler } = parts
    const { reader, writer, keyring } = store
    const maintenance = createMaintenance({
      reader,
      keysOf: keyring.keysOf,
      blobs,
      clock,
      importing: () => false,
      workPolicy: createWorkPolicy(),
      countSeals: async () => {},
      scheduler,
      onError: (error) => void errors.push(error),
      ...parts,
      writer: {
        reindexSearch: async () => false,
        mergeSearch,
        append: writer.append,
        shrink: async () => {},
        write: (queries) => writer.write(queries),
      },
    })
    maintenance.watch(store.account)
    await scheduler.idle()
    await maintenance.close()
    expect(errors).toEqual([])
  }
  const kept = async () => Promise.all([used, stray].map(async (id: BlobId) => (await blobs.size(did, id)) !== undefined))
  const counted = async () => (await store.reader.get<{ files: number }>('SELECT files FROM account', []))?.files
  return { store, clock, begin, kept, counted }
}

describe('the cleanup of unused files', () => {
  it('removes a file that has been unused for a day, and subtracts its size from the total size of stored files', async () => {
    const { clock, begin, kept, counted } = await opened()
    clock.advance(DAY - 1)
    await begin()
    expect(await kept()).toEqual([true, true])
    expect(await counted()).toBe('a picture'.length + 'of an import that was cancelled'.length)
    clock.advance(2)
    await begin()
    expect(await kept()).toEqual([true, false])
    expect(await counted()).toBe('a picture'.length)
  })

  it('removes no file while an import is running', async () => {
    const { clock, begin, kept } = await opened()
    clock.advance(2 * DAY)
    await begin({ importing: () => true })
    expect(await kept()).toEqual([true, true])
  })

  it('removes nothing in power-saving mode, and removes an unused file once that mode ends', async () => {
    const { store, clock, begin, kept } = await opened()
    clock.advance(2 * DAY)
    const workPolicy = createWorkPolicy()
    workPolicy.set({ level: 'saving', sync: true })
    const done = begin({ workPolicy })
    // Far longer than a sweep takes when it is not deferred.
    for (let turn = 0; turn < 200; turn++) await store.reader.get('SELECT files FROM account', [])
    expect(await kept()).toEqual([true, true])
    workPolicy.set({ level: 'normal', sync: true })
    await done
    expect(await kept()).toEqual([true, false])
  })

  it('removes no file while the library’s database tables are being rebuilt from the event log', async () => {
    const { store, clock, begin, kept } = await opened()
    clock.advance(2 * DAY)
    await store.storage.transaction(async (tx) => {
      await tx.run("UPDATE projection SET position = 1 WHERE name = 'library'")
      await tx.run('DELETE FROM blob')
    })
    await begin()
    expect(await kept()).toEqual([true, true])
  })
})

it('retries a merge of search index segments when the first attempt fails with a conflict error', async () => {
  const { begin } = await opened()
  let calls = 0
  await begin({}, async () => (calls++ === 0 ? Promise.reject(new VivimError('conflict')) : false))
  expect(calls).toBe(2)
})

describe('compaction of a note’s edit history', () => {
  it('runs only after a minute without edits, and leaves the text unchanged', async () => {
    const { store, clock, begin } = await opened()
    const note = await store.call('notes.create', { text: '0' })
    for (let n = 1; n < 40; n++) await store.call('notes.update', { note: note.id, text: `${n}` })
    await begin()
    expect(await store.events()).not.toContain('library.note-compacted')
    clock.advance(60_001)
    await begin()
    expect((await store.events()).slice(-2)).toEqual(['library.note-written', 'library.note-compacted'])
    expect((await store.call('notes.get', { note: note.id })).text).toBe('39')
  })

  it('runs after power-saving mode ends, even if the note was last edited ten days earlier', async () => {
    const { store, clock, begin } = await opened()
    const note = await store.call('notes.create', { text: '0' })
    for (let n = 1; n < 40; n++) await store.call('notes.update', { note: note.id, text: `${n}` })
    clock.advance(10 * DAY)
    const workPolicy = createWorkPolicy()
    workPolicy.set({ level: 'saving', sync: true })
    const { scheduler, advance } = testScheduler()
    const done = begin({ workPolicy, scheduler })
    await setImmediate()
    workPolicy.set({ level: 'normal', sync: true })
    advance(60_000)
    await done
    expect((await store.events()).at(-1)).toBe('library.note-compacted')
  })
})
