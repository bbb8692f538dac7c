import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Did } from '../../../contract/ids.ts'
import { type Action, actions, circleRoles, type Permissions, type Policy } from '../../../contract/social/policy.ts'
import { type Member, mergeMembers } from '../../circles/rules.ts'
import {
  decide,
  hasConsent,
  isWithin,
  mapActions,
  mergePolicies,
  mergeRules,
  permissionsInRole,
  permissionsOf,
  type ShareFacts,
  type Viewer,
} from './policy.ts'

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

const [named, other] = ids
const usual: Policy = {
  public: false,
  link: false,
  circles: ['x'],
  people: [named],
  except: [],
  permissions: mapActions(() => true),
  starts: null,
  expires: null,
  maxViews: null,
}
const factsWith = (change: Partial<Policy> = {}): ShareFacts => ({
  policy: { ...usual, ...change },
  stage: 'published',
  now: 5,
  views: 2,
})
const allowedIn = (permissions: Permissions): Action[] => actions.filter((action) => permissions[action])

describe('decide', () => {
  const member = (change: object = {}): Viewer => ({
    id: other,
    memberships: [{ circle: 'x', role: 'member', joinedLater: false, ...change }],
  })

  it.each<[string, ShareFacts, Viewer, string?]>([
    ['a named person', factsWith({ people: ids }), { id: named }],
    ['a stranger', factsWith(), { id: other }, 'not-in-audience'],
    ['a visitor of a public post', factsWith({ public: true }), {}],
    ['a visitor with the link', factsWith({ link: true }), { hasLink: true }],
    ['a visitor without the link', factsWith({ link: true }), {}, 'not-in-audience'],
    ['a visitor whose link was turned off', factsWith(), { hasLink: true }, 'not-in-audience'],
    ['a member', factsWith(), member()],
    ['a member of another circle', factsWith(), member({ circle: 'y' }), 'not-in-audience'],
    ['a later member', factsWith(), member({ joinedLater: true }), 'joined-later'],
    ['a blocked person', factsWith(), { id: named, isBlocked: true }, 'blocked'],
    ['an excluded person', factsWith({ except: [named, other] }), { id: named }, 'excluded'],
    ['a person beside an excluded one', factsWith({ except: [other] }), { id: named }],
    ['a reader before the start', factsWith({ starts: 6 }), { id: named }, 'not-started'],
    ['a reader at the start', factsWith({ starts: 5 }), { id: named }],
    ['a reader before the end', factsWith({ expires: 6 }), { id: named }],
    ['a reader at the end', factsWith({ expires: 5 }), { id: named }, 'expired'],
    ['a reader of the last view', factsWith({ maxViews: 3 }), { id: named }],
    ['a reader after the last view', factsWith({ maxViews: 2 }), { id: named }, 'view-limit'],
    ['a reader of a post without a policy', { ...factsWith(), policy: undefined }, { id: named }, 'no-policy'],
    ['a reader of a draft', { ...factsWith(), stage: 'draft' }, { id: named }, 'draft'],
    ['the owner of a draft', { ...factsWith(), stage: 'draft' }, { isOwner: true }],
    ['the owner of a revoked post', { ...factsWith(), stage: 'revoked' }, { isOwner: true }, 'revoked'],
  ])('answers whether %s may view it', (_, facts, who, reason) => {
    expect(decide(facts, who, 'view')).toEqual({ allowed: !reason, reason })
  })

  it.each(['view', 'comment'])('refuses a comment if the permission “%s” is off', (action) => {
    const facts = factsWith({ permissions: { ...usual.permissions, [action]: false } })
    expect(decide(facts, { id: named }, 'comment').reason).toBe('not-permitted')
  })

  it('refuses a comment unless a role in one of the circles allows it', () => {
    const memberships = (['viewer', 'member'] as const).map((role) => ({ circle: 'x', role, joinedLater: false }))
    expect(decide(factsWith(), member({ role: 'viewer' }), 'comment').reason).toBe('role')
    expect(decide(factsWith(), { memberships }, 'comment').allowed).toBe(true)
  })

  it('allows no copy of a post with a view limit', () => {
    expect(allowedIn(permissionsOf(factsWith({ maxViews: 3 }), { id: named }))).toEqual(['view', 'react', 'comment'])
  })
})

it('gives a member what both the share and the role allow', () => {
  const permissions = { ...usual.permissions, react: false }
  expect(allowedIn(permissionsInRole(permissions, 'viewer'))).toEqual(['view', 'save'])
  expect(allowedIn(permissionsInRole(permissions, 'member'))).toEqual(['view', 'comment', 'reshare', 'quote', 'save'])
})

it('keeps all that two merged policies have in common', () => {
  const limited = { ...usual, link: true, starts: 1, maxViews: 3 }
  expect(mergePolicies(limited, { ...usual, link: true, public: true, people: [], expires: 9 })).toEqual({
    ...limited,
    expires: 9,
  })
})

it('counts a policy as within another only if it grants no more', () => {
  const wider = { ...usual, people: [other, named] }
  expect([isWithin(usual, wider), isWithin(wider, wider), isWithin(wider, usual)]).toEqual([true, true, false])
})

it('merges two different consent rules to “unanimous”', () => {
  expect([mergeRules('author', 'author'), mergeRules('author', 'majority')]).toEqual(['author', 'unanimous'])
})

it('a policy merged from two sharing policies allows an action only if both of them allow it', async () => {
  let granted = 0
  await fc.assert(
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

it('merges three sharing policies to the same result in any order', async () => {
  await fc.assert(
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
  ['author', [null, 'granted'], true],
  ['author', ['granted', 'withdrawn'], false],
] as const)(
  'under the “%s” consent rule, with the participants’ answers %j, permission to share is %s',
  (rule, answers, expected) => {
    expect(hasConsent(rule, answers)).toBe(expected)
  },
)
