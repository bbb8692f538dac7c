import { hash } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import * as Y from 'yjs'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import { outboundOf, transportOf } from '../../../../tests/kit/sync/synced-stores.ts'
import { syncOnce, unknownPeer } from '../../../account/sync/outbound.ts'
import { verifyLog } from '../../../log/verify.ts'
import { initialTextUpdate } from '../../../text/initial-update.ts'
import { compactNotes, eraseLateNoteWrites } from '../../notes/compaction.ts'
import { mergeUpdates, rewrite, textAndRevision, textIn } from './notes.ts'

const signal = new AbortController().signal
const meet = (one: TestStore, other: TestStore) => syncOnce(outboundOf(one, transportOf(other)), unknownPeer(), signal)

const together = (updates: readonly Uint8Array[]): Uint8Array => updates.reduce((a, b) => mergeUpdates(a, b))

describe('a note written once', () => {
  it('returns exactly the text that was written', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 300 }), fc.nat(0xffff_ffff), (text, client) => {
        const [update] = rewrite(undefined, text, client)
        // A lone surrogate is replaced.
        expect(textIn(update as Uint8Array)).toBe(Buffer.from(text).toString())
      }),
    )
  })
})

describe('a note edited concurrently by two writers', () => {
  /** One writer's edit: replaces a word, and adds text beside it. */
  const edit = { becomes: fc.boolean(), before: fc.boolean(), behind: fc.boolean() }
  const edits = fc.array(fc.record({ who: fc.constantFrom('ann', 'ben'), ...edit }), { minLength: 1, maxLength: 12 })

  it('contains both writers’ changes after the merge, with every word intact', async () => {
    await fc.assert(
      fc.property(edits, (words) => {
        const textOf = (...who: string[]): string =>
          words
            .flatMap((word, n) => {
              if (!who.includes(word.who)) return [`word${n}`]
              const made = word.becomes ? `${word.who}${n}` : `word${n}`
              return [...(word.before ? [`before${n}`] : []), made, ...(word.behind ? [`behind${n}`] : [])]
            })
            .join(' ')
        const wordsIn = (text: string): string[] => text.split(' ').sort()
        const start = together(rewrite(undefined, textOf(), 1))
        for (const [first, second] of [
          [2, 3],
          [3, 2],
        ] as const) {
          const ann = rewrite(start, textOf('ann'), first)
          // The writers use separate devices.
          const apart = together([start, ...ann, ...rewrite(start, textOf('ben'), second)])
          expect(wordsIn(textIn(apart))).toEqual(wordsIn(textOf('ann', 'ben')))
          // The writers use one device, and the second page shows an outdated text.
          const saved = together([start, ...ann])
          const late = together([saved, ...rewrite(saved, textOf('ben'), second, textOf())])
          expect(wordsIn(textIn(late))).toEqual(wordsIn(textOf('ann', 'ben')))
        }
      }),
    )
  })
})

describe('a long note', () => {
  it('is split into Yjs updates of under 250 KB each, and reads back unchanged', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.constantFrom('a', 'é', '語', '👩‍💻', '\ud83d\udd25'), { minLength: 1, maxLength: 5 }),
        fc.integer({ min: 0, max: 3 }),
        (letters, shift) => {
          const text = `${'x'.repeat(shift)}${letters.join('').repeat(Math.ceil(100_000 / letters.join('').length))}`
          const updates = rewrite(undefined, text, 7)
          for (const update of updates) expect(update.length).toBeLessThan(250 * 1024)
          expect(textIn(together(updates))).toBe(text)
          const before = together(updates)
          const changed = `start ${[...text].slice(10).join('')} end`
          expect(textIn(together([before, ...rewrite(before, changed, 8)]))).toBe(changed)
        },
      ),
      { numRuns: 20 },
    )
  })

  it('can be stored, edited and searched when it has almost 100,000 Japanese characters', async () => {
    const store = await testStore()
    const text = `${'語'.repeat(99_990)}薔薇園`
    const note = await store.call('notes.create', { text })
    expect(note.text).toBe(text)
    const changed = `${'木'.repeat(99_990)}向日葵`
    expect((await store.call('notes.update', { note: note.id, text: changed, revision: note.revision })).text).toBe(changed)
    const found = async (q: string) => (await store.call('search.find', { q })).items.map((item) => item.note)
    expect(await found('向日葵')).toEqual([note.id])
    expect(await found('薔薇園')).toEqual([])
    await store.rebuild()
    expect((await store.call('notes.get', { note: note.id })).text).toBe(changed)
    await store.call('notes.delete', { note: note.id })
    expect(await found('向日葵')).toEqual([])
  })
})

