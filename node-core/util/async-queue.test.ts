import { expect, it } from 'vitest'
import { createAsyncQueue } from './async-queue.ts'

async function overflowed(overflow: 'end' | 'drop-oldest' | 'fail') {
  const queue = createAsyncQueue<number>(2, overflow)
  for (const value of [0, 1, 2, 3]) queue.put(value)
  queue.end()
  return await Array.fromAsync(queue.read())
}

it('ends, drops the oldest value or throws when a queue overflows, according to the queue’s overflow option', async () => {
  expect(await overflowed('end')).toEqual([0, 1, 2])
  expect(await overflowed('drop-oldest')).toEqual([2, 3])
  await expect(overflowed('fail')).rejects.toMatchObject({ code: 'connection-behind' })
})

it('resolves a pending read with the next queued value, and ends the read when its signal aborts', async () => {
  const queue = createAsyncQueue<number>(2, 'end')
  const stop = new AbortController()
  const reader = queue.read(stop.signal)
  const first = reader.next()
  queue.put(1)
  expect((await first).value).toBe(1)
  const second = reader.next()
  stop.abort()
  expect((await second).done).toBe(true)
})

it('calls the consumer’s callback with each value added before the queue ends, and with none added afterwards', () => {
  const queue = createAsyncQueue<string>(2, 'end')
  const seen: string[] = []
  queue.put('waiting')
  queue.deliver(
    (value) => seen.push(value),
    () => seen.push('over'),
  )
  queue.put('later')
  queue.end()
  queue.put('too late')
  expect(seen).toEqual(['waiting', 'later', 'over'])
})
