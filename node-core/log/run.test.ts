/** Runs of one device's events, of which one signature is looked at and kept. */
import * as fc from 'fast-check'
import { beforeEach, describe, expect, it } from 'vitest'
import { eventsOf } from '../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../tests/kit/store/store.ts'
import { type MadeEvent, otherDevice } from '../../tests/kit/sync/other-device.ts'
import type { IncomingEvent } from './accept/check.ts'
import { isSigned, limits, parseEnvelope } from './encoding/envelope.ts'
import { verifyLog } from './verify.ts'

let store: TestStore
beforeEach(async () => {
  store = await testStore()
})
type Other = Awaited<ReturnType<typeof otherDevice>>
const tag = (name: string) => [{ target: { conversation: new Uint8Array(16) }, tag: name, on: true }]
const several = (other: Other, count: number): MadeEvent[] =>
  Array.from({ length: count }, (_, n) => other.make('library.tagged', tag(`tag ${n}`)))
/** As it travels where nobody looked at its signature. */
const bare = ({ signed, chunks }: MadeEvent): IncomingEvent => ({ envelope: signed.unsigned, chunks })
/** With a signature that is its device's, but for one bit. */
const spoilt = ({ signed, chunks }: MadeEvent): IncomingEvent => {
  const envelope = Uint8Array.from(signed.bytes)
  const at = Buffer.from(envelope).indexOf(signed.sig)
  envelope[at] = (envelope[at] ?? 0) ^ 1
  return { envelope, chunks }
}
const codes = async (events: readonly IncomingEvent[], to = store) =>
  (await to.writer.accept(to.account.id, events, 'any')).map(({ code, known }) => code ?? (known ? 'known' : 'stored'))
const problems = async (of = store) =>
  (await verifyLog(of.reader, of.account, of.keys.sealer, new AbortController().signal)).problems.map(({ code }) => code)
/** Of the stored events of a device, in order: whether each is signed. */
const signed = async (other: Other, of = store) =>
  (await eventsOf(of))
    .map(({ envelope }) => ({ envelope, device: parseEnvelope(envelope, { inRun: true }).envelope.device }))
    .filter(({ device }) => device === other.did)
    .map(({ envelope }) => isSigned(envelope))

describe('a sequence of events covered by one signature', () => {
  it('is stored with only the last event’s signature, and still verifies when copied on to two more nodes', async () => {
    const other = await otherDevice(store, 1)
    const third = await testStore({ replicaOf: store, seed: 'third' })
    expect(new Set(await codes([other.grant, ...several(other, 5)]))).toEqual(new Set(['stored']))
    // A grant's signature is always verified.
    expect(await signed(other)).toEqual([true, false, false, false, false, true])
    expect(await problems()).toEqual([])
    const second = await testStore({ replicaOf: store })
    expect(await signed(other, second)).toEqual([true, false, false, false, false, true])
    expect(await problems(second)).toEqual([])
    expect(new Set(await codes(await eventsOf(second), third))).toEqual(new Set(['known', 'stored']))
    expect(await signed(other, third)).toEqual([true, false, false, false, false, true])
    expect(await problems(third)).toEqual([])
  })

  it('is accepted when its last signature is valid, even if earlier ones are invalid or missing', async () => {
    const other = await otherDevice(store, 1)
    const [one, two, three] = several(other, 3) as [MadeEvent, MadeEvent, MadeEvent]
    expect(await codes([other.grant, spoilt(one), bare(two), three])).toEqual(['stored', 'stored', 'stored', 'stored'])
    expect(await signed(other)).toEqual([true, false, false, true])
    expect(await problems()).toEqual([])
  })

  it('is rejected with “event-signature” when the last event’s signature is missing or corrupted', async () => {
    const other = await otherDevice(store, 1)
    const [one, two, three] = several(other, 3) as [MadeEvent, MadeEvent, MadeEvent]
    expect(await codes([other.grant, bare(one), bare(two)])).toEqual(['stored', 'event-signature', 'event-missing-cause'])
    expect(await codes([bare(one), spoilt(two)])).toEqual(['event-signature', 'event-missing-cause'])
    expect(await codes([one, bare(two), spoilt(three)])).toEqual(['stored', 'event-signature', 'event-missing-cause'])
    expect(await signed(other)).toEqual([true, true])
    expect(await codes([bare(two), three])).toEqual(['stored', 'stored'])
    expect(await problems()).toEqual([])
  })

  it('is rejected from the forged event onward when an event signed with the wrong key is inserted', async () => {
    const other = await otherDevice(store, 1)
    await codes([other.grant])
    const [one] = several(other, 1) as [MadeEvent]
    const forged = other.forge('library.tagged', tag('forged'), {}, other.root)
    const [two, three] = several(other, 2) as [MadeEvent, MadeEvent]
    expect(await codes([one, forged, three])).toEqual(['stored', 'event-signature', 'event-missing-cause'])
    expect(await codes([bare(forged), three])).toEqual(['event-signature', 'event-missing-cause'])
    expect(await codes([two, three])).toEqual(['stored', 'stored'])
    expect(await problems()).toEqual([])
  })

  it('is stored only up to the last earlier signed event when the final event is dated too far in the future', async () => {
    const other = await otherDevice(store, 1)
    const [one, two, three] = several(other, 3) as [MadeEvent, MadeEvent, MadeEvent]
    const ahead = other.make('library.tagged', tag('ahead'), { time: [store.clock.now() + limits.clockAheadMs + 1, 0] })
    const all = [other.grant, bare(one), two, bare(three), ahead]
    expect(await codes(all)).toEqual(['stored', 'stored', 'stored', 'event-signature', 'event-clock-ahead'])
    expect(await signed(other)).toEqual([true, false, true])
    expect(await problems()).toEqual([])
  })

  it('is rejected when it includes a “device.renamed” event that has no valid signature of its own', async () => {
    const other = await otherDevice(store, 1, ['read', 'write', 'grant'])
    const renamed = () => other.make('device.renamed', [{ device: other.did, name: 'another' }])
    await codes([other.grant])
    const [first, second] = [renamed(), renamed()]
    expect(await codes([spoilt(first), second])).toEqual(['event-signature', 'event-missing-cause'])
    expect(await codes([bare(first), second])).toEqual(['event-signature', 'event-missing-cause'])
    expect(await codes([first, second])).toEqual(['stored', 'stored'])
    expect(await signed(other)).toEqual([true, true, true])
  })

  it('passes log verification on a second node when the sequence is 700 events long', async () => {
    const other = await otherDevice(store, 1)
    const [run, rest] = [several(other, 700), several(other, 10)]
    const last = run.pop() as MadeEvent
    expect(new Set(await codes([other.grant, ...run.map(bare), last, ...rest]))).toEqual(new Set(['stored']))
    const second = await testStore({ replicaOf: store })
    expect((await signed(other, second)).length).toBe(711)
    expect(await problems(second)).toEqual([])
  })

  it('is sent from event 4 onward to a node that already has events 1 to 3', async () => {
    const other = await otherDevice(store, 1)
    await codes([other.grant, ...several(other, 6)])
    const [first] = await eventsOf(store, { [other.did]: 3, [store.account.did]: 1, [store.account.device]: 1 })
    expect(first && parseEnvelope(first.envelope, { inRun: true }).envelope.seq).toBe(4)
  })
})

