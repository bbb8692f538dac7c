import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { MAX_SPLICES, type PostUnit, type UnitEdits } from '../../../contract/social/post.ts'
import { indexNow, withEdit } from './unit-edits.ts'

const unitsOf = (numbers: number[]): PostUnit[] => numbers.map((n) => ({ role: 'user', kind: 'prose', text: `${n}.` }))

it('finds every unit that edits kept, and none that they removed', async () => {
  const splice = fc.tuple(fc.nat(12), fc.nat(3), fc.nat(3))
  await fc.assert(
    fc.property(fc.array(fc.array(splice, { maxLength: 3 }), { maxLength: 5 }), (steps) => {
      let next = 0
      const fresh = (length: number) => Array.from({ length }, () => next++)
      let now = fresh(10)
      const versions = [now]
      let edits: UnitEdits = { since: 0, splices: [] }
      for (const step of steps) {
        const before = now
        for (const [at, removed, added] of step) now = now.toSpliced(at, removed, ...fresh(added))
        edits = withEdit(edits, versions.push(now) - 1, unitsOf(before), unitsOf(now))
      }
      for (const [time, version] of versions.entries())
        expect(version.map((_, index) => indexNow(edits, time, index) ?? -1)).toEqual(version.map((n) => now.indexOf(n)))
    }),
  )
})

it('gives no place for a version whose splices were dropped', () => {
  let edits: UnitEdits = { since: 0, splices: [] }
  for (let time = 1; time <= MAX_SPLICES; time++) edits = withEdit(edits, time, unitsOf([0, time]), unitsOf([0, time + 1]))
  expect(edits.splices).toHaveLength(MAX_SPLICES)
  expect([indexNow(edits, 1, 0), indexNow(edits, MAX_SPLICES - 1, 0)]).toEqual([undefined, 0])
})
