import { afterEach, expect, it, vi } from 'vitest'
import { accounts } from '../../node-core/contract/api/account.ts'
import type { Layer } from './layer.ts'
import { createOffline, type OfflineDeps } from './offline.ts'

afterEach(() => void vi.useRealTimers())

function opening() {
  vi.useFakeTimers()
  const layer = Promise.withResolvers<Layer>()
  const offline = createOffline({
    base: { call: async () => 'node' },
    device: { load: async () => ({}) },
    wanted: () => true,
    load: () => layer.promise,
    install: { begin: async () => {} },
  } as unknown as OfflineDeps)
  const opened = offline.open()
  async function finish() {
    layer.resolve({ client: { call: async () => 'cache' } } as unknown as Layer)
    await opened
  }
  return { offline, finish, ask: () => offline.client.call(accounts['account.get'], {}) }
}

it('sends a request through the cache when that opens soon', async () => {
  const { ask, finish, offline } = opening()
  const answer = ask()
  await vi.advanceTimersByTimeAsync(9000)
  await finish()
  expect([await answer, offline.currentState.version]).toEqual(['cache', 0])
})

it('asks the node directly for as long as the database does not open', async () => {
  const { ask, finish, offline } = opening()
  const answer = ask()
  await vi.advanceTimersByTimeAsync(10_000)
  expect(await answer).toBe('node')
  await finish()
  expect([await ask(), offline.currentState.version]).toEqual(['cache', 1])
})
