import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  type Contribution,
  type ConversationState,
  type Edits,
  emptyState,
  type IncomingEntry,
  mergeContribution,
  mergeEdit,
  type Stamp,
} from './rules.ts'
import { viewOf } from './store/view.ts'

const hex = (n: number): string => n.toString(16).padStart(16, '0')
const entry: fc.Arbitrary<IncomingEntry> = fc
  .record({
    id: fc.nat(4),
    hash: fc.nat(2),
    updated: fc.nat(3),
    order: fc.nat(3),
    time: fc.option(fc.nat(3), { nil: undefined }),
  })
  .map(({ id, hash, updated, order, time }) => ({
    id: hex(id),
    parent: id === 0 ? null : hex((id - 1) >> 1),
    role: 'user',
    // A message's time is derived from its hash.
    time: hash === 0 ? time : hash,
    updated,
    hash: hash === 0 ? hex(100 + (time ?? 9)) : hex(hash),
    index: 0,
    units: 1,
    order,
    model: undefined,
    hidden: false,
    folded: false,
  }))
const output = fc.record({
  updated: fc.nat(3),
  device: fc.constantFrom('a', 'b'),
  fields: fc.record(
    {
      title: fc.constantFrom('x', 'y'),
      archived: fc.boolean(),
      tags: fc.array(fc.constantFrom('t', 'u'), { maxLength: 2 }),
      current: fc.nat(4).map(hex),
    },
    { requiredKeys: [] },
  ),
  blobs: fc.dictionary(fc.constantFrom('p', 'q'), fc.constantFrom('b1', 'b2')),
  entries: fc.uniqueArray(entry, { maxLength: 4, selector: ({ id }) => id }),
})
/** Contributions with stamps of their own, as a log gives them. */
const contributions: fc.Arbitrary<Contribution[]> = fc.array(output, { minLength: 1, maxLength: 6 }).map((all) =>
  all.map(({ updated, device, ...rest }, n) => ({
    n,
    stamp: { updated, time: [Math.floor(n / 2), n % 2], device, import: '' } satisfies Stamp,
    ...rest,
  })),
)
const shuffled = <T>(all: readonly T[]) => fc.shuffledSubarray([...all], { minLength: all.length, maxLength: all.length })

function fold(all: readonly Contribution[]): ConversationState {
  const state = emptyState(new Uint8Array(16), 'chatgpt', 'k')
  const stamps = new Map(all.map((one) => [one.n, one.stamp]))
  for (const one of all) mergeContribution(state, one, (n) => stamps.get(n) as Stamp)
  return state
}
/** A state without its node-specific parts: ordinals and arrival order. */
const essence = (state: ConversationState) => ({
  registers: state.registers,
  blobs: state.blobs,
  entries: state.entries.map(({ ordinal: _o, ...rest }) => rest).sort((a, b) => (a.id < b.id ? -1 : 1)),
})

describe('merging imported versions of a conversation', () => {
  it('gives the same result in any order, and when some versions are repeated', async () => {
    await fc.assert(
      fc.property(
        contributions.chain((all) => fc.tuple(fc.constant(all), shuffled([...all, ...all.slice(0, 2)]))),
        ([all, other]) => {
          expect(essence(fold(other))).toEqual(essence(fold(all)))
          const [a, b] = [viewOf(fold(all)), viewOf(fold(other))]
          expect({ ...b, leaf: b.leaf?.id }).toEqual({ ...a, leaf: a.leaf?.id })
        },
      ),
      { numRuns: 500 },
    )
  })

  it('takes each field from the newest version that has the field, and includes the messages of every version', async () => {
    await fc.assert(
      fc.property(contributions, (all) => {
        const newest = all.reduce((best, one) => (one.stamp.updated >= best.stamp.updated ? one : best))
        const state = fold([...all.filter((one) => one !== newest), newest])
        const shown = new Map(state.entries.map((one) => [one.id, one]))
        for (const [name, value] of Object.entries(newest.fields)) expect(state.registers[name as 'title']?.[0]).toEqual(value)
        for (const { id, hash, updated } of newest.entries) {
          const one = shown.get(id)
          expect(one && (one.hash === hash || one.updated >= updated)).toBe(true)
        }
        for (const { entries, fields, blobs } of all) {
          for (const { id } of entries) expect(shown.has(id)).toBe(true)
          for (const name of Object.keys(fields)) expect(state.registers).toHaveProperty(name)
          for (const pointer of Object.keys(blobs)) expect(state.blobs).toHaveProperty([pointer])
        }
      }),
      { numRuns: 300 },
    )
  })

  it('gives each changed message a new search index id, and lists its old id as one to remove from the index', async () => {
    await fc.assert(
      fc.property(contributions, (all) => {
        const state = emptyState(new Uint8Array(16), 'chatgpt', 'k')
        const stamps = new Map(all.map((one) => [one.n, one.stamp]))
        const living = new Map<number, string>()
        let highest = 0
        for (const one of all) {
          const { changed, dead } = mergeContribution(state, one, (n) => stamps.get(n) as Stamp)
          for (const ordinal of dead) expect(living.delete(ordinal)).toBe(true)
          for (const { ordinal, id, hash } of changed) {
            expect(ordinal).toBeGreaterThan(highest)
            highest = ordinal
            living.set(ordinal, `${id} ${hash}`)
          }
        }
        expect([...living]).toEqual(
          expect.arrayContaining(state.entries.map(({ ordinal, id, hash }) => [ordinal, `${id} ${hash}`])),
        )
        expect(living.size).toBe(state.entries.length)
      }),
      { numRuns: 300 },
    )
  })

  it('keeps the first of two messages with the same id in one imported version', () => {
    const one: IncomingEntry = {
      id: hex(1),
      parent: null,
      role: 'user',
      time: 1,
      updated: 1,
      hash: hex(1),
      index: 0,
      units: 1,
      order: 0,
      model: undefined,
      hidden: false,
      folded: false,
    }
    const state = fold([
      {
        n: 0,
        stamp: { updated: 1, time: [1, 0], device: 'a', import: '' },
        fields: {},
        blobs: {},
        entries: [one, { ...one, hash: hex(2), index: 1 }],
      },
    ])
    expect(state.entries.map(({ hash }) => hash)).toEqual([hex(1)])
  })
})

