import { expect, it } from 'vitest'
import { seededRandom } from '../../../tests/kit/clock.ts'
import { sized, testSeed } from '../../../tests/kit/soak.ts'
import { createTree, digestOf, type Tree, unpackDigests } from '../reconcile/tree.ts'
import { compareBranch, differingBranches } from './tree-walk.ts'

/** Copies to `into` what the search finds in `from`. Returns how many items were listed. */
async function pull(into: Tree, from: Tree, firstEpoch: number): Promise<number> {
  const branches = await differingBranches(into, firstEpoch, async (nodes) =>
    nodes.map(({ prefix, children }) => compareBranch(from, prefix, firstEpoch, children)),
  )
  const listed = branches.flatMap((prefix) => from.list(prefix, firstEpoch))
  for (const head of listed) into.put(head)
  return listed.length
}
const contents = (tree: Tree, firstEpoch: number) => tree.list('', firstEpoch).map(digestOf).sort()

it('two hash trees hold the same items for time period N and later after syncing from N, and earlier items are unchanged', async () => {
  const random = seededRandom(testSeed)
  const below = (limit: number): number => (random(1)[0] ?? 0) % limit
  for (let run = 0; run < sized(50, 10_000); run++) {
    const [a, b] = [createTree(), createTree()]
    for (let n = below(200); n > 0; n--) {
      const id = below(120)
      const head = { id: `post ${id}`, epoch: id % 4, version: below(3), removed: below(4) === 0 }
      for (const tree of [[a], [b], [a, b]][below(3)] ?? []) tree.put(head)
    }
    const firstEpoch = below(4)
    const earlier = () => a.list('', 0).filter(({ epoch }) => epoch < firstEpoch)
    const before = earlier()
    await pull(a, b, firstEpoch)
    await pull(b, a, firstEpoch)
    expect(contents(a, firstEpoch)).toEqual(contents(b, firstEpoch))
    expect(a.branch('', firstEpoch)).toEqual(b.branch('', firstEpoch))
    expect(earlier()).toEqual(before)
  }
})

it('a hash tree does not restore a deleted item when an undeleted copy with the same or an older version is added', () => {
  const tree = createTree()
  tree.put({ id: 'post', epoch: 0, version: 2, removed: true })
  for (const version of [1, 2]) tree.put({ id: 'post', epoch: 0, version, removed: false })
  expect(tree.get('post')?.removed).toBe(true)
})

it('syncing two hash trees of 20,000 items transfers fewer than 120 items when the trees differ in ten', async () => {
  const [a, b] = [createTree(), createTree()]
  for (let n = 0; n < 20_000; n++)
    for (const tree of n < 10 ? [b] : [a, b]) tree.put({ id: `post ${n}`, epoch: 0, version: 1, removed: false })
  expect(await pull(a, b, 0)).toBeLessThan(120)
  expect(a.branch('', 0)).toEqual(b.branch('', 0))
})

it('comparing hash trees throws summary-invalid when a peer sends a truncated hash, too few hashes or an empty reply', async () => {
  const tree = createTree()
  for (let n = 0; n < 20; n++) tree.put({ id: `post ${n}`, epoch: 0, version: 1, removed: false })
  const invalid = expect.objectContaining({ code: 'summary-invalid' })
  expect(() => unpackDigests(new Uint8Array(7))).toThrow(invalid)
  expect(() => compareBranch(tree, '', 0, [1])).toThrow(invalid)
  await expect(differingBranches(tree, 0, async () => [])).rejects.toEqual(invalid)
})
