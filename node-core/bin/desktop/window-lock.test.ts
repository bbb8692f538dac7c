import { expect, it } from 'vitest'
import { createWindowLock } from './window-lock.ts'

const settled = () => new Promise<void>((resolve) => setImmediate(resolve))

it('ends the API session before confirming that the app’s windows are locked, and starts a new session on unlock', async () => {
  const lock = createWindowLock()
  const stop = new AbortController()
  const seen: string[] = []
  const kept = lock.keep(
    async (until) => {
      seen.push('begun')
      await new Promise<void>((resolve) => until.addEventListener('abort', () => resolve(), { once: true }))
      await settled()
      seen.push('over')
    },
    () => void seen.push('told'),
    stop.signal,
  )
  await settled()
  lock.set(true)
  lock.set(true)
  await settled()
  await settled()
  expect(seen).toEqual(['begun', 'over', 'told'])
  lock.set(false)
  await settled()
  // Unlocked again before the session was over: it is told all the same, and another begins.
  lock.set(true)
  lock.set(false)
  await settled()
  await settled()
  expect(seen.slice(3)).toEqual(['begun', 'over', 'told', 'begun'])
  stop.abort()
  await kept
  expect(seen.slice(7)).toEqual(['over'])
})

it('starts no API session when the app’s windows were locked before the node was ready', async () => {
  const lock = createWindowLock()
  const stop = new AbortController()
  lock.set(true)
  let started = 0
  const kept = lock.keep(
    async () => void started++,
    () => undefined,
    stop.signal,
  )
  await settled()
  expect(started).toBe(0)
  stop.abort()
  await kept
})
