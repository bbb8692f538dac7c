import { describe, expect, it } from 'vitest'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createSendGate } from './send-gate.ts'
import type { MemberList } from './types.ts'

const [me, owner, member, stranger] = ['me', 'owner', 'member', 'stranger'] as [Did, Did, Did, Did]
const readers = new Set([me, owner, member])
const circles: Record<string, MemberList> = {
  circle: { kind: 'circle', owner, readers, removers: [owner] },
  own: { kind: 'circle', owner: me, readers, removers: [] },
}
const chats: Record<string, MemberList> = {
  chat: { kind: 'chat', owner, readers, removers: [owner] },
  direct: { kind: 'direct', owner, readers, removers: [] },
}

function setUp({ isHeld = false, isUndecided = false, isIndexed = true } = {}) {
  const waits: string[] = []
  const asked: unknown[][] = []
  const records = () => ({
    isUndecided: async () => isUndecided,
    assertIndexed: () => (isIndexed ? Promise.resolve() : Promise.reject(new VivimError('unavailable'))),
  })
  const repair = {
    collected: async () => waits.push('whole'),
    collectedOrTimeout: async () => waits.push('limited'),
    isCollected: async () => false,
  }
  const sources = [circles, chats].map((lists) => ({ find: async (_: Did, id: string) => lists[id] }))
  const gate = createSendGate({ records } as never, { repair } as never, sources as never, (...question) => {
    asked.push(question)
    return isHeld ? 'away' : undefined
  })
  return { gate, waits, asked }
}

describe('verdict', () => {
  it.each([
    ['circle', member, 'send', 'wait'],
    ['chat', member, 'send', 'wait'],
    ['direct', member, 'send', 'send'],
    ['circle', owner, 'send', 'send'],
    ['circle', stranger, 'drop', 'drop'],
    ['unknown', member, 'drop', 'drop'],
  ])('for the list “%s” and the recipient “%s” is %s, or %s during a hold', async (group, who, usually, held) => {
    expect(await setUp().gate.verdict(me, group, who)).toBe(usually)
    expect(await setUp({ isHeld: true }).gate.verdict(me, group, who)).toBe(held)
  })

  it('fails while the records cannot be read', async () => {
    await expect(setUp({ isIndexed: false }).gate.verdict(me, 'circle', member)).rejects.toMatchObject({ code: 'unavailable' })
  })

  it('names the owner only when it asks about a chat’s hold', async () => {
    const { gate, asked } = setUp()
    for (const group of ['circle', 'chat']) await gate.verdict(me, group, member)
    expect(asked).toEqual([
      [me, 'circle', undefined],
      [me, 'chat', owner],
    ])
  })
})

it.each([
  ['circle', {}, false],
  ['circle', { isHeld: true }, true],
  ['circle', { isUndecided: true }, true],
  ['unknown', {}, true],
])('isHeld for the list “%s” in the state %j is %s', async (group, state, isHeld) => {
  expect(await setUp(state).gate.isHeld(me, group)).toBe(isHeld)
})

describe('settled', () => {
  it.each([
    ['each time if someone else can remove members', ['direct', 'circle'], 2],
    ['only the first time for a list that nobody else can change', ['own'], 1],
    ['never for a direct chat', ['direct'], 0],
    ['never for an unknown group', ['unknown'], 0],
  ])('waits for the mailbox %s', async (_, groups, count) => {
    const { gate, waits } = setUp()
    await gate.settled(me, groups)
    await gate.settled(me, groups)
    expect(waits).toEqual(Array(count).fill('whole'))
  })

  it.each([
    ['circle', false],
    ['own', false],
    ['direct', true],
  ])('with unread mail, isSettled for the list “%s” is %s', async (group, isSettled) => {
    expect(await setUp().gate.isSettled(me, [group])).toBe(isSettled)
  })

  it('does not count a user’s limited wait as a reading of the mailbox', async () => {
    const { gate, waits } = setUp()
    await gate.settled(me, ['own'], { isUserWaiting: true })
    await gate.settled(me, ['own'])
    expect(waits).toEqual(['limited', 'whole'])
  })
})
