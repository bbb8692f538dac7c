import { expect, it } from 'vitest'
import { createTurns } from './turns.ts'
import { RANK } from './waits.ts'

/** The first upload lasts until `release`, so that the others wait for their turn. */
function setUp() {
  const turns = createTurns()
  const { promise, resolve: release } = Promise.withResolvers<void>()
  void turns.take(RANK.rest, () => promise)
  const uploaded: string[] = []
  const take = (name: string, rank: number, mayYield = false): Promise<boolean> =>
    turns.take(rank, async () => void uploaded.push(name), { mayYield })
  return { turns, release, uploaded, take }
}

it('uploads withdrawals first, then people’s words, then the rest', async () => {
  const { release, uploaded, take } = setUp()
  const all = [
    take('receipt', RANK.rest),
    take('post', RANK.words),
    take('revocation', RANK.withdrawal),
    take('reply', RANK.words),
  ]
  release()
  await Promise.all(all)
  expect(uploaded).toEqual(['revocation', 'post', 'reply', 'receipt'])
})

it('hands back the uploads that may yield once a withdrawal has left', async () => {
  const { release, uploaded, take } = setUp()
  const all = [take('post', RANK.words, true), take('large post', RANK.words), take('revocation', RANK.withdrawal, true)]
  release()
  expect(await Promise.all(all)).toEqual([false, true, true])
  expect(uploaded).toEqual(['revocation', 'large post'])
})

it('still uploads a waiting post when a withdrawal’s upload fails', async () => {
  const { turns, release, take } = setUp()
  const post = take('post', RANK.words, true)
  const revocation = turns.take(RANK.withdrawal, () => Promise.reject(new Error('refused')))
  release()
  await expect(revocation).rejects.toThrow('refused')
  expect(await post).toBe(true)
})
