import { describe, expect, it } from 'vitest'
import { mergedBothWays, merging } from '../../../../tests/kit/store/conflicts.ts'
import type { Did } from '../../../contract/ids.ts'
import { defaultPermissions } from '../../../contract/social/policy.ts'
import { consentHistories } from '../store/collections.ts'
import { shareRule } from './merge-shares.ts'
import type { Snapshot, StoredShare } from './share-record.ts'

const [ada, bo, cy] = ['ada', 'bo', 'cy'] as [Did, Did, Did]
const merge = merging(shareRule, ada)
const limits = { starts: null, expires: null, maxViews: null }
const policy = {
  public: false,
  link: true,
  circles: [],
  people: [bo, cy],
  except: [],
  permissions: defaultPermissions(false),
  ...limits,
}

/** The share as it was saved at `time`, with a package of its own. */
function savedAt(time: number, source: object = {}, change: Partial<StoredShare> = {}, digest = 'digest'): StoredShare {
  const snapshot = {
    time,
    digest,
    source: { items: ['chat'], ...source },
    selection: { count: 1, hash: 'hash' },
    content: { units: [] },
    truncated: false,
    package: { blob: `blob ${time}` },
  }
  return { draft: false, snapshot, policy, epochs: {}, rule: 'author', stakeholders: [], ...change } as StoredShare
}
const first = savedAt(1)
const revoked = { ...first, snapshot: undefined, revokedTitle: 'Title', revokedFrom: ['chat'] }

function unappliedOf({ snapshot }: StoredShare, facts: object = {}) {
  const { source, content, truncated, package: stored } = snapshot as Snapshot
  return { source, content, truncated, package: stored, texts: [], selects: false, ...facts }
}
function expectInBothOrders(before: StoredShare | undefined, a: StoredShare, b: StoredShare, merged: object): void {
  expect([merge(before, a, b), merge(before, b, a)]).toEqual([merged, merged])
}

it('counts changes under the names that are already stored', () => {
  expect(Object.keys(shareRule.fields(revoked))).toEqual(['content', 'selection', 'title', 'comment', 'warning'])
})

describe('content', () => {
  const later = savedAt(3, { comment: 'Later' })

  it.each<[string, StoredShare, object]>([
    ['a redaction', savedAt(2, { redact: ['secret'] }), {}],
    ['a change of the text alone', savedAt(2, {}, {}, 'other digest'), {}],
    ['an omission', savedAt(2, { omit: ['unit'] }), { selects: true }],
    ['new texts', savedAt(2, { title: 'New', comment: 'Earlier', warning: 'New' }), { texts: ['title', 'warning'] }],
  ])('keeps the later content, with %s of the earlier still to apply', (_, earlier, facts) => {
    expectInBothOrders(first, earlier, later, { ...later, unapplied: [unappliedOf(earlier, facts)] })
  })

  it('compares the text of two versions with the same choices', () => {
    const [earlier, grown] = [savedAt(2, {}, {}, 'one digest'), savedAt(3, {}, {}, 'another digest')]
    expectInBothOrders(first, earlier, grown, { ...grown, unapplied: [unappliedOf(earlier)] })
  })

  it('applies no selection that only the later version changed', () => {
    const [before, earlier] = [savedAt(1, { omit: ['unit'] }), savedAt(2, { omit: ['unit'], redact: ['secret'] })]
    expectInBothOrders(before, earlier, later, { ...later, unapplied: [unappliedOf(earlier)] })
  })

  it('lets one computer lift a redaction that the other only carried along', () => {
    const before = savedAt(1, { redact: ['secret'] })
    expectInBothOrders(before, before, later, later)
  })

  it('keeps that redaction if the changes are not known', () => {
    const earlier = savedAt(1, { redact: ['secret'] })
    expectInBothOrders(undefined, earlier, later, { ...later, unapplied: [unappliedOf(earlier)] })
  })

  it('has nothing to apply if both made the same change', () => {
    expectInBothOrders(first, savedAt(2, { comment: 'Later' }), later, later)
  })

  it('takes the last writer’s content if both have the same time', () => {
    expect(merge(first, savedAt(3, { comment: 'Other' }), later).snapshot).toEqual(later.snapshot)
  })

  it('keeps what was sent, with the restrictions but not the texts of a later draft', () => {
    const draft = savedAt(4, { title: 'Unconfirmed', redact: ['secret'] }, { draft: true })
    expectInBothOrders(first, draft, later, { ...later, unapplied: [unappliedOf(draft)] })
  })

  it('keeps each restriction of an earlier merge once', () => {
    const [a, b, c] = [4, 5, 6].map((time) => unappliedOf(savedAt(time)))
    const withUnapplied = (...unapplied: object[]) => ({ ...first, unapplied }) as StoredShare
    expect(merge(first, withUnapplied(a, b), withUnapplied(b, c)).unapplied).toEqual([a, b, c])
  })
})

it.each([
  ['a sent share', {}],
  ['a draft', { draft: true }],
])('keeps no content of a revoked share beside an edit of %s', (_, change) => {
  const edited = savedAt(2, { comment: 'New' }, { ...change, unapplied: [unappliedOf(first)] })
  expectInBothOrders(first, revoked, edited, revoked)
})

it.each<[string, Partial<StoredShare>, Partial<StoredShare>, Partial<StoredShare>?]>([
  ['audience', { policy: { ...policy, people: [bo] } }, {}],
  ['guests’ replies', { guestReplies: false }, { guestReplies: true }],
  ['consent rule', { rule: 'unanimous' }, {}],
])('keeps the stricter %s of the version whose content lost', (_, strict, loose) => {
  expectInBothOrders(first, savedAt(1, {}, strict), savedAt(2, {}, loose), savedAt(2, {}, strict))
})

it('lets guests reply if both versions do', () => {
  const open = savedAt(1, {}, { guestReplies: true })
  expect(merge(first, open, open).guestReplies).toBe(true)
})

it('keeps each circle’s earliest epoch, so that later members stay out', () => {
  const [a, b] = [savedAt(1, {}, { epochs: { x: 1, y: 4 } }), savedAt(1, {}, { epochs: { x: 2, z: 5 } })]
  expectInBothOrders(first, a, b, { ...first, epochs: { x: 1, y: 4, z: 5 } })
})

it('asks everyone whose consent either version needs, once', () => {
  const asking = (...ids: Did[]) => ({ ...first, stakeholders: ids.map((id) => ({ id, reason: 'quoted' })) }) as StoredShare
  expect(merge(first, asking(ada, bo), asking(bo, cy))).toEqual(asking(ada, bo, cy))
})

it('keeps a withdrawal of consent that only one computer received', () => {
  const answer = (answer: 'granted' | 'withdrawn', time: number) => ({ answer, time, terms: '', statement: new Uint8Array() })
  const [granted, withdrawn] = [answer('granted', 1), answer('withdrawn', 2)]
  const without = { share: 'share', from: bo, answers: [granted] }
  const withIt = { ...without, answers: [granted, withdrawn] }
  expect(mergedBothWays(consentHistories, without, withIt)).toEqual([withIt, withIt])
})
