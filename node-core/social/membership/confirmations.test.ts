import { expect, it } from 'vitest'
import type { Did } from '../../contract/ids.ts'
import { judgeList } from './confirmations.ts'

const [owner, admin, ...members] = ['owner', 'admin', 'a', 'b'] as [Did, Did, Did, Did]

it.each([
  [{ owner: 'sure' }, 'confirmed'],
  [{ owner: 'unsure' }, 'unknown'],
  [{ owner: 'unsure', admin: 'unsure' }, 'confirmed'],
  [{ admin: 'unsure', a: 'unsure', b: 'unsure' }, 'unknown'],
  [{ a: 'sure' }, 'likely'],
  [{ a: 'sure', formerMember: 'sure' }, 'likely'],
  [{ a: 'sure', b: 'sure' }, 'confirmed'],
  [{ a: 'sure', b: 'sure', admin: 'newer' }, 'unknown'],
  [{ a: 'sure', b: 'unsure', admin: 'unsure' }, 'confirmed'],
] as const)('judges a member’s list after the answers %j as %s', (answers: object, result) => {
  expect(judgeList({ owner, others: [owner, admin, ...members], removers: [owner, admin] }, { ...answers }, false)).toBe(result)
})

it.each([
  [{ admin: 'sure' }, 'unknown'],
  [{ a: 'sure', b: 'unsure' }, 'likely'],
  [{ a: 'sure', b: 'sure' }, 'confirmed'],
  [{ a: 'unsure', b: 'unsure', admin: 'unsure' }, 'confirmed'],
] as const)('judges a restored owner’s list after the answers %j as %s', (answers: object, result) => {
  expect(judgeList({ owner, others: [admin, ...members], removers: [admin] }, { ...answers }, true)).toBe(result)
})

it.each([
  [0, 0, 'confirmed'],
  [2, 4, 'unknown'],
  [3, 7, 'confirmed'],
])('judges a restored owner’s list that %i of %i members confirm as %s', (agreeing, all, result) => {
  const others = Array.from({ length: all }, (_, n) => `member ${n}` as Did)
  const answers = Object.fromEntries(others.slice(0, agreeing).map((who) => [who, 'sure' as const]))
  expect(judgeList({ owner, others, removers: [] }, answers, true)).toBe(result)
})
