import fc from 'fast-check'
import { expect, it } from 'vitest'
import type { Did } from '../../contract/ids.ts'
import { actions, circleRoles, type Policy } from '../../contract/social/policy.ts'
import { type Member, mergeMembers } from '../circles/rules.ts'
import { decide, hasConsent, mapActions, mergePolicies } from './rules.ts'

const ids = ['a', 'b', 'c'] as Did[]
const bound = fc.option(fc.integer({ min: 1, max: 5 }), { freq: 2 })
const policy: fc.Arbitrary<Policy> = fc.record({
  public: fc.boolean(),
  link: fc.boolean(),
  circles: fc.subarray(['x', 'y']),
  people: fc.subarray(ids),
  except: fc.subarray(ids, { maxLength: 1 }),
  starts: bound,
  expires: bound,
  maxViews: bound,
  permissions: fc.record(mapActions(() => fc.constantFrom(true, true, true, false))),
})
const viewer = fc.record({
  id: fc.constantFrom(undefined, ...ids),
  hasLink: fc.boolean(),
  memberships: fc.array(
    fc.record({ circle: fc.constantFrom('x', 'y'), role: fc.constantFrom(...circleRoles), joinedLater: fc.boolean() }),
    { maxLength: 2 },
  ),
})

it('a policy merged from two sharing policies allows an action only if both of them allow it', () => {
  let granted = 0
  fc.assert(
    fc.property(policy, policy, viewer, fc.nat(6), fc.nat(3), (a, b, who, now, views) =>
      actions.every((action) => {
        const allows = (one: Policy) => decide({ policy: one, stage: 'published', now, views }, who, action).allowed
        if (!allows(mergePolicies(a, b))) return true
        granted++
        return allows(a) && allows(b)
      }),
    ),
    { seed: 1, numRuns: 4000 },
  )
  expect(granted).toBeGreaterThan(200)
})

it('merges three sharing policies to the same result in any order', () => {
  fc.assert(
    fc.property(policy, policy, policy, (a, b, c) => {
      expect([a, b, c].reduce(mergePolicies)).toEqual([c, a, b, a].reduce(mergePolicies))
    }),
    { seed: 1 },
  )
})

it('treats a group member as removed after merging a removal with a concurrent promotion to admin', () => {
  const promoted: Member = { id: 'a' as Did, role: 'admin', state: 'active', version: 2, since: 1 }
  const removed: Member = { ...promoted, role: 'member', state: 'removed' }
  expect([mergeMembers([promoted], [removed]), mergeMembers([removed], [promoted])]).toEqual([[removed], [removed]])
})

it.each([
  ['unanimous', ['granted', null], false],
  ['unanimous', ['granted', 'granted'], true],
  ['majority', [null], false],
  ['majority', ['granted', 'objected'], true],
  ['author', [null], true],
  ['author', ['granted', 'withdrawn'], false],
] as const)(
  'under the “%s” consent rule, with the participants’ answers %j, permission to share is %s',
  (rule, answers, expected) => {
    expect(hasConsent(rule, answers)).toBe(expected)
  },
)
