import { expect, it } from 'vitest'
import { testStore } from '../../../tests/kit/store/store.ts'
import { accounts } from '../../contract/api/account.ts'
import { everything } from '../../contract/owner-scope.ts'
import { statusHandlers } from './status.ts'

it('counts the uptime from before the status feature was created, even if the clock is set back an hour', async () => {
  await using store = await testStore()
  const { account, clock } = store
  const [started, startedMonotonic] = [clock.now(), clock.monotonic()]
  clock.advance(2000)
  const handlers = statusHandlers({
    clock,
    reader: store.reader,
    writer: store.writer,
    keysOf: store.keyring.keysOf,
    keychain: store.keychain,
    blobs: store.blobs,
    accountDeps: store.accountDeps,
    find: store.accountOf,
    missing: [],
    version: '1',
    instance: account.device,
    reach: 'machine',
    started,
    startedMonotonic,
    address: () => null,
    jobs: { counts: () => ({ running: 0, waiting: 0 }) },
    integrity: () => ({ state: 'sound', checked: null, problems: [] }),
    stagingBytes: async () => 0,
    nodes: async () => [],
    clockTrouble: async () => undefined,
    commandOptions: () => '',
    host: { create: async () => account },
  })
  clock.advance(3000)
  clock.advance(-3_600_000)
  const call = {
    caller: 'local',
    capabilities: [],
    account: account.did,
    scope: everything,
    signal: new AbortController().signal,
  } as const
  expect(accounts['status.get'].output.parse(await handlers['status.get']({}, call))).toMatchObject({ uptime: 5 })
})
