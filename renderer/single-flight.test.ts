import { expect, it } from 'vitest'
import { singleFlight } from './single-flight.ts'

/** Work that ends when the test says so. */
function work() {
  const started: { signal: AbortSignal; end: (value: number) => void }[] = []
  const ask = singleFlight((signal) => new Promise<number>((end) => void started.push({ signal, end })))
  return { started, ask }
}

it('runs a task once for concurrent callers, and runs the task again for a caller that arrives after completion', async () => {
  const { started, ask } = work()
  const all = [ask(), ask(new AbortController().signal), ask()]
  expect(started).toHaveLength(1)
  started[0]?.end(1)
  expect(await Promise.all(all)).toEqual([1, 1, 1])
  const later = ask()
  started[1]?.end(2)
  expect(await later).toBe(2)
})

it('aborts a task shared by several callers only when every caller has aborted', async () => {
  const { started, ask } = work()
  const [one, other] = [new AbortController(), new AbortController()]
  const asked = [ask(one.signal), ask(other.signal)]
  one.abort(new Error('left'))
  await expect(asked[0]).rejects.toThrow('left')
  expect(started[0]?.signal.aborted).toBe(false)
  other.abort(new Error('left too'))
  await expect(asked[1]).rejects.toThrow('left too')
  expect(started[0]?.signal.aborted).toBe(true)
  const fresh = ask()
  started[1]?.end(3)
  expect(await fresh).toBe(3)
})
