/**
 * Everything that a forger, a broken program, a bad disk or an old copy may bring about: each has its name, holds nothing
 * else up, and loses nothing that was acknowledged. Given to a node, and fetched by one.
 */
import { decode, encode } from '@ipld/dag-cbor'
import { beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { dumpRows } from '../../../tests/kit/store/library-dump.ts'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { type MadeEvent, otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { idsOf } from '../../../tests/kit/sync/sync-simulator.ts'
import { outboundOf, rootOf, transportOf } from '../../../tests/kit/sync/synced-stores.ts'
import type { SignedEvent, SyncResponse } from '../../contract/api/sync.ts'
import type { ErrorCode } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { IncomingEvent } from '../../log/accept/check.ts'
import { digestOf } from '../../log/encoding/cid.ts'
import { limits } from '../../log/encoding/envelope.ts'
import { verifyLog } from '../../log/verify.ts'
import type { PeerTransport } from '../../ports/peer-transport.ts'
import { syncOnce, unknownPeer } from './outbound.ts'

type Other = Awaited<ReturnType<typeof otherDevice>>
const signal = new AbortController().signal
let first: TestStore
let second: TestStore
let other: Other
beforeEach(async () => {
  first = forTest(await testStore())
  second = forTest(await testStore({ replicaOf: first }))
  other = await otherDevice(first, 1)
  for (const store of [first, second]) await store.writer.accept(1, [other.grant], 'any')
})

const tag = (name: string) => [{ target: { conversation: new Uint8Array(16) }, tag: name, on: true }]
const forged = (fields: object, parts: unknown[] = tag('x'), type = 'library.tagged') => other.forge(type, parts, fields)
const altered = (made: MadeEvent, change: (bytes: Buffer) => Uint8Array): IncomingEvent => ({
  ...made,
  envelope: Uint8Array.from(change(Buffer.from(made.envelope))),
})
const asSent = ({ envelope, chunks }: IncomingEvent): SignedEvent => ({ envelope, chunks: [...chunks] })
const ask = async (store: TestStore, request: object): Promise<SyncResponse> => {
  const body = encode({ cursor: null, vectorClock: {}, changes: [], ...request })
  return decode<SyncResponse>((await transportOf(store).ask('/api/v1/sync', body, signal)).body)
}
/** A node that gives these beside what it holds. */
const giving = (store: TestStore, events: readonly IncomingEvent[]): PeerTransport => ({
  async ask(...call) {
    const answer = await transportOf(store).ask(...call)
    if (!call[0].endsWith('/sync')) return answer
    const message = decode<SyncResponse>(answer.body)
    return { ...answer, body: encode({ ...message, events: [...message.events, ...events.map(asSent)] }) }
  },
})
const sound = async () => {
  for (const store of [first, second])
    expect((await verifyLog(store.reader, store.account, store.keys.sealer, signal)).problems).toEqual([])
}
const same = async () => {
  expect(await rootOf(second)).toBe(await rootOf(first))
  expect(await dumpRows(second)).toEqual(await dumpRows(first))
  await sound()
}

const rows: [what: string, make: () => IncomingEvent, code: ErrorCode][] = [
  ['an event of arbitrary bytes', () => ({ envelope: new Uint8Array(40).fill(7), chunks: [] }), 'event-not-canonical'],
  [
    'an envelope with a trailing byte',
    () => altered(forged({}), (bytes) => Buffer.concat([bytes, Buffer.of(0)])),
    'event-not-canonical',
  ],
  [
    'a non-minimal number encoding',
    // After the map header, the version and the key `seq`.
    () => altered(forged({}), (bytes) => Buffer.concat([bytes.subarray(0, 8), Buffer.of(0x18), bytes.subarray(8)])),
    'event-not-canonical',
  ],
  [
    'an event with a changed byte',
    () =>
      altered(forged({}), (bytes) => {
        bytes[bytes.indexOf('library.tagged') + 8] = 'T'.charCodeAt(0)
        return bytes
      }),
    'event-signature',
  ],
  ['an event signed by another key', () => other.forge('library.tagged', tag('x'), {}, other.root), 'event-signature'],
  ['an event of another account', () => forged({ owner: other.did }), 'event-not-granted'],
  [
    'an event beyond its device’s capabilities',
    () => forged({}, [{ device: other.did, name: 'x' }], 'device.renamed'),
    'event-not-granted',
  ],
  ['an event after a gap in the sequence', () => forged({ seq: 9 }), 'event-missing-cause'],
  ['an event with the wrong predecessor', () => forged({ prev: new Uint8Array(32) }), 'event-fork'],
  ['an event dated before its predecessor', () => forged({ time: [5, 0] }), 'event-sequence'],
  [
    'an event dated too far in the future',
    () => forged({ time: [first.clock.now() + limits.clockAheadMs + 1, 0] }),
    'event-clock-ahead',
  ],
  [
    'an event that depends on an unknown event',
    () => forged({ deps: [{ device: first.account.did, seq: 7, id: new Uint8Array(32) }] }),
    'event-missing-cause',
  ],
  ['an otherwise invalid event that reuses a sequence number', () => forged({ seq: 1, prev: null }), 'event-fork'],
  [
    'a forged event that reuses a sequence number',
    () => other.forge('x.y', [1], { seq: 1, prev: null }, other.root),
    'event-signature',
  ],
  ['a payload that violates its schema', () => forged({}, [{ tag: 7 }]), 'event-schema'],
  ['a substituted payload', () => ({ ...forged({}), chunks: [Buffer.from('no')] }), 'event-chunks'],
  ['an event with a missing payload', () => ({ ...forged({}), chunks: [] }), 'event-chunks'],
  ['a payload that is too large', () => forged({}, [new Uint8Array(300_000)], 'future.thing'), 'event-too-large'],
  [
    'an event with too many parts',
    () => {
      const made = forged({ chunks: Array.from({ length: 1001 }, (_, n) => Uint8Array.from({ length: 32 }, () => n & 255)) })
      return { ...made, chunks: [] }
    },
    'event-too-large',
  ],
  ['a device event without its payload', () => ({ ...forged({}, [1], 'device.renamed'), chunks: [null] }), 'event-chunks'],
]

describe.each(rows)('bad sync input: %s', (_, make, code) => {
  it('is rejected when pushed to a node, without affecting other events', async () => {
    const held = await eventsOf(first)
    const bad = asSent(make())
    const fine = other.make('library.tagged', tag('fine'))
    const { rejected } = await ask(first, { changes: [bad, asSent(fine)] })
    expect(rejected.map((one) => [one.change, one.code])).toEqual([[0, code]])
    expect(await eventsOf(first)).toEqual([...held, asSent(fine)])
    await syncOnce(outboundOf(second, transportOf(first)), unknownPeer(), signal)
    await same()
  })

  it('is rejected when a node fetches it from a peer, and the valid events still sync', async () => {
    await first.writer.append(1, [{ type: 'imports.undone', parts: [{ import: new Uint8Array(16) }] }])
    const report = await syncOnce(outboundOf(second, giving(first, [make()])), unknownPeer(), signal)
    expect(new Set(report.refused.map((one) => `${one.by} ${one.code}`))).toEqual(new Set([`here ${code}`]))
    expect(report.equal).toBe(true)
    await same()
  })
})

describe('sync under network and peer faults', () => {
  const several = () => [1, 2, 3].map((n) => other.make('library.tagged', tag(`t${n}`)))

  it('returns a retryable error when an event arrives before its predecessor, and accepts the event when resent', async () => {
    const [one, two, three] = several().map(asSent)
    const { rejected, vectorClock } = await ask(first, { changes: [three, one, two] })
    expect(rejected).toMatchObject([{ change: 0, code: 'event-missing-cause', retryable: true }])
    expect(vectorClock[other.did]).toBe(3)
    expect((await ask(first, { changes: [three] })).rejected).toEqual([])
  })

  it('stores an event only once when the event is pushed several times', async () => {
    const events = several().map(asSent)
    for (let n = 0; n < 3; n++) expect((await ask(first, { changes: [...events, ...events] })).rejected).toEqual([])
    expect((await ask(first, {})).vectorClock[other.did]).toBe(4)
    await sound()
  })

  it('fails with “unavailable” on a truncated response, and the next sync fetches all the events', async () => {
    await first.writer.accept(1, several(), 'any')
    for (const part of [0, 0.3, 0.9]) {
      const cut: PeerTransport = {
        async ask(...call) {
          const answer = await transportOf(first).ask(...call)
          return { ...answer, body: answer.body.subarray(0, Math.floor(answer.body.length * part)) }
        },
      }
      await expect(syncOnce(outboundOf(second, cut), unknownPeer(), signal)).rejects.toMatchObject({ code: 'unavailable' })
    }
    expect(await syncOnce(outboundOf(second, transportOf(first)), unknownPeer(), signal)).toMatchObject({
      equal: true,
      pulled: 3,
    })
    await same()
  })

  it('sends the whole log when a client’s sync cursor is from another node or beyond the end of the log', async () => {
    await first.writer.accept(1, several(), 'any')
    const whole = await ask(first, {})
    for (const cursor of [
      { epoch: new Uint8Array(16), seq: whole.newCursor.seq },
      { ...whole.newCursor, seq: 1_000_000 },
    ])
      expect((await ask(first, { cursor })).events).toEqual(whole.events)
  })
})

it('fills in a missing payload only if it is valid, and not during a rebuild', async () => {
  const junk = Buffer.from('no')
  const events: IncomingEvent[] = [
    other.make('library.tagged', [{ tag: 7 }]),
    { ...other.make('library.tagged', [], { chunks: [digestOf(junk)] }), chunks: [junk] },
    other.make('library.tagged', tag('fine')),
  ]
  expect((await ask(first, { changes: events.map(({ envelope }) => ({ envelope, chunks: [null] })) })).rejected).toEqual([])
  const fill = async () =>
    Promise.all(
      events.map(({ chunks }) =>
        first.writer.refill(
          1,
          chunks.filter((one) => one !== null),
        ),
      ),
    )
  await first.storage.transaction((tx) => tx.run('UPDATE projection SET position = 0'))
  expect(await fill()).toEqual([0, 0, 0])
  await first.rebuild()
  expect(await fill()).toEqual([0, 0, 1])
})

it('answers storage-full when the disk fills during a push of events, and accepts the remaining events once there is room', async () => {
  const pages = async (most: number) => first.storage.transaction((tx) => tx.get(`PRAGMA max_page_count = ${most}`))
  const { page_count: used } = (await first.storage.get<{ page_count: number }>('PRAGMA page_count')) ?? { page_count: 0 }
  await pages(used + 300)
  const events = Array.from({ length: 120 }, () => other.make('future.thing', [first.random(20_000)])).map(asSent)
  const answer = await transportOf(first).ask('/api/v1/sync', encode({ changes: events }), signal)
  expect(JSON.parse(Buffer.from(answer.body).toString())).toMatchObject({ code: 'storage-full', retryable: true })
  const held = (await ask(first, {})).vectorClock[other.did] ?? 0
  expect(held).toBeGreaterThan(1)
  expect(held).toBeLessThan(121)
  await sound()
  await pages(1_000_000)
  expect((await ask(first, { changes: events.slice(held - 1) })).rejected).toEqual([])
  await syncOnce(outboundOf(second, transportOf(first)), unknownPeer(), signal)
  await same()
})

it('rejects an event that a device wrote after being revoked, both on the revoking node and on a synced node', async () => {
  const fine = other.make('library.tagged', tag('fine'))
  await first.writer.accept(1, [fine], 'any')
  const { id, envelope } = fine.signed
  const revoked = { type: 'device.revoked' as const, parts: [{ device: other.did, seq: envelope.seq, id }] }
  await first.writer.append(1, [revoked], { did: first.account.did, key: other.root })
  const late = asSent(other.make('library.tagged', tag('late')))
  expect((await ask(first, { changes: [late] })).rejected).toMatchObject([{ code: 'event-revoked', retryable: false }])
  await syncOnce(outboundOf(second, transportOf(first)), unknownPeer(), signal)
  expect((await ask(second, { changes: [late] })).rejected).toMatchObject([{ code: 'event-revoked' }])
  await same()
})

it('rejects an event with “event-fork” when a different event from the same device has the same sequence number', async () => {
  const one = other.forge('library.tagged', tag('one'))
  const [first1, second1] = [one, other.forge('library.tagged', tag('another'))]
  expect((await ask(first, { changes: [asSent(first1)] })).rejected).toEqual([])
  const more = other.forge('library.tagged', tag('more'), { seq: 3, prev: second1.signed.id, time: [first.clock.now() + 9, 0] })
  const { rejected } = await ask(first, { changes: [asSent(second1), asSent(more)] })
  expect(rejected).toMatchObject([
    { code: 'event-fork', retryable: false },
    { code: 'event-fork', retryable: false },
  ])
  expect(await first.events()).toContain('device.forked')
  await syncOnce(outboundOf(second, transportOf(first, undefined, second.account.device)), unknownPeer(), signal)
  await same()
  expect((await ask(second, { changes: [asSent(more)] })).rejected).toMatchObject([{ code: 'event-fork' }])
  await second.writer.append(1, [{ type: 'imports.undone', parts: [{ import: new Uint8Array(16) }] }])
  await syncOnce(outboundOf(second, transportOf(first, undefined, second.account.device)), unknownPeer(), signal)
  await same()
})

it('refuses writes on two copies of a database after both sign different events with one device key and then sync', async () => {
  const copy = await testStore({ replicaOf: first })
  const write = (to: TestStore, name: string) =>
    to.writer.append(1, [
      { type: 'library.tagged', parts: [{ target: { conversation: new Uint8Array(16) }, tag: name, on: true }] },
    ])
  await write(second, 'here')
  for (const name of ['there', 'and there']) await write(copy, name)
  await copy.writer.accept(1, [other.grant], 'any')
  const [ours, theirs] = [await idsOf(second), await idsOf(copy)]
  await second.writer.accept(1, [other.make('library.tagged', tag('of another'))], 'any')
  const as = (device?: Did) => outboundOf(copy, transportOf(second, undefined, device))
  // Syncing under its own key reports the fork, and its events are kept only as proof.
  const report = await syncOnce(as(copy.account.device), unknownPeer(), signal)
  expect(report).toMatchObject({ equal: false, fork: { device: copy.account.device } })
  expect(new Set(report.refused.map(({ by, code }) => `${by} ${code}`))).toContain('there event-fork')
  for (const store of [second, copy]) await expect(write(store, 'more')).rejects.toMatchObject({ code: 'event-fork' })
  // Another device can sync every event.
  expect(await syncOnce(as(other.did), unknownPeer(), signal)).toMatchObject({ equal: true })
  expect(await rootOf(copy)).toBe(await rootOf(second))
  expect(await dumpRows(copy)).toEqual(await dumpRows(second))
  for (const store of [second, copy]) expect(await idsOf(store)).toEqual(expect.arrayContaining([...ours, ...theirs]))
  // Other devices' events still arrive.
  expect((await ask(copy, {})).vectorClock[other.did]).toBe(2)
  await copy[Symbol.asyncDispose]()
})
