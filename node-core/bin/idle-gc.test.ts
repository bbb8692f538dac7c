import { expect, it } from 'vitest'
import { collect } from '../util/collect-garbage.ts'
import { createIdleGcPolicy, createLoadMeter } from './idle-gc.ts'

const mebibytes = (count: number): number => count * 2 ** 20

it('triggers garbage collection only when the process is idle and the heap has grown since the last collection', () => {
  const resting = createIdleGcPolicy()
  expect(resting.next({ busy: 0.2, held: mebibytes(60) })).toBe(false)
  expect(resting.next({ busy: 0.001, held: mebibytes(60) })).toBe(true)
  resting.collected(mebibytes(25))
  expect(resting.next({ busy: 0.001, held: mebibytes(26) })).toBe(false)
  expect(resting.next({ busy: 0.001, held: mebibytes(40) })).toBe(true)
})

it('collects once more after two idle minutes, when caches have expired', () => {
  const resting = createIdleGcPolicy()
  const idle = { busy: 0, held: mebibytes(60) }
  resting.next(idle)
  resting.collected(idle.held)
  const seconds = Array.from({ length: 100 }, (_, at) => 5 * (at + 1))
  expect(seconds.filter(() => resting.next(idle))).toEqual([130])
})

it('shrinks the heap by over 20 MiB when garbage collection runs after a million objects are released', () => {
  let garbage: unknown[] | undefined = Array.from({ length: 1_000_000 }, (_, n) => ({ n }))
  const before = process.memoryUsage().heapTotal
  expect(garbage).toHaveLength(1_000_000)
  garbage = undefined
  expect(before - collect()).toBeGreaterThan(mebibytes(20))
})

it('measures the process’s load from the CPU time used since the previous measurement', () => {
  let user = 1e6
  const load = createLoadMeter(() => ({ user, system: 0 }))
  user += 2.5e6
  expect([load(), load()]).toEqual([0.5, 0])
})
