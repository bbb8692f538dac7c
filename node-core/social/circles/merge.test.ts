import { describe, expect, it } from 'vitest'
import { mergedBothWays, merging } from '../../../tests/kit/store/conflicts.ts'
import type { Did } from '../../contract/ids.ts'
import { posts } from './anonymous/store.ts'
import { circleRule } from './merge.ts'
import type { Member, StoredCircle } from './rules.ts'

const [ada, bo, cy] = ['ada', 'bo', 'cy'].map((name) => `did:key:0123456789${name}`) as [Did, Did, Did]
const merge = merging(circleRule, ada)
const owner: Member = { id: ada, role: 'owner', state: 'active', version: 1, since: 0 }
const member: Member = { id: bo, role: 'member', state: 'active', version: 1, since: 1 }
const settings = { name: 'Team', description: '', visibility: 'private', history: true, anonymous: true, rotateDays: 30 } as const
const first: StoredCircle = {
  id: 'circle',
  nonce: 'nonce',
  owner: ada,
  settings: { ...settings, version: 1 },
  members: [owner, member],
  epoch: { id: 'epoch', number: 1, created: 0, roster: 'roster' },
}
const withSettings = (change: Partial<StoredCircle['settings']>) => ({ ...first, settings: { ...first.settings, ...change } })
const withBo = (change: Partial<Member>) => ({ ...first, members: [owner, { ...member, ...change }] })

function expectInBothOrders(before: StoredCircle | undefined, a: StoredCircle, b: StoredCircle, merged: StoredCircle): void {
  expect([merge(before, a, b), merge(before, b, a)]).toEqual([merged, merged])
}

it('counts changes under the names that are already stored', () => {
  expect(circleRule.fields(first)).toEqual({ ...settings, '123456789ada': 'owner' })
})

describe('settings', () => {
  it('keeps the changes to different settings under a new version', () => {
    const merged = { ...withSettings({ name: 'Pals', visibility: 'visible', version: 4 }), unannounced: [] }
    expectInBothOrders(
      first,
      withSettings({ name: 'Pals', version: 3 }),
      withSettings({ visibility: 'visible', version: 2 }),
      merged,
    )
  })

  it.each([
    [{ visibility: 'secret' }, { visibility: 'visible' }],
    [{ rotateDays: 3 }, { rotateDays: 90 }],
  ] as const)('prefers %j to %j, which has the higher version', (strict, loose) => {
    const merged = { ...withSettings({ ...strict, version: 4 }), unannounced: [] }
    expectInBothOrders(first, withSettings({ ...strict, version: 2 }), withSettings({ ...loose, version: 3 }), merged)
  })

  it.each(['history', 'anonymous'] as const)('turns “%s” off if both computers changed it', (name) => {
    const [off, on] = [withSettings({ [name]: false, version: 2 }), withSettings({ version: 3 })]
    const conflict = { account: ada, changedBy: () => 'both' as const }
    expect(circleRule.combine(off, on, conflict).settings[name]).toBe(false)
  })

  it('announces nothing if the higher version is the result', () => {
    const latest = withSettings({ rotateDays: 3, version: 3 })
    expectInBothOrders(first, withSettings({ rotateDays: 9, version: 2 }), latest, latest)
  })

  it('takes the higher version if the changes are not known', () => {
    const latest = withSettings({ name: 'Pals', version: 3 })
    expectInBothOrders(undefined, withSettings({ rotateDays: 3, version: 2 }), latest, latest)
  })
})

describe('a removal', () => {
  const removal = { state: 'removed', version: 2, since: 2 } as const

  it.each<[string, Partial<Member>]>([
    ['two changes of role', { role: 'admin' }],
    ['a membership that began in the same epoch', { since: 2 }],
    ['an invitation that began in the same epoch', { state: 'invited', since: 2, began: 2 }],
  ])('is repeated with a higher version than %s', (_, change) => {
    const merged = { ...withBo({ ...removal, version: 4 }), unannounced: [bo] }
    expectInBothOrders(first, withBo(removal), withBo({ ...change, version: 3 }), merged)
  })

  it.each<[string, Partial<Member>]>([
    ['an invitation in a later epoch', { state: 'invited', since: 3, began: 3 }],
    ['an invitation of release 0.2.0', { state: 'invited' }],
    ['a later removal', removal],
    ['a later removal that still says when the membership began', { ...removal, began: 1 }],
  ])('gives way to %s', (_, change) => {
    const latest = withBo({ ...change, version: 3 })
    expectInBothOrders(first, withBo(removal), latest, latest)
  })

  it('stays unannounced through a further merge', () => {
    const unannounced = { ...first, unannounced: [cy] }
    expectInBothOrders(first, unannounced, first, unannounced)
  })

  it('joins the removals that are still unannounced', () => {
    const [older, newer] = [withBo(removal), withBo({ version: 3 })]
    expect(merge(first, { ...older, unannounced: [cy] }, { ...newer, unannounced: [bo] }).unannounced).toEqual([cy, bo])
  })

  it('is repeated only by the owner', () => {
    const latest = withBo({ role: 'admin', version: 3 })
    expect(merging(circleRule, cy)(first, withBo(removal), latest)).toEqual(latest)
  })
})

describe('roles', () => {
  const [viewer, admin] = [withBo({ role: 'viewer', version: 2 }), withBo({ role: 'admin', version: 3 })]

  it('repeats the lower of two new roles with a higher version', () => {
    expectInBothOrders(first, viewer, admin, { ...withBo({ role: 'viewer', version: 4 }), unannounced: [] })
  })

  it('keeps a promotion if the other computer left the role alone', () => expectInBothOrders(first, first, admin, admin))

  it('takes the higher version if the changes are not known', () => expectInBothOrders(undefined, viewer, admin, admin))

  it('does not give a member who joined again the role of the earlier membership', () => {
    const joinedAgain = withBo({ role: 'admin', version: 4, since: 3 })
    expectInBothOrders(first, viewer, joinedAgain, joinedAgain)
  })
})

it('keeps a member whom only one computer added', () => {
  const larger = { ...first, members: [owner, member, { ...member, id: cy }] }
  expectInBothOrders(first, first, larger, larger)
})

it('keeps an anonymous post deleted when another computer has stored its text', () => {
  const post = { id: 'post', circle: 'circle', time: 1, text: 'Regretted' }
  const deleted = { ...post, text: null }
  expect(mergedBothWays(posts, post, deleted)).toEqual([deleted, deleted])
})