describe('a note with an edit history', () => {
  const day = 24 * 3600_000
  const chunksOf = async ({ reader, account }: TestStore) =>
    reader.all<{ bytes: number | null }>(
      "SELECT length(k.sealed) AS bytes FROM chunk k JOIN event e ON e.account = k.account AND e.position = k.position WHERE k.account = ? AND e.type = 'library.note-written'",
      [account.id],
    )

  it('is stored as a single update with the same text after its history is compacted', async () => {
    const store = await testStore()
    const parts = { reader: store.reader, keysOf: store.keyring.keysOf, append: store.writer.append }
    let note = await store.call('notes.create', { text: 'begin' })
    for (let n = 0; n < 40; n++)
      note = await store.call('notes.update', { note: note.id, text: `${note.text} word${n}`, revision: note.revision })
    expect(await compactNotes(parts, store.account.id, 0, store.clock.now() + day)).toBe(1)
    expect(await store.call('notes.get', { note: note.id })).toEqual(note)
    expect((await chunksOf(store)).filter(({ bytes }) => bytes !== null)).toHaveLength(1)
    expect(await compactNotes(parts, store.account.id, 0, store.clock.now() + day)).toBe(0)
    const verified = async () => verifyLog(store.reader, store.account, store.keys.sealer, signal)
    expect((await verified()).problems).toEqual([])

    await store.rebuild()
    expect(await store.call('notes.get', { note: note.id })).toEqual(note)
    // A revision from before the compaction can still be edited.
    const text = `${note.text} end`
    expect((await store.call('notes.update', { note: note.id, text, revision: note.revision })).text).toBe(text)
    await store.call('notes.delete', { note: note.id })
    expect((await chunksOf(store)).filter(({ bytes }) => bytes !== null)).toEqual([])
    expect((await verified()).problems).toEqual([])
  })

  it('has the latest text on both devices when one device compacts the history while the second edits the note', async () => {
    const first = await testStore({ seed: 'one' })
    const note = await first.call('notes.create', { text: 'a' })
    for (let n = 0; n < 40; n++) await first.call('notes.update', { note: note.id, text: `a${'b'.repeat(n + 1)}` })
    const second = await testStore({ replicaOf: first, seed: 'two' })
    await meet(second, first)
    await second.call('notes.update', { note: note.id, text: `here: a${'b'.repeat(40)}` })
    await compactNotes(
      { reader: first.reader, keysOf: first.keyring.keysOf, append: first.writer.append },
      first.account.id,
      0,
      1e15,
    )
    for (let n = 0; n < 2; n++) await meet(second, first)
    for (const store of [first, second]) {
      expect((await store.call('notes.get', { note: note.id })).text).toBe(`here: a${'b'.repeat(40)}`)
      expect((await chunksOf(store)).filter(({ bytes }) => bytes !== null)).toHaveLength(2)
    }
    expect(await second.call('notes.get', { note: note.id })).toEqual(await first.call('notes.get', { note: note.id }))
  })

  it('has its content erased on both devices when one device deletes the note while the second edits the note', async () => {
    const first = await testStore({ seed: 'one' })
    const note = await first.call('notes.create', { text: 'secret' })
    const second = await testStore({ replicaOf: first, seed: 'two' })
    await meet(second, first)
    await second.call('notes.update', { note: note.id, text: 'secret and more' })
    await first.call('notes.delete', { note: note.id })
    await meet(second, first)
    await meet(second, first)
    for (const store of [first, second])
      await eraseLateNoteWrites(
        { reader: store.reader, keysOf: store.keyring.keysOf, append: store.writer.append },
        store.account.id,
      )
    await meet(second, first)
    await meet(second, first)
    for (const store of [first, second]) {
      expect((await chunksOf(store)).filter(({ bytes }) => bytes !== null)).toEqual([])
      await eraseLateNoteWrites(
        { reader: store.reader, keysOf: store.keyring.keysOf, append: store.writer.append },
        store.account.id,
      )
      expect((await verifyLog(store.reader, store.account, store.keys.sealer, signal)).problems).toEqual([])
    }
    expect((await first.events()).filter((type) => type === 'library.note-deleted').length).toBeLessThanOrEqual(3)
  })
})

describe('a note’s revision id', () => {
  it('lets an update based on an old revision merge without restoring text that was deleted since', async () => {
    const store = await testStore()
    const one = await store.call('notes.create', { text: 'abc' })
    const two = await store.call('notes.update', { note: one.id, text: 'aXc', revision: one.revision })
    await store.call('notes.update', { note: one.id, text: 'aX', revision: two.revision })
    expect((await store.call('notes.update', { note: one.id, text: 'zaXc', revision: two.revision })).text).toBe('zaX')
  })

  it('is still accepted by the API after 199 successive edits', async () => {
    const store = await testStore()
    let note = await store.call('notes.create', { text: '0' })
    for (let n = 1; n < 200; n++)
      note = await store.call('notes.update', { note: note.id, text: `${n}`, revision: note.revision })
    expect(note.text).toBe('199')
  })
})

it.each(['plain', '\ufeff語 🙂', 'x'.repeat(300)])(
  'a new note’s revision id is the first 8 bytes of its text’s SHA-256 hash followed by its Yjs state vector (case %#)',
  (text) => {
    const update = initialTextUpdate(0xfedcba98, text)
    const revision = Buffer.concat([hash('sha256', text, 'buffer').subarray(0, 8), Y.encodeStateVectorFromUpdate(update)])
    expect(textAndRevision(update)).toEqual({ text, revision })
  },
)
