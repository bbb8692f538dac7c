import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { fakeClock, testScheduler } from '../../../tests/kit/clock.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { createEraser } from './eraser.ts'

/** Starts an eraser, as a node does. Its timers run only in `wait`. */
function start(store: TestStore) {
  const clock = fakeClock()
  const { scheduler, errors, advance } = testScheduler(clock)
  const running = new Set<Promise<unknown>>()
  const tracked = (work: () => Promise<unknown>) => () => {
    const done = work().finally(() => running.delete(done))
    running.add(done)
    return done
  }
  const seen = { leftovers: 0, purgedAt: [] as number[], errors }
  const nextPurge: (() => Promise<unknown>)[] = []
  const eraser = createEraser(store.account.id, {
    reader: store.reader,
    clock,
    tasks: {
      cancel: scheduler.cancel,
      run: (key, work) => scheduler.run(key, tracked(work)),
      soon: (key, delay, work) => scheduler.soon(key, delay, tracked(work)),
    },
    write: store.writer.write,
    eraseLeftovers: async () => void seen.leftovers++,
    async purge() {
      await nextPurge.shift()?.()
      seen.purgedAt.push(clock.monotonic() / 1000)
    },
  })
  async function settle(): Promise<void> {
    do await setImmediate()
    while (running.size > 0)
  }
  return {
    seen,
    nextPurge,
    finish: eraser.finish,
    async commit(change: (store: TestStore) => Promise<unknown>): Promise<void> {
      await change(store)
      eraser.wake()
      await settle()
    },
    async wait(seconds: number): Promise<void> {
      for (let second = 0; second < seconds; second++) {
        advance(1000)
        await settle()
      }
    },
  }
}
const createNote = (store: TestStore) => store.call('notes.create', { text: 'short-lived' })
const createAndDelete = async (store: TestStore) => await store.call('notes.delete', { note: (await createNote(store)).id })

it('purges once, five seconds after the last of several deletions', async () => {
  await using store = await testStore()
  const { commit, wait, seen } = start(store)
  for (let n = 0; n < 4; n++) {
    await commit(createAndDelete)
    await wait(3)
  }
  await wait(120)
  expect(seen.purgedAt).toEqual([14])
})

it('purges 45 seconds after the oldest unpurged deletion, while deletions continue', async () => {
  await using store = await testStore()
  const { commit, wait, seen } = start(store)
  for (let n = 0; n < 25; n++) {
    await commit(createAndDelete)
    await wait(4)
  }
  expect(seen.purgedAt).toEqual([45, 93])
})

it('does not postpone a purge for changes that delete nothing', async () => {
  await using store = await testStore()
  const { commit, wait, seen } = start(store)
  await commit(createAndDelete)
  for (let n = 0; n < 4; n++) {
    await wait(3)
    await commit(createNote)
  }
  expect(seen.purgedAt).toEqual([5])
})

it('looks for leftovers as soon as a note is written, without a purge', async () => {
  await using store = await testStore()
  const { commit, finish, seen } = start(store)
  await commit(createNote)
  await finish()
  expect(seen).toMatchObject({ leftovers: 1, purgedAt: [] })
})

it('purges at once on request, also a deletion of which it has not been told', async () => {
  await using store = await testStore()
  const { finish, wait, seen } = start(store)
  await createAndDelete(store)
  await finish()
  await wait(60)
  expect(seen.purgedAt).toEqual([0])
})

it('purges after a restart only if the node was killed before the purge', async () => {
  await using store = await testStore()
  await start(store).commit(createAndDelete)
  for (const expected of [[0], []]) {
    const { finish, seen } = start(store)
    await finish()
    expect(seen.purgedAt).toEqual(expected)
  }
})

it('retries a purge that failed', async () => {
  await using store = await testStore()
  const { commit, wait, nextPurge, seen } = start(store)
  nextPurge.push(() => Promise.reject(new Error('disk full')))
  await commit(createAndDelete)
  await wait(10)
  expect([seen.errors.length, seen.purgedAt.length]).toEqual([1, 1])
})

it('purges again when a note is deleted during a purge', async () => {
  await using store = await testStore()
  const { finish, nextPurge, seen } = start(store)
  await createAndDelete(store)
  nextPurge.push(() => createAndDelete(store))
  for (let n = 0; n < 3; n++) await finish()
  expect(seen.purgedAt).toHaveLength(2)
})
