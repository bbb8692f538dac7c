import { expect, it } from 'vitest'
import { createWorkPolicy } from './work-policy.ts'

const works = ['sync', 'files', 'maintenance'] as const
const allowedOf = (workPolicy: ReturnType<typeof createWorkPolicy>) => works.filter((work) => workPolicy.allows(work))
const never = new AbortController().signal

it('limits background work to sync in power-saving mode, to maintenance when sync is off, and to nothing when paused', () => {
  const workPolicy = createWorkPolicy()
  expect(allowedOf(workPolicy)).toEqual(['sync', 'files', 'maintenance'])
  workPolicy.set({ level: 'saving', sync: true })
  expect(allowedOf(workPolicy)).toEqual(['sync'])
  workPolicy.set({ level: 'normal', sync: false })
  expect(allowedOf(workPolicy)).toEqual(['maintenance'])
  workPolicy.set({ level: 'saving', sync: false })
  expect(allowedOf(workPolicy)).toEqual([])
  workPolicy.set({ level: 'paused', sync: true })
  expect(allowedOf(workPolicy)).toEqual([])
  workPolicy.set({ level: 'normal', sync: true })
  expect(allowedOf(workPolicy)).toEqual(['sync', 'files', 'maintenance'])
})

it('aborts file transfers when power-saving mode starts, and lets waiting transfers proceed when the mode ends', async () => {
  const workPolicy = createWorkPolicy()
  let looks = 0
  workPolicy.onPollRequest(() => looks++)
  const before = workPolicy.during('files')
  workPolicy.set({ level: 'saving', sync: true })
  expect(before.aborted).toBe(true)
  expect(workPolicy.during('sync').aborted).toBe(false)
  const received: string[] = []
  const waits = workPolicy.when('files', never).then(() => received.push('files'))
  await workPolicy.when('sync', never)
  workPolicy.set({ level: 'saving', sync: true })
  await workPolicy.when('sync', never)
  expect(received).toEqual([])
  expect(looks).toBe(0)
  workPolicy.set({ level: 'normal', sync: true })
  await waits
  expect(looks).toBe(1)
  expect(workPolicy.during('files').aborted).toBe(false)
})

it('stops waiting for paused background work to be allowed again when the caller’s AbortSignal fires', async () => {
  const workPolicy = createWorkPolicy()
  workPolicy.set({ level: 'paused', sync: true })
  const stop = new AbortController()
  const waits = workPolicy.when('sync', stop.signal)
  stop.abort()
  await waits
  await workPolicy.when('sync', stop.signal)
  expect(workPolicy.allows('sync')).toBe(false)
})
