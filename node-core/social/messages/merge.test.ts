import { describe, expect, it } from 'vitest'
import { merging } from '../../../tests/kit/store/conflicts.ts'
import { chatLimits } from '../../contract/api/social/chats.ts'
import type { Did } from '../../contract/ids.ts'
import { chatRule } from './merge.ts'
import type { StoredChat } from './stored-chat.ts'

const entry = (name: string, added = 1) => ({ id: `did:key:0123456789${name}` as Did, added, since: 0 })
const [ada, bo, cy] = [entry('ada'), entry('bo'), entry('cy')]
const merge = merging(chatRule, ada.id)
const first: StoredChat = {
  id: 'chat',
  key: 'key',
  name: 'Team',
  owner: ada.id,
  revision: 1,
  members: [ada, bo, cy],
  state: 'active',
  cleared: 0,
}
const at = (revision: number, change: Partial<StoredChat> = {}): StoredChat => ({ ...first, revision, ...change })
/** A roster that neither computer wrote. */
const corrected = (revision: number, change: Partial<StoredChat>) =>
  at(revision, { departed: [], isUnannounced: true, ...change })

function expectInBothOrders(before: StoredChat | undefined, a: StoredChat, b: StoredChat, merged: StoredChat): void {
  expect([merge(before, a, b), merge(before, b, a)]).toEqual([merged, merged])
}

it('counts changes under the names that are already stored', () => {
  expect(chatRule.fields(at(1, { members: [ada] }))).toEqual({ 'name': 'Team', '123456789ada': 1 })
})

describe('the account’s own group', () => {
  it('keeps a removal beside a later renaming, in a new roster without the old signature', () => {
    const [removed, renamed] = [at(2, { members: [ada, bo] }), at(3, { name: 'Pals', signed: Uint8Array.of(1) })]
    expectInBothOrders(first, removed, renamed, corrected(4, { name: 'Pals', members: [ada, bo] }))
  })

  it('keeps a renaming beside a later removal', () => {
    const members = [ada, bo]
    expectInBothOrders(first, at(2, { name: 'Pals' }), at(3, { members }), corrected(4, { name: 'Pals', members }))
  })

  it('keeps an addition beside a later removal of someone else', () => {
    const di = entry('di', 2)
    const [added, removed] = [at(2, { members: [ada, bo, cy, di] }), at(3, { members: [ada, bo] })]
    expectInBothOrders(first, added, removed, corrected(4, { members: [ada, bo, di] }))
  })

  it('announces a replacement of one member by another, which keeps the roster’s size', () => {
    const members = [ada, bo, entry('di', 2)]
    expectInBothOrders(first, at(2, { members }), at(3), corrected(4, { members }))
  })

  it('keeps the last writer’s entry for a member whom neither added again', () => {
    const members = [ada, { ...bo, since: 7 }]
    expect(merge(first, at(3), at(2, { members })).members).toEqual(members)
  })

  it('announces nothing if the later roster is the result', () => {
    const latest = at(3, { name: 'Mates' })
    expectInBothOrders(first, at(2, { name: 'Pals' }), latest, latest)
  })

  it('keeps the later entry of a member whom both computers added again', () => {
    const latest = at(5, { members: [ada, bo, entry('cy', 5)] })
    expectInBothOrders(first, at(4, { members: [ada, bo, entry('cy', 4)] }), latest, latest)
  })

  it('announces a member’s new entry that only the earlier roster has', () => {
    const members = [ada, bo, entry('cy', 3)]
    expectInBothOrders(first, at(3, { members }), at(4), corrected(5, { members }))
  })

  it('keeps a member who was added again after the other computer’s removal', () => {
    const latest = at(4, { members: [ada, bo, entry('cy', 4)] })
    expectInBothOrders(first, at(3, { members: [ada, bo] }), latest, latest)
  })

  it('removes a member whose entry is not later than the removal', () => {
    const [addedAgain, members] = [at(5, { members: [ada, bo, entry('cy', 3)] }), [ada, bo]]
    expectInBothOrders(first, at(3, { members }), addedAgain, corrected(6, { members }))
  })

  it('keeps a removal if the changes are not known', () => {
    expectInBothOrders(undefined, at(2, { members: [ada, bo] }), at(3), corrected(4, { members: [ada, bo] }))
  })

  it('keeps what the later roster says of a departure that both record', () => {
    const departure = (id: string, number: number) => ({ id, last: [['series', number]] }) as never
    const earlier = at(2, { members: [ada], departed: [departure('bo', 1), departure('cy', 1)] })
    const later = at(3, { members: [ada, bo], departed: [departure('cy', 2)] })
    expectInBothOrders(
      first,
      earlier,
      later,
      corrected(4, { members: [ada], departed: [departure('bo', 1), departure('cy', 2)] }),
    )
  })

  it('stays within the limits of a roster', () => {
    function filled(revision: number): StoredChat {
      const names = Array.from({ length: chatLimits.members }, (_, n) => `${revision}-${n}`)
      const members = [ada, ...names.slice(5).map((name) => entry(name, revision))]
      return at(revision, { members, departed: names.map((id) => ({ id, last: [] })) })
    }
    const { members, departed } = merge(first, filled(2), filled(3))
    expect(members).toHaveLength(chatLimits.members)
    expect(departed).toEqual(filled(3).departed)
  })
})

