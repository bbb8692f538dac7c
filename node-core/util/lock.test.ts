import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it } from 'vitest'
import { createLock, createLocks } from './lock.ts'

it('runs tasks under a lock in order, and runs the next task after one throws', async () => {
  const lock = createLock()
  const steps: string[] = []
  const failing = lock(async () => {
    steps.push('first starts')
    await new Promise(setImmediate)
    steps.push('first fails')
    throw new Error('failed')
  }).catch(String)
  void lock(() => steps.push('second'))
  expect(steps).toEqual([])
  await lock.idle()
  expect(steps).toEqual(['first starts', 'first fails', 'second'])
  expect(await failing).toBe('Error: failed')
})

it('runs a task that waited for the lock in its own caller’s AsyncLocalStorage context', async () => {
  const lock = createLock()
  const storage = new AsyncLocalStorage()
  const seen = ['a', 'b'].map((name) => storage.run(name, () => lock(() => storage.getStore())))
  expect(await Promise.all(seen)).toEqual(['a', 'b'])
})

it('makes a task wait for a lock with the same key, while a task with a different key runs immediately', async () => {
  const locked = createLocks()
  const held = Promise.withResolvers<void>()
  const steps: string[] = []
  void locked('a', () => held.promise)
  const waiting = locked('a', () => steps.push('a'))
  await locked('b', () => steps.push('b'))
  held.resolve()
  await waiting
  expect(steps).toEqual(['b', 'a'])
})
