import { expect, it } from 'vitest'
import { singleFlight } from './single-flight.ts'

/** Work that ends when the test says so. */
function work() {
  const begun: { signal: AbortSignal; end: (value: number) => void }[] = []
  const ask = singleFlight((signal) => new Promise<number>((end) => void begun.push({ signal, end })))
  return { begun, ask }
}

it('runs once for concurrent callers, and again for later ones', async () => {
  const { begun, ask } = work()
  const all = [ask(), ask(new AbortController().signal), ask()]
  expect(begun).toHaveLength(1)
  begun[0]?.end(1)
  expect(await Promise.all(all)).toEqual([1, 1, 1])
  const later = ask()
  begun[1]?.end(2)
  expect(await later).toBe(2)
})

it('continues when one caller aborts, and stops when all have aborted', async () => {
  const { begun, ask } = work()
  const [one, other] = [new AbortController(), new AbortController()]
  const asked = [ask(one.signal), ask(other.signal)]
  one.abort(new Error('left'))
  await expect(asked[0]).rejects.toThrow('left')
  expect(begun[0]?.signal.aborted).toBe(false)
  other.abort(new Error('left too'))
  await expect(asked[1]).rejects.toThrow('left too')
  expect(begun[0]?.signal.aborted).toBe(true)
  const anew = ask()
  begun[1]?.end(3)
  expect(await anew).toBe(3)
})