describe('a group that its owner has left on one computer', () => {
  const left = at(2, { state: 'left', owner: cy.id, members: [bo, cy] })

  it('is handed over again, with what the other computer changed', () => {
    const members = [bo, cy, entry('di', 3)]
    const handed = { ...left, members, revision: 4, isUnannounced: true } as const
    expectInBothOrders(first, { ...left, signed: Uint8Array.of(1) }, at(3, { members: [ada, ...members] }), handed)
  })

  it('gets another owner if the other computer removed the successor', () => {
    expect(merge(first, left, at(3, { members: [ada, bo] }))).toMatchObject({ owner: bo.id, members: [bo] })
  })

  it('keeps its successor if nobody remains', () => {
    expect(merge(first, left, at(3, { members: [ada] }))).toMatchObject({ owner: cy.id, members: [] })
  })

  it('does not list the account if the other computer has a later entry for it', () => {
    const ended = { ...left, members: [entry('ada', 2), bo, cy] }
    expect(merge(first, ended, at(3)).members).toEqual([bo, cy])
  })
})

describe('another person’s group', () => {
  const theirs = (revision: number, change: Partial<StoredChat> = {}) => at(revision, { owner: bo.id, ...change })

  it('takes the later roster as it is', () => {
    expectInBothOrders(theirs(1), theirs(2, { members: [ada, bo] }), theirs(3), theirs(3))
  })

  it('takes the last writer’s version of the same roster', () => {
    expect(merge(theirs(1), theirs(1, { state: 'request' }), theirs(1))).toEqual(theirs(1))
  })

  it.each(['left', 'removed'] as const)('stays “%s” beside a later roster', (state) => {
    const ended = theirs(1, { state, members: [bo, cy] })
    expectInBothOrders(theirs(1), ended, theirs(3), ended)
  })

  it('stays left beside a later roster without the account', () => {
    const ended = theirs(1, { state: 'left', members: [bo, cy] })
    expectInBothOrders(theirs(1), ended, theirs(3, { members: [bo] }), ended)
  })

  it('resumes if the account was added again', () => {
    const addedAgain = theirs(3, { members: [entry('ada', 3), bo, cy] })
    expectInBothOrders(theirs(1), theirs(2, { state: 'removed', members: [bo, cy] }), addedAgain, addedAgain)
  })
})

it.each<[string, Partial<StoredChat>, Partial<StoredChat>]>([
  ['a direct chat', { key: '' }, { key: '' }],
  ['a group that both computers have left', { state: 'left' }, { state: 'left' }],
  ['a group that has a new owner', {}, { owner: bo.id }],
])('writes no roster of its own for %s', (_, earlier, later) => {
  expectInBothOrders(first, at(2, { ...earlier, members: [ada, bo] }), at(3, later), at(3, later))
})

it('keeps deleted what either computer deleted of the history', () => {
  const [a, b] = [at(1, { cleared: 5, clearedFrom: { bo: 1, cy: 7 } }), at(1, { cleared: 3, clearedFrom: { bo: 4, di: 2 } })]
  expectInBothOrders(first, a, b, at(1, { cleared: 5, clearedFrom: { bo: 4, cy: 7, di: 2 } }))
})
