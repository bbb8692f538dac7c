import { expect, it } from 'vitest'
import { testStore } from '../../../tests/kit/store/store.ts'
import { backfillerOf, clocksOf, outboundOf, rootOf, scopesOf, transportOf } from '../../../tests/kit/sync/synced-stores.ts'
import { syncHandlers } from './handlers.ts'
import { syncOnce, unknownPeer } from './outbound.ts'
import { createStalledDevices } from './stalled-devices.ts'

it('marks a device as stalled when the device rejects the same events in four syncs, until a later sync succeeds', async () => {
  await using host = await testStore()
  await using old = await testStore({ replicaOf: host, seed: 'old' })
  const stalled = createStalledDevices()
  const handlers = syncHandlers({
    reader: host.reader,
    keysOf: host.keyring.keysOf,
    accountOf: host.accountOf,
    accept: host.writer.accept,
    backfiller: backfillerOf(host),
    scopes: scopesOf(host),
    clocks: clocksOf(host),
    stalled,
  })
  const { signal } = new AbortController()
  const { did: account, device } = old.account
  const deps = outboundOf(old, transportOf(host))
  deps.peer.exchange = (request) =>
    handlers['sync.exchange'](request, { caller: 'session', account, device, capabilities: ['write'], signal })
  const state = unknownPeer()
  for (let n = 0; n < 4; n++) await syncOnce(deps, state, signal)
  expect(stalled.has(device)).toBe(false)

  await host.call('library.capture', { text: 'from a newer version' })
  const outdated: typeof deps = {
    ...deps,
    accept: async (_, events) => events.map(() => ({ code: 'event-schema' })),
  }
  for (let n = 0; n < 4; n++) await syncOnce(outdated, state, signal)
  expect(stalled.has(device)).toBe(true)

  await syncOnce(deps, state, signal)
  expect(stalled.has(device)).toBe(false)
  expect(await rootOf(old)).toBe(await rootOf(host))
})
