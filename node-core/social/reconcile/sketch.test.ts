import { expect, it } from 'vitest'
import { seededRandom } from '../../../tests/kit/clock.ts'
import { sized, testSeed } from '../../../tests/kit/soak.ts'
import { emptySketch, missingFrom, sketchOf, sketch as sketchSchema } from './sketch.ts'
import { digestOf } from './tree.ts'

const entry = (id: number, version = id) => ({ version, digest: digestOf({ id: `post ${id}`, version, removed: false }) })
const history = (length: number) => Array.from({ length }, (_, id) => entry(id))

it('never names an item that the other side has, and names all that it lacks whenever the result is complete', async () => {
  const random = seededRandom(testSeed)
  const below = (limit: number): number => Buffer.from(random(2)).readUInt16BE() % limit
  const runs = sized(40, 2000)
  let complete = 0
  for (let run = 0; run < runs; run++) {
    const versions = [1, 10, 60_000][below(3)] ?? 1
    const all = Array.from({ length: below(800) }, (_, id) => entry(id, below(versions)))
    const [ours, theirs] = [all.filter(() => below(40) > 0), all.filter(() => below(40) > 0)]
    const { missing, isComplete } = await missingFrom(await sketchOf(theirs, 0), ours)
    expect(missing.filter((one) => theirs.includes(one))).toEqual([])
    if (isComplete && ++complete) expect(new Set(missing)).toEqual(new Set(ours).difference(new Set(theirs)))
  }
  expect(complete).toBeGreaterThan(0.9 * runs)
})

it('finds 1,000 new items, an old lost one and an edit of the oldest among 20,000, in under 2 kB', async () => {
  const all = history(20_000)
  const sketch = await sketchOf(all.slice(0, 19_000).toSpliced(500, 1), 0)
  expect(sketch.listed.length + sketch.table.length).toBeLessThan(2000)
  const edited = entry(0, 30_000)
  expect(await missingFrom(sketch, all.with(0, edited))).toEqual({
    missing: [edited, ...all.slice(19_000), all[500]],
    isComplete: true,
  })
})

it('reports that 400 old differences need more detail, and finds them with it', async () => {
  const all = history(5000)
  expect((await missingFrom(await sketchOf(all.slice(400), 0), all)).isComplete).toBe(false)
  expect(await missingFrom(await sketchOf(all.slice(400), 1), all)).toEqual({ missing: all.slice(0, 400), isComplete: true })
})

it.each([{ listed: new Uint8Array(7) }, { from: 1 }, { from: 1, table: new Uint8Array(9) }, { table: new Uint8Array(1152) }])(
  'refuses a sketch whose list or table has a wrong length (%#)',
  (fields) => {
    expect(sketchSchema.safeParse({ ...emptySketch, ...fields }).success).toBe(false)
  },
)
