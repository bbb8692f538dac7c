import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { liveServer } from '../../../tests/kit/sync/live-sync.ts'
import { otherDevice } from '../../../tests/kit/sync/other-device.ts'
import type { IncomingEvent } from '../../log/accept/check.ts'

const conversation = (key: string, text = key) => ({
  source: 'chatgpt' as const,
  key,
  title: key,
  messages: [{ id: 'm', parent: null, role: 'user' as const, parts: [{ type: 'text' as const, text }] }],
})
const text = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64url')
const asJson = ({ envelope, chunks }: IncomingEvent) => ({
  envelope: text(envelope),
  chunks: chunks.map((one) => one && text(one)),
})

let store: TestStore
let node: Awaited<ReturnType<typeof liveServer>>
beforeEach(async () => {
  store = forTest(await testStore())
  node = forTest(await liveServer(store))
})
afterEach(() => expect(node.faults).toEqual([]))

describe('sync over a live connection', () => {
  it('answers a sync request, then pushes each new event once', async () => {
    using live = await node.connect()
    live.send('sync', {}, 1)
    const first = await live.next()
    expect(first).toMatchObject({ type: 'sync', id: 1, payload: { more: false, rejected: [] } })
    expect(first.payload.events.length).toBeGreaterThan(0)

    const output: number[] = []
    for (const key of ['a', 'b']) {
      await store.import([conversation(key)])
      node.tell()
      for (;;) {
        const { type, id, payload } = await live.next()
        expect([type, id]).toEqual(['sync', undefined])
        output.push(payload.events.length)
        // The pushed events are all that the node holds, so their count matches its vector clock.
        const own = store.account.device
        const before = first.payload.vectorClock[own] ?? 0
        if (before + output.reduce((sum, one) => sum + one, 0) === payload.vectorClock[own] && !payload.more) break
      }
    }
    node.tell()
    live.send('sync', { vectorClock: {}, cursor: null }, 2)
    expect(await live.next()).toMatchObject({ id: 2 })
  })

  it('rejects events from a read-only client, and does not echo a writing client’s events back to that client', async () => {
    const other = await otherDevice(store, 1)
    const changes = [other.grant, other.make('future.thing', ['x'])].map(asJson)
    using reader = await node.connect(['read'])
    reader.send('sync', { changes }, 1)
    expect(await reader.next()).toMatchObject({ type: 'error', id: 1, payload: { code: 'forbidden' } })

    using live = await node.connect()
    const start = { vectorClock: { [other.did]: 2 } }
    live.send('sync', { ...start, changes }, 2)
    const { payload } = await live.next()
    expect(payload.vectorClock[other.did]).toBe(2)
    node.tell()
    await store.writer.accept(1, [other.make('future.thing', ['y'])], 'any')
    node.tell()
    const pushed = await live.next()
    expect(pushed.payload.events).toHaveLength(1)
    expect(pushed.payload.vectorClock[other.did]).toBe(3)
  })

  it('pushes no new events to a client while the client is still fetching pages of older events', async () => {
    for (let n = 0; n < 30; n++) await store.import([conversation(`c${n}`, `${n} `.repeat(30_000))])
    using live = await node.connect()
    live.send('sync', {}, 0)
    let answer = await live.next()
    expect(answer.payload.more).toBe(true)
    node.tell()
    for (let id = 1; answer.payload.more; id++) {
      live.send('sync', { cursor: answer.payload.newCursor }, id)
      answer = await live.next()
      // Only responses arrive, with no push in between.
      expect(answer.id).toBe(id)
    }
    await store.import([conversation('new')])
    node.tell()
    expect((await live.next()).payload.events.length).toBeGreaterThan(0)
  })

  it('tells the client to fetch more (“more: true”, no events) when a new event is too large for a WebSocket message', async () => {
    using live = await node.connect()
    live.send('sync', {}, 1)
    await live.next()
    const other = await otherDevice(store, 1)
    const large = other.make(
      'future.thing',
      Array.from({ length: 20 }, (_, n) => `${n}`.padEnd(200_000, '.')),
    )
    await store.writer.accept(1, [other.grant, large], 'any')
    node.tell()
    const { payload } = await live.next()
    expect(payload).toMatchObject({ events: [], more: true })
    expect(payload.vectorClock[other.did]).toBe(2)
    live.send('sync', { cursor: payload.newCursor, vectorClock: payload.vectorClock }, 2)
    expect(await live.next()).toMatchObject({ id: 2, payload: { more: false } })
    // An event too large for a message must be fetched with an HTTP request.
    live.send('sync', { cursor: payload.newCursor, vectorClock: { ...payload.vectorClock, [other.did]: 1 } }, 3)
    expect(await live.next()).toMatchObject({ id: 3, payload: { code: 'too-large' } })
  })

  it('rejects a message that is not a valid sync request', async () => {
    using live = await node.connect()
    for (const payload of [null, 'x', { cursor: 1 }, { vectorClock: { x: 1 } }, { changes: [{}] }, { more: 1 }]) {
      live.send('sync', payload, 1)
      expect(await live.next()).toMatchObject({ type: 'error', payload: { code: 'bad-request' } })
    }
  })
})
