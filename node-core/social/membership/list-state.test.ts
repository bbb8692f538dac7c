import { expect, it } from 'vitest'
import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { doubtedUntil, type ListEvent, nextState } from './list-state.ts'
import type { Hold } from './types.ts'

const [me, owner, a, b, former] = ['me', 'owner', 'a', 'b', 'former'] as [Did, Did, Did, Did, Did]
const theirs = { owner, others: [owner, a, b], removers: [owner] }
const own = { owner: me, others: [a, b], removers: [] }

type Step = [day: number, event: ListEvent]
const gap = (day: number): Step => [day, { kind: 'gap' }]
const read = (day: number): Step => [day, { kind: 'review', mailbox: 'read' }]
const offline = (day: number): Step => [day, { kind: 'review', mailbox: 'unreachable' }]
const sure = (day: number, who: Did, sent = day): Step => [day, { kind: 'answer', who, answer: 'sure', sent: sent * DAY }]

const stateAfter = (steps: Step[], group: typeof theirs, first?: Hold) =>
  steps.reduce((hold, [day, event]) => nextState(hold, event, { account: me, group, now: day * DAY }), first)?.reason ?? 'current'

it.each<[string, Step[], string]>([
  ['no gap and no traffic', [read(19), read(38), read(57)], 'current'],
  ['a gap', [gap(22), read(22)], 'away'],
  ['the owner’s answer, with mail still unread', [gap(22), sure(23, owner)], 'away'],
  ['the owner’s answer', [gap(22), sure(23, owner), read(23)], 'current'],
  ['an answer that was written during the next gap', [gap(22), gap(44), sure(44, owner, 39), read(44)], 'current'],
  ['an answer that was written before the hold began', [gap(22), sure(22, owner, 5), read(22)], 'current'],
  ['an answer that is as old as the retention', [gap(22), sure(22, owner, 2), read(22)], 'current'],
  ['a replayed answer that is older than the retention', [gap(22), sure(22, owner, 1), read(22)], 'away'],
  ['an answer that a gap follows', [gap(22), sure(23, owner), gap(44), read(44)], 'away'],
  ['a former member’s answer', [gap(22), sure(22, former), read(25)], 'away'],
  ['one member’s answer and one day', [gap(22), sure(22, a), read(23)], 'away'],
  ['one member’s answer and two days', [gap(22), sure(22, a), read(24)], 'current'],
  ['one member’s answer and a gap', [gap(22), sure(22, a), gap(44), read(44)], 'away'],
  ['two members’ answers', [gap(22), sure(22, a), sure(22, b), read(22)], 'current'],
  ['29 days of silence', [gap(22), gap(44), read(51)], 'away'],
  ['30 days of silence with a return in them', [gap(22), gap(44), read(52)], 'current'],
  ['30 days, while the mailbox cannot be reached', [gap(22), offline(52)], 'away'],
])('judges a member’s list after %s', (_, steps, state) => expect(stateAfter(steps, theirs)).toBe(state))

it('keeps a list that nobody else can change current through a gap', () => expect(stateAfter([gap(22)], own)).toBe('current'))

it.each<[string, Step[], string]>([
  ['answers from before the restore', [sure(11, a, 9), sure(11, b, 9), read(11)], 'restored'],
  ['answers that waited in the mailbox', [sure(13, a, 11), sure(13, b, 11)], 'current'],
  ['one of two answers', [sure(11, a), read(14)], 'restored'],
  ['all answers, with mail still unread', [sure(11, a), sure(11, b)], 'current'],
  ['two answers with a gap between them', [sure(11, a), gap(32), sure(32, b), read(32)], 'restored'],
  ['30 days of silence', [read(25), read(40)], 'current'],
  ['30 days that end in a gap, in which the answers expired', [gap(45), read(45), read(60), read(74)], 'restored'],
  ['30 days of silence after a gap', [gap(45), read(60), read(75)], 'current'],
])('judges a restored owner’s list after %s', (_, steps, state) =>
  expect(stateAfter(steps, own, { reason: 'restored', since: 10 * DAY, answers: {} })).toBe(state),
)

it.each<[string, Hold['reason'], typeof theirs, Hold['answers'], number, number | undefined]>([
  ['a member who got no answer', 'away', theirs, {}, 0, 40],
  ['a member who got no answer after a later gap', 'away', theirs, {}, 25, 55],
  ['a member who got an answer', 'away', theirs, { [a]: 'sure' }, 0, undefined],
  ['a restored member', 'restored', theirs, {}, 0, 40],
  ['an owner who was away', 'away', { ...own, removers: [a] }, {}, 0, 40],
  ['a restored owner', 'restored', { ...own, removers: [a] }, {}, 0, undefined],
])('says until which day the list of %s stays in doubt', (_, reason, group, answers, lastGap, day) => {
  const until = doubtedUntil({ reason, since: 10 * DAY, answers }, lastGap * DAY, { account: me, group, now: 26 * DAY })
  expect(until).toBe(day && day * DAY)
})
