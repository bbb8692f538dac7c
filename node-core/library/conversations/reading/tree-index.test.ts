import { hash } from 'node:crypto'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { activeLeaf, byIdOf, childrenOf, newestLeaf, pathTo } from '../../../contract/library/tree.ts'
import { encodeTree, type TreeEntry } from '../store/tree-block.ts'
import { inOrder } from '../store/view.ts'
import { move } from './paths.ts'
import { NONE, TreeIndex } from './tree-index.ts'

const idOf = (n: number): string => hash('sha256', String(n)).slice(0, 16)
const entryOf = (n: number, fields: Partial<TreeEntry>): TreeEntry => ({
  id: idOf(n),
  parent: null,
  role: 'user',
  time: undefined,
  updated: 0,
  hash: idOf(n),
  contribution: 0,
  index: n,
  units: 1,
  order: n,
  ordinal: n + 1,
  model: undefined,
  hidden: false,
  folded: false,
  made: 0,
  ...fields,
})
function indexOf(entries: readonly TreeEntry[], current?: string): TreeIndex {
  const { models, records } = encodeTree(entries)
  return new TreeIndex(models, records, current)
}

/** Includes cycles, missing parents, equal and missing times, and entries out of order. */
const trees = fc
  .array(
    fc.record({
      parent: fc.option(fc.nat(10).map(idOf)),
      time: fc.option(fc.nat(3), { nil: undefined, freq: 2 }),
      order: fc.nat(12),
      units: fc.nat(3),
    }),
    { maxLength: 12, size: 'max' },
  )
  .map((all) => all.map((fields, n) => entryOf(n, fields)))

it('a conversation’s tree index returns the same paths, children and leaf messages as a plain traversal, for random trees', async () => {
  await fc.assert(
    fc.property(trees, fc.option(fc.nat(12).map(idOf), { nil: undefined, freq: 2 }), (stored, current) => {
      const index = indexOf(stored, current)
      const entries = inOrder(stored)
      const [byId, children] = [byIdOf(entries), childrenOf(entries)]
      const decoded = (nodes: Iterable<number>) => Array.from(nodes, (node) => index.entry(node))
      const below = (id: string | null): TreeEntry[] => (children.get(id) ?? []).flatMap((entry) => [entry, ...below(entry.id)])
      expect(index.path().slice(0, 99)).toEqual(pathTo(byId, activeLeaf(entries, current)))
      expect(index.preorder().slice(0, 99)).toEqual(below(null))
      expect(decoded(index.leaves())).toEqual(
        entries.filter(({ id }) => !children.has(id)).sort((a, b) => (b.time ?? 0) - (a.time ?? 0)),
      )
      for (const entry of entries) {
        const node = index.find(entry.id)
        expect(index.records.withOrdinal(entry.ordinal)).toEqual(entry)
        expect(index.depth(node)).toBe(pathTo(byId, entry).length)
        expect(decoded(index.children(node))).toEqual(children.get(entry.id) ?? [])
        expect(index.path(node).slice(0, 99)).toEqual(pathTo(byId, newestLeaf(entries, entry)))
      }
      expect([index.find(idOf(99)), index.find('zz'), index.records.withOrdinal(99)]).toEqual([NONE, NONE, undefined])
    }),
    { seed: 1, numRuns: 300 },
  )
})

it('finds the message that contains the content block at a given position, skipping empty messages', () => {
  const path = indexOf([2, 0, 3, 0].map((units, n) => entryOf(n, { units, parent: idOf(n - 1) }))).path()
  const moved = (at: number, unit: number, by: number) => Object.values(move(path, { at, unit }, by))
  expect([moved(0, 0, 2), moved(0, 1, 3), moved(0, 0, 5), moved(0, 9, 1)]).toEqual([
    [2, 0],
    [2, 2],
    [4, 0],
    [2, 1],
  ])
  expect([moved(2, 1, -2), moved(4, 0, -1), moved(2, 0, -9)]).toEqual([
    [0, 1],
    [2, 2],
    [0, 0],
  ])
})