describe('merging the user’s edits of a conversation', () => {
  const edit = fc.record({
    edits: fc.record(
      { title: fc.option(fc.constantFrom('x', 'y')), archived: fc.option(fc.boolean()), starred: fc.option(fc.boolean()) },
      { requiredKeys: [] },
    ) as fc.Arbitrary<Edits>,
    device: fc.constantFrom('a', 'b'),
  })
  const edits = fc
    .array(edit, { minLength: 1, maxLength: 6 })
    .map((all) => all.map((one, n) => ({ ...one, time: [Math.floor(n / 3), n % 3] as [number, number] })))
  const foldEdits = (all: readonly { edits: Edits; time: [number, number]; device: string }[]) => {
    const state = emptyState(new Uint8Array(16), 'chatgpt', 'k')
    for (const { edits: some, time, device } of all) mergeEdit(state, some, time, device)
    return state.edits
  }
  it('gives each field its most recently edited value, even when edits arrive out of order or twice', async () => {
    await fc.assert(
      fc.property(
        edits.chain((all) => fc.tuple(fc.constant(all), shuffled([...all, ...all]))),
        ([all, other]) => {
          expect(foldEdits(other)).toEqual(foldEdits(all))
          for (const name of ['title', 'archived', 'starred'] as const) {
            const last = all.findLast(({ edits: some }) => some[name] !== undefined)
            expect(foldEdits(all)[name]?.value).toEqual(last?.edits[name])
          }
        },
      ),
      { numRuns: 300 },
    )
  })

  it('shows the user’s title and archived flag instead of the imported values, until the user resets them', () => {
    const state = fold([
      { n: 0, stamp: { updated: 9, time: [1, 0], device: 'a', import: '' }, fields: { title: 'theirs' }, blobs: {}, entries: [] },
    ])
    mergeEdit(state, { title: 'mine', archived: true }, [2, 0], 'a')
    expect(viewOf(state)).toMatchObject({ title: 'mine', archived: true })
    mergeEdit(state, { title: null, archived: null }, [3, 0], 'a')
    expect(viewOf(state)).toMatchObject({ title: 'theirs', archived: false })
  })
})

describe('two edits or imports from one device with the same timestamp', () => {
  it('give the same result whichever is applied first', () => {
    const time = [5, 0] as const
    const edits = [
      { title: 'a', starred: true },
      { title: 'b', starred: false },
    ]
    const edited = (all: typeof edits) => {
      const state = emptyState(new Uint8Array(16), 'chatgpt', 'k')
      for (const one of all) mergeEdit(state, one, time, 'did:key:x')
      return state.edits
    }
    expect(edited(edits)).toEqual(edited([...edits].reverse()))
    const stamp: Stamp = { updated: 1, time, device: 'did:key:x', import: '01' }
    const entry = { id: '0000000000000001', parent: null, updated: 1 } as unknown as Contribution['entries'][number]
    const contributions = ['aa', 'bb'].map((hash, n): Contribution => {
      return { n: n + 1, stamp, fields: { title: hash }, blobs: {}, entries: [{ ...entry, hash }] }
    })
    expect(essence(fold(contributions))).toEqual(essence(fold([...contributions].reverse())))
    // Two imports of the same text at different positions.
    const imports = ['01', '02'].map((one, n): Contribution => {
      const output = { ...entry, hash: 'aa', order: n }
      return { n: n + 1, stamp: { ...stamp, import: one }, fields: { title: 'a' }, blobs: {}, entries: [output] }
    })
    expect(essence(fold(imports))).toEqual(essence(fold([...imports].reverse())))
  })
})