it('stores an event only if that event or a later event from the same device has a valid signature', async () => {
  const kinds = ['fine', 'bare', 'spoilt'] as const
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom(0, 1), fc.constantFrom(...kinds)), { minLength: 1, maxLength: 12 }),
      async (drawn) => {
        const to = await testStore()
        const others = [await otherDevice(to, 1), await otherDevice(to, 2)]
        await codes(
          others.map(({ grant }) => grant),
          to,
        )
        const events = drawn.map(([who, kind]) => {
          const made = (others[who] as Other).make('future.thing', [who])
          return { who, kind, incoming: kind === 'fine' ? made : kind === 'bare' ? bare(made) : spoilt(made) }
        })
        const expected = events.map(({ who }, at) => {
          const lasts = events.findLastIndex((one) => one.who === who && one.kind === 'fine')
          if (at <= lasts) return 'stored'
          const first = events.findIndex((one, n) => n > lasts && one.who === who)
          return at === first ? 'event-signature' : 'event-missing-cause'
        })
        expect(
          await codes(
            events.map(({ incoming }) => incoming),
            to,
          ),
        ).toEqual(expected)
        expect(await problems(to)).toEqual([])
        for (const other of others) expect((await signed(other, to)).at(-1)).toBe(true)
        await to[Symbol.asyncDispose]()
      },
    ),
    { numRuns: 40 },
  )
})

describe('log verification', () => {
  const strip = async (where: string) => {
    const rows = await store.storage.all<{ position: number; envelope: Uint8Array }>(
      `SELECT position, envelope FROM event WHERE ${where}`,
    )
    for (const { position, envelope } of rows)
      await store.storage.transaction((tx) =>
        tx.run('UPDATE event SET envelope = ? WHERE position = ?', [parseEnvelope(envelope).unsigned, position]),
      )
    expect(rows.length).toBe(1)
  }

  it('finds an “event-signature” error when the signature is removed from the last event in the log', async () => {
    const other = await otherDevice(store, 1)
    await codes([other.grant, ...several(other, 3)])
    await strip(`position = (SELECT max(position) FROM event)`)
    expect(await problems()).toEqual(['event-signature'])
  })

  it('finds an “event-signature” error when the signature is removed from a device authorization event', async () => {
    const other = await otherDevice(store, 1)
    await codes([other.grant, ...several(other, 3)])
    await strip(`type = 'device.granted' AND device = (SELECT id FROM device WHERE did = '${other.did}')`)
    expect(await problems()).toContain('event-signature')
  })
})
