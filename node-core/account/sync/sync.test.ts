/** Two nodes of one person: what they say to each other, over real HTTP too, and what they make of broken answers. */
import { setImmediate } from 'node:timers/promises'
import { decode, encode } from '@ipld/dag-cbor'
import { beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { startHttpServer } from '../../../tests/kit/nodes/http-server.ts'
import { dumpRows, dumpShown } from '../../../tests/kit/store/library-dump.ts'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { handlersOf, outboundOf, rootOf, transportOf } from '../../../tests/kit/sync/synced-stores.ts'
import { httpPeerTransport } from '../../adapters/peer-http/transport.ts'
import type { SignedEvent, SyncResponse } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import { createWakeups } from '../../log/tail.ts'
import type { PeerTransport } from '../../ports/peer-transport.ts'
import { runSyncLoop, type SyncReport, syncDelays, syncOnce, unknownPeer } from './outbound.ts'

const signal = new AbortController().signal
let first: TestStore
let second: TestStore
beforeEach(async () => {
  first = forTest(await testStore())
  second = forTest(await testStore({ replicaOf: first }))
})
const message = (id: string, text: string) => ({
  id,
  parent: null,
  role: 'user' as const,
  parts: [{ type: 'text' as const, text }],
})
const conversation = (key: string, text = key) => ({
  source: 'chatgpt' as const,
  key,
  title: key,
  messages: [message('m', text)],
})
const exchange = (transport: PeerTransport, request: object) =>
  transport.ask('/api/v1/sync', encode({ cursor: null, vectorClock: {}, changes: [], ...request }), signal)
const answerOf = async (transport: PeerTransport, request: object) =>
  decode<SyncResponse>((await exchange(transport, request)).body)
const same = async () => {
  expect(await rootOf(second)).toBe(await rootOf(first))
  expect(await dumpShown(second)).toEqual(await dumpShown(first))
  expect(await dumpRows(second)).toEqual(await dumpRows(first))
}

describe('two nodes that sync', () => {
  it('hold the same data after syncing changes made on both sides, and transfer nothing in the next sync', async () => {
    await first.import([conversation('a', 'apples'), conversation('b')])
    await second.import([conversation('b', 'pears'), conversation('c')])
    await first.call('conversations.edit', { conversation: first.idOf({ source: 'chatgpt', key: 'b' }), title: 'Mine' })
    const state = unknownPeer()
    const parts = outboundOf(second, transportOf(first))
    const report = await syncOnce(parts, state, signal)
    expect(report).toMatchObject({ equal: true, refused: [] })
    expect(report.pulled).toBeGreaterThan(0)
    expect(report.pushed).toBeGreaterThan(0)
    await same()
    expect(await syncOnce(parts, state, signal)).toEqual({ pulled: 0, pushed: 0, refused: [], equal: true, lacks: 0 })
    // found on both
    expect((await second.call('search.find', { q: 'apples' })).items).toHaveLength(1)
  })

  it('split the transfer into HTTP responses of under 2.5 MB each when there are 40 large conversations', async () => {
    await using transport = await startHttpServer({
      handlers: handlersOf(first),
      accounts: [first.account.did],
      checkOutputs: false,
    })
    const { accessToken } = await transport.signIn(first.account.did)
    const large = Array.from({ length: 40 }, (_, n) => conversation(`c${n}`, `${n} `.repeat(30_000)))
    for (const one of large) await first.import([one])
    await second.import([conversation('own')])
    const asked: number[] = []
    const http = httpPeerTransport(`http://127.0.0.1:${transport.port}`, async () => accessToken)
    const counted: PeerTransport = {
      async ask(...call) {
        const answer = await http.ask(...call)
        asked.push(answer.body.length)
        return answer
      },
    }
    expect(await syncOnce(outboundOf(second, counted), unknownPeer(), signal)).toMatchObject({ equal: true, refused: [] })
    await same()
    expect(asked.length).toBeGreaterThan(3)
    // A response exceeds the page size by at most one event.
    expect(Math.max(...asked)).toBeLessThan(2_500_000)
  })

  it('can exchange events encoded as JSON over HTTP', async () => {
    await using transport = await startHttpServer({ handlers: handlersOf(first), accounts: [first.account.did] })
    const { accessToken: token } = await transport.signIn(first.account.did)
    const [event] = await eventsOf(first)
    const asJson = await transport.ask('/api/v1/sync', { method: 'POST', token, body: '{}' })
    expect(asJson.status).toBe(200)
    const { events, newCursor, vectorClock, merkleRoot, more, rejected } = asJson.json()
    expect(Buffer.from(events[0].envelope, 'base64url')).toEqual(Buffer.from(event?.envelope ?? []))
    expect(newCursor).toMatchObject({ seq: 2, epoch: expect.stringMatching(/^[\w-]{22}$/) })
    expect({ vectorClock, more, rejected }).toEqual({
      vectorClock: { [first.account.did]: 1, [first.account.device]: 1 },
      more: false,
      rejected: [],
    })
    expect(Buffer.from(merkleRoot, 'base64url').toString('hex')).toBe(await rootOf(first))
    // Events received as JSON can be sent back as JSON, and the node recognizes them.
    const back = await transport.ask('/api/v1/sync', {
      method: 'POST',
      token,
      body: JSON.stringify({ changes: events, cursor: newCursor }),
    })
    expect(back.json()).toMatchObject({ rejected: [], events: [] })
    for (const body of [
      '[1]',
      '{"changes":[{"envelope":"*","chunks":[]}]}',
      '{"cursor":{"epoch":"AA","seq":1}}',
      '{"vectorClock":{"x":1}}',
    ])
      expect((await transport.ask('/api/v1/sync', { method: 'POST', token, body })).status, body).toBe(400)
    const cbor = await transport.ask('/api/v1/sync', {
      method: 'POST',
      token,
      headers: { 'content-type': 'application/cbor' },
      body: new Uint8Array([0xff]),
    })
    expect(cbor.status).toBe(400)
  })

  it('both still have a conversation when one node undoes the import while the other imports the conversation again', async () => {
    const parts = outboundOf(second, transportOf(first))
    const { id } = await first.import([conversation('a', 'apples')])
    await first.import([{ ...conversation('a'), messages: [message('other', 'pears')] }])
    await syncOnce(parts, unknownPeer(), signal)
    await second.import([conversation('a', 'apples')])
    await first.undo(id)
    expect(await syncOnce(parts, unknownPeer(), signal)).toMatchObject({ equal: true })
    await same()
    expect((await first.call('search.find', { q: 'apples' })).items).toHaveLength(1)
  })

  it('fail with “forbidden” when a node with read-only access pushes events', async () => {
    await second.import([conversation('own')])
    const report = syncOnce(outboundOf(second, transportOf(first, ['read'])), unknownPeer(), signal)
    await expect(report).rejects.toMatchObject({ code: 'forbidden' })
  })
})

describe('a node that receives a sync request', () => {
  it('picks events by the client’s vector clock when the client’s cursor is from another node or past the end of the log', async () => {
    await first.import([conversation('a')])
    const transport = transportOf(first)
    const whole = await answerOf(transport, {})
    expect(whole.events.length).toBeGreaterThan(2)
    const { vectorClock, newCursor } = whole
    expect((await answerOf(transport, { cursor: newCursor })).events).toEqual([])
    expect((await answerOf(transport, { vectorClock })).events).toEqual([])
    for (const cursor of [
      { epoch: new Uint8Array(16), seq: newCursor.seq },
      { ...newCursor, seq: newCursor.seq + 1 },
    ]) {
      expect((await answerOf(transport, { cursor })).events).toEqual(whole.events)
      expect((await answerOf(transport, { cursor, vectorClock })).events).toEqual([])
    }
    const partly = { ...vectorClock, [first.account.device]: 1 }
    expect((await answerOf(transport, { vectorClock: partly })).events).toEqual(whole.events.slice(2))
  })

  it('sends events in causal order', async () => {
    const other = await otherDevice(first, 1)
    await first.writer.accept(1, [other.grant], 'any')
    for (let n = 0; n < 300; n++) {
      await first.writer.append(1, [{ type: 'imports.undone', parts: [{ import: new Uint8Array(16) }] }])
      if (n % 3 === 0) await first.writer.accept(1, [other.make('future.thing', [n])], 'any')
    }
    const all = await eventsOf(first)
    expect((await second.writer.accept(1, all, 'none')).filter(({ code }) => code)).toEqual([])
    expect(all).toHaveLength((await first.events()).length)
    // a client that holds some of one chain and nothing of the other
    const some = await eventsOf(first, { [first.account.did]: 1, [first.account.device]: 150 })
    expect(some).toHaveLength(all.length - 151)
    // The same events and parts arrive in the same order.
    const reported = (events: readonly SignedEvent[]) =>
      events.map(({ envelope, chunks }) =>
        [envelope, ...chunks].map((bytes) => bytes && Buffer.from(bytes).toString('hex')).join(),
      )
    const wanted = new Set(reported(some))
    expect(reported(some)).toEqual(reported(all).filter((one) => wanted.has(one)))
  })

  it('responds with an error code and an index into the request for each rejected event', async () => {
    const other = await otherDevice(first, 1)
    const fine = other.make('future.thing', [1])
    const changes = [
      { envelope: other.grant.envelope, chunks: [...other.grant.chunks] },
      { envelope: fine.envelope, chunks: [new Uint8Array(3)] },
      { envelope: new Uint8Array(3), chunks: [] },
    ]
    const { rejected } = await answerOf(transportOf(first), { changes })
    expect(rejected).toMatchObject([
      { change: 1, code: 'event-chunks', retryable: false },
      { change: 2, event: null, code: 'event-not-canonical', retryable: false },
    ])
  })
})

describe('a failing sync', () => {
  it('rejects with “unavailable” on a truncated response, and a retry leaves both nodes with the same data', async () => {
    await second.import([conversation('a')])
    await first.import([conversation('b')])
    const whole = transportOf(first)
    let calls = 0
    const broken: PeerTransport = {
      async ask(...call) {
        const answer = await whole.ask(...call)
        return ++calls % 2 === 0 ? { ...answer, body: answer.body.subarray(0, answer.body.length >> 1) } : answer
      },
    }
    const state = unknownPeer()
    await expect(syncOnce(outboundOf(second, broken), state, signal)).rejects.toMatchObject({ code: 'unavailable' })
    expect(await syncOnce(outboundOf(second, transportOf(first)), state, signal)).toMatchObject({ equal: true })
    await same()
  })

  /** Fills the first store with several pages of another device's events. */
  const fillPages = async () => {
    const other = await otherDevice(first, 1)
    const large = Array.from({ length: 20 }, () => other.make('future.thing', [first.random(200_000)]))
    await first.writer.accept(1, [other.grant, ...large], 'any')
    return other.did
  }

  it('does not resend accepted events in the next sync after the peer disconnects between two responses', async () => {
    const state = unknownPeer()
    await syncOnce(outboundOf(second, transportOf(first)), state, signal)
    const did = await fillPages()
    await second.import([conversation('own')])
    const parts = outboundOf(second, transportOf(first))
    const clocks: (number | undefined)[] = []
    const { peer } = parts
    parts.peer = {
      ...peer,
      async exchange(request, ...more) {
        clocks.push(request.vectorClock[did])
        if (clocks.length === 4) throw new VivimError('unavailable')
        return await peer.exchange(request, ...more)
      },
    }
    await expect(syncOnce(parts, state, signal)).rejects.toMatchObject({ code: 'unavailable' })
    // Each page is requested with the current vector clock, so that the peer need not scan earlier pages.
    expect(clocks).toEqual([undefined, undefined, expect.any(Number), expect.any(Number)])
    expect(await syncOnce(outboundOf(second, transportOf(first)), state, signal)).toMatchObject({ equal: true, pushed: 0 })
    await same()
  })

  it('rejects with storage-full on a full disk, but only after all pending writes have finished', async () => {
    await fillPages()
    const parts = outboundOf(second, transportOf(first))
    const { peer } = parts
    const next = Promise.withResolvers<void>()
    let waiting = 0
    let calls = 0
    const failed = syncOnce(
      {
        ...parts,
        // The first page fails before the next one arrives.
        peer: { ...peer, exchange: async (...call) => await setImmediate(await peer.exchange(...call)) },
        async accept() {
          if (++calls === 1) throw new VivimError('storage-full')
          waiting++
          await next.promise
          waiting--
          return []
        },
      },
      unknownPeer(),
      signal,
    ).catch((error: unknown) => ({ error, waiting }))
    while (waiting === 0) await setImmediate()
    await setImmediate()
    next.resolve()
    expect(await failed).toMatchObject({ error: { code: 'storage-full' }, waiting: 0 })
  })

  it('rejects a future-dated event, which a later sync accepts once the receiving node’s clock has caught up', async () => {
    const other = await otherDevice(first, 1)
    await first.writer.accept(1, [other.grant], 'any')
    first.clock.advance(200_000)
    const ahead = other.make('future.thing', [1], { time: [first.clock.now() + 200_000, 0] })
    await first.writer.accept(1, [ahead], 'any')
    first.clock.advance(-200_000)
    const state = unknownPeer()
    const parts = outboundOf(second, transportOf(first))
    const early = await syncOnce(parts, state, signal)
    expect(early.refused).toMatchObject([{ by: 'here', code: 'event-clock-ahead' }])
    expect(early.equal).toBe(false)
    first.clock.advance(200_000)
    expect(await syncOnce(parts, state, signal)).toMatchObject({ equal: true, pulled: 1, refused: [] })
  })

  it('returns the device and sequence number at which the two nodes hold conflicting events', async () => {
    const other = await otherDevice(first, 1)
    const shared = [other.grant, ...[1, 2, 3, 4].map((n) => other.make('future.thing', [n]))]
    for (const store of [first, second]) await store.writer.accept(1, shared, 'any')
    const next = { seq: 6, prev: shared.at(-1)?.signed.id ?? null }
    const [here, there] = [other.forge('future.thing', ['here'], next), other.forge('future.thing', ['there'], next)]
    await first.writer.accept(1, [here], 'any')
    await second.writer.accept(1, [there], 'any')
    const report = await syncOnce(outboundOf(second, transportOf(first)), unknownPeer(), signal)
    expect(report).toMatchObject({ equal: true, fork: { device: other.did, seq: 6 } })
  })
})

describe('continuous sync with another node', () => {
  it('retries with exponential back-off while the peer is unreachable, then syncs each local change once the peer is back', async () => {
    const wakeups = createWakeups()
    const ended = new AbortController()
    const waits: number[] = []
    const reports: SyncReport[] = []
    const whole = transportOf(first)
    let failing = 12
    const transport: PeerTransport = {
      async ask(...call) {
        if (failing > 0) throw new VivimError('unavailable')
        return whole.ask(...call)
      },
    }
    await runSyncLoop(
      outboundOf(second, transport),
      {
        changed: (signal) => wakeups.next(1, signal),
        randomFraction: () => 0,
        wait: (milliseconds, signal) =>
          new Promise((resolve) => {
            if (failing === 0) {
              // Waits until there is something new.
              signal.addEventListener('abort', () => resolve(), { once: true })
              return
            }
            waits.push(milliseconds)
            failing--
            resolve()
          }),
        onReport(report) {
          reports.push(report)
          if (reports.length === 1) void second.import([conversation('new')]).then(() => wakeups.wake(1))
          else ended.abort()
        },
      },
      ended.signal,
    )
    expect(waits.slice(0, 4)).toEqual([500, 1000, 2000, 4000])
    expect(waits).toHaveLength(12)
    expect(Math.max(...waits)).toBe(syncDelays.most / 2)
    expect(reports.map(({ equal }) => equal)).toEqual([true, true])
    expect(reports[1]?.pushed).toBeGreaterThan(0)
    await same()
  })
})
