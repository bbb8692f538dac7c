import { describe, expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { handlersOf } from '../../../tests/kit/sync/synced-stores.ts'
import type { SyncScope, VectorClock } from '../../contract/api/sync.ts'
import type { SessionId } from '../../contract/method.ts'
import { createAcknowledged } from './acknowledged.ts'

const signal = new AbortController().signal

describe('the record of when each device last synced', () => {
  const writes: Promise<void>[] = []
  const open = (store: TestStore) =>
    createAcknowledged({
      reader: store.reader,
      clock: store.clock,
      write(queries) {
        const written = store.writer.write(queries)
        writes.push(written)
        return written
      },
    })

  it('is updated when a device confirms all events, but written to the database at most once a minute and on close', async () => {
    await using store = await testStore()
    const other = await otherDevice(store, 1)
    const acknowledged = open(store)
    const handlers = handlersOf(store, acknowledged)
    const call = {
      caller: 'session' as const,
      account: store.account.did,
      session: 'a'.repeat(26) as SessionId,
      device: other.did,
      capabilities: ['read', 'write'] as const,
      signal,
    }
    const exchange = (vectorClock = {}) => handlers['sync.exchange']({ cursor: null, vectorClock, changes: [] }, call)
    const { vectorClock } = await exchange()
    // Events count as acknowledged at the next request, not when they are sent.
    expect(await acknowledged.synced(1)).toEqual(new Map())
    store.clock.advance(1000)
    await exchange(vectorClock)
    const first = store.clock.now()
    expect(await acknowledged.synced(1)).toEqual(new Map([[other.did, first]]))
    // Acknowledgements are saved at most once a minute, and on close.
    store.clock.advance(1000)
    await exchange(vectorClock)
    expect(writes).toHaveLength(1)
    await Promise.all(writes)
    expect(await open(store).synced(1)).toEqual(new Map([[other.did, first]]))
    await acknowledged.close()
    expect(await open(store).synced(1)).toEqual(new Map([[other.did, first + 1000]]))
    store.clock.advance(60_000)
    await exchange(vectorClock)
    expect(writes).toHaveLength(3)
    await Promise.all(writes)
    expect(await open(store).synced(1)).toEqual(new Map([[other.did, store.clock.now()]]))
  })

  it('is updated after a device syncs with a filter that leaves out some conversations', async () => {
    await using store = await testStore()
    const other = await otherDevice(store, 1)
    await store.import([1, 2, 3].map((n) => ({ source: 'chatgpt', key: `c${n}`, title: `${n}`, updated: n, messages: [] })))
    const acknowledged = open(store)
    const handlers = handlersOf(store, acknowledged)
    const call = {
      caller: 'session' as const,
      account: store.account.did,
      session: 'a'.repeat(26) as SessionId,
      signal,
      device: other.did,
      capabilities: ['read', 'write'] as const,
    }
    const exchange = (vectorClock: VectorClock, scope: SyncScope) =>
      handlers['sync.exchange']({ cursor: null, vectorClock, changes: [], scope }, call)
    const first = await exchange({}, { recent: 1 })
    expect(first.more).toBe(false)
    const parts = first.events.flatMap(({ chunks }) => chunks)
    expect(parts.filter((part) => part === null)).toHaveLength(2)
    // Nothing is acknowledged yet.
    expect(await acknowledged.synced(1)).toEqual(new Map())
    await exchange(first.vectorClock, { recent: 1 })
    expect(await acknowledged.synced(1)).toEqual(new Map([[other.did, store.clock.now()]]))
    // Changing the scope neither undoes an acknowledgement nor resends events.
    const again = await exchange(first.vectorClock, { conversations: [] })
    expect(again.events).toEqual([])
    expect((await exchange(first.vectorClock, { recent: 3 })).events).toEqual([])
    await acknowledged.close()
  })

  it('is not written for a sync from a session that has no device', async () => {
    await using store = await testStore()
    const acknowledged = open(store)
    const handlers = handlersOf(store, acknowledged)
    await handlers['sync.exchange'](
      { cursor: null, vectorClock: {}, changes: [] },
      { caller: 'session', account: store.account.did, session: 'a'.repeat(26) as SessionId, capabilities: ['read'], signal },
    )
    await acknowledged.close()
    expect(await store.reader.all('SELECT * FROM acknowledged')).toEqual([])
  })
})
