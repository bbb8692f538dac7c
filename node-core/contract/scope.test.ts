import { describe, expect, it } from 'vitest'
import { codeOf } from '../../tests/kit/error-code.ts'
import { closedAmong, isOpen, readWithin, requireOpenPosts, type Scope, type Visible } from './scope.ts'

const visible = (open?: number[]): Visible => ({
  open: open && Uint8Array.from(open),
  isWhole: false,
  closedPosts: async () => new Set(['closed']),
})

it('opens only the conversations whose byte is set', () => {
  expect([0, 1, 2].map((local) => isOpen(visible([0, 1]), local))).toEqual([false, true, false])
})

it('opens every conversation to the owner', () => expect(isOpen(visible(), 7)).toBe(true))

describe('closedAmong', () => {
  const copies = [{ from: ['open'] }, { from: ['private'] }]

  it('returns the copies that the check refuses', async () => {
    const openCopies = async (all) => all.map(([source]) => source === 'open')
    expect(await closedAmong({ openCopies }, copies, ({ from }) => from)).toEqual([{ from: ['private'] }])
  })

  it('returns no copy if the scope has no check', async () => {
    expect(await closedAmong({}, copies, ({ from }) => from)).toEqual([])
  })
})

describe('requireOpenPosts', () => {
  it.each([
    [['open'], 'none'],
    [['closed'], 'not-found'],
    [['open', undefined, 'closed'], 'not-found'],
  ])('answers the posts %j with the error %s', async (ids, code) => {
    expect(await codeOf(requireOpenPosts(async () => visible([]), ...ids))).toBe(code)
  })

  it('does not read the scope if no post is named', async () => {
    expect(await codeOf(requireOpenPosts(() => expect.unreachable(), undefined))).toBe('none')
  })
})

describe('readWithin', () => {
  /** Each read moves the scope to its next state, and returns how many reads there were. */
  function readDuring(...states: (number[] | undefined)[]): Promise<number> {
    let reads = 0
    const scope: Scope = async () => visible(states[Math.min(reads, states.length - 1)])
    return readWithin(scope, () => ++reads)
  }

  it('reads once for the owner', async () => expect(await readDuring(undefined)).toBe(1))

  it('reads once if conversations only arrive or open', async () => expect(await readDuring([1, 0, 0], [1, 1, 0, 1])).toBe(1))

  it('reads again if one conversation closes', async () => expect(await readDuring([1, 1], [1, 0])).toBe(2))

  it('reads a third time if another conversation closes', async () => expect(await readDuring([1, 1], [1, 0], [0, 0])).toBe(3))

  it('fails if a conversation closes during each of three reads', async () => {
    await expect(readDuring([1, 1, 1], [1, 1, 0], [1, 0, 0], [0, 0, 0])).rejects.toMatchObject({
      code: 'unavailable',
      detail: expect.stringContaining('Try again'),
    })
  })
})
