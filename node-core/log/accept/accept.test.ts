/** Events of other devices: everything that a forger, a broken copy or a bad network may send. */
import { beforeEach, describe, expect, it } from 'vitest'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { type MadeEvent, otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { limits } from '../encoding/envelope.ts'
import { verifyLog } from '../verify.ts'
import type { IncomingEvent } from './check.ts'

let store: TestStore
beforeEach(async () => {
  store = await testStore()
})
type Other = Awaited<ReturnType<typeof otherDevice>>
const tag = (name: string) => [{ target: { conversation: new Uint8Array(16) }, tag: name, on: true }]
const tagged = (other: Other, name: string) => other.make('library.tagged', tag(name))
const accept = (events: readonly IncomingEvent[], to = store) => to.writer.accept(to.account.id, events, 'any')
const codes = async (events: readonly IncomingEvent[], to = store) =>
  (await accept(events, to)).map(({ code, known }) => code ?? (known ? 'known' : 'stored'))
const problems = async (of = store) =>
  (await verifyLog(of.reader, of.account, of.keys.sealer, new AbortController().signal)).problems
const count = async () => (await store.events()).length

describe('accepting events from another device', () => {
  it('stores each event only once when the same events are received twice', async () => {
    const other = await otherDevice(store, 1)
    const events = [other.grant, tagged(other, 'a'), tagged(other, 'b')]
    expect(await codes(events)).toEqual(['stored', 'stored', 'stored'])
    expect(await codes(events)).toEqual(['known', 'known', 'known'])
    // The node's next event lists the accepted events as dependencies.
    await store.writer.append(store.account.id, [{ type: 'imports.undone', parts: [{ import: new Uint8Array(16) }] }])
    const own = (await eventsOf(store)).at(-1)
    expect(own && Buffer.from(own.envelope).includes(other.did)).toBe(true)
    expect(await problems()).toEqual([])
  })

  it('finishes a local write first when the write started just before a batch of 600 events arrived', async () => {
    const other = await otherDevice(store, 1)
    const events = [other.grant, ...Array.from({ length: 600 }, (_, n) => other.make('future.thing', [n]))]
    const done: string[] = []
    const append = store.writer
      .append(store.account.id, [{ type: 'imports.undone', parts: [{ import: new Uint8Array(16) }] }])
      .then(() => done.push('append'))
    const outcomes = await accept(events).finally(() => done.push('accept'))
    await append
    expect(outcomes.every(({ code }) => code === undefined)).toBe(true)
    expect(done).toEqual(['append', 'accept'])
    expect(await problems()).toEqual([])
  })

  it('stores 1,000 events in one transaction when the node is idle, and in two transactions just after a local write', async () => {
    const other = await otherDevice(store, 1)
    const stepsFor = async (count: number) => {
      const events = Array.from({ length: count }, (_, n) => other.make('future.thing', [n]))
      const before = store.commits()
      expect(await codes(events)).toEqual(events.map(() => 'stored'))
      return store.commits() - before
    }
    await accept([other.grant])
    store.clock.advance(60_000)
    expect(await stepsFor(1000)).toBe(1)
    await store.writer.append(store.account.id, [{ type: 'imports.undone', parts: [{ import: new Uint8Array(16) }] }])
    expect(await stepsFor(1000)).toBe(2)
  })

  it('stores batches in submission order, even when a later batch is ready first', async () => {
    const other = await otherDevice(store, 1)
    const events = [other.grant, ...Array.from({ length: 1100 }, (_, n) => other.make('future.thing', [n]))]
    const parts = [events.slice(0, -1), events.slice(-1)]
    const outcomes = await Promise.all(parts.map((part) => codes(part)))
    expect(outcomes.flat().filter((code) => code !== 'stored')).toEqual([])
  })

  it('stores an event of an unknown type without making log verification fail', async () => {
    const other = await otherDevice(store, 1)
    expect(await codes([other.grant, other.make('future.thing', [{ anything: 1 }])])).toEqual(['stored', 'stored'])
    expect((await store.events()).at(-1)).toBe('future.thing')
    expect(await problems()).toEqual([])
  })

  it.each<[string, (other: Other) => MadeEvent | IncomingEvent, string]>([
    ['a malformed envelope', () => ({ envelope: new Uint8Array(9), chunks: [] }), 'event-not-canonical'],
    [
      'an event with a changed byte',
      (other) => {
        const made = other.forge('library.tagged', tag('x'))
        const envelope = Uint8Array.from(made.envelope)
        envelope[Buffer.from(envelope).indexOf('library.tagged') + 8] = 'T'.charCodeAt(0)
        return { ...made, envelope }
      },
      'event-signature',
    ],
    ['an event signed by another key', (other) => other.forge('library.tagged', tag('x'), {}, other.root), 'event-signature'],
    [
      'an event of another account',
      (other) => other.forge('library.tagged', tag('x'), { owner: other.did }),
      'event-not-granted',
    ],
    [
      'an event after a gap in the sequence',
      (other) => other.forge('library.tagged', tag('x'), { seq: 9 }),
      'event-missing-cause',
    ],
    [
      'an event with the wrong predecessor',
      (other) => other.forge('library.tagged', tag('x'), { prev: new Uint8Array(32) }),
      'event-fork',
    ],
    [
      'an event dated before its predecessor',
      (other) => other.forge('library.tagged', tag('x'), { time: [5, 0] }),
      'event-sequence',
    ],
    [
      'an event dated too far in the future',
      (other) => other.forge('library.tagged', tag('x'), { time: [store.clock.now() + limits.clockAheadMs + 1, 0] }),
      'event-clock-ahead',
    ],
    [
      'an event that depends on an unknown event',
      (other) =>
        other.forge('library.tagged', tag('x'), { deps: [{ device: store.account.did, seq: 1, id: new Uint8Array(32) }] }),
      'event-missing-cause',
    ],
    [
      'an event that reuses a sequence number',
      (other) => other.forge('library.tagged', tag('x'), { seq: 1, prev: null }),
      'event-fork',
    ],
    [
      'a forged event that reuses a sequence number',
      (other) => other.forge('library.tagged', tag('x'), { seq: 1, prev: null }, other.root),
      'event-signature',
    ],
    ['a payload that violates its schema', (other) => other.forge('library.tagged', [{ tag: 7 }]), 'event-schema'],
    [
      'a substituted payload',
      (other) => ({ ...other.forge('library.tagged', tag('x')), chunks: [Buffer.from('no')] }),
      'event-chunks',
    ],
    ['an event with a missing payload', (other) => ({ ...other.forge('library.tagged', tag('x')), chunks: [] }), 'event-chunks'],
    [
      'a payload that is too large',
      (other) =>
        other.forge('library.note-written', [{ note: new Uint8Array(16), target: null, update: new Uint8Array(300_000) }]),
      'event-too-large',
    ],
  ])('rejects the invalid input “%s” without adding an event to the log', async (_, forged, code) => {
    const other = await otherDevice(store, 1)
    await accept([other.grant])
    const before = await count()
    expect(await codes([forged(other)])).toEqual([code])
    expect(await count()).toBe(before)
    // A valid event is accepted after it.
    expect(await codes([tagged(other, 'right')])).toEqual(['stored'])
    expect(await problems()).toEqual([])
  })

  it('rejects an event whose predecessor is missing, and accepts the event when resent with the predecessor', async () => {
    const [one, two] = [await otherDevice(store, 1), await otherDevice(store, 2)]
    const missing = tagged(one, 'missing')
    const after = tagged(one, 'after')
    expect(await codes([one.grant, two.grant, after, tagged(two, 'fine')])).toEqual([
      'stored',
      'stored',
      'event-missing-cause',
      'stored',
    ])
    expect(await codes([missing, after])).toEqual(['stored', 'stored'])
    expect(await problems()).toEqual([])
  })

  it('refuses events from a device that is not authorized, or not authorized to write', async () => {
    const reader = await otherDevice(store, 1, ['read'])
    expect(await codes([reader.grant, tagged(reader, 'x')])).toEqual(['stored', 'event-not-granted'])
    const stranger = await otherDevice(store, 2)
    expect(await codes([stranger.forge('library.tagged', tag('x'), { seq: 1, prev: null })])).toEqual(['event-not-granted'])
  })

  it('stores an event written after its device’s revocation only if another node relays the event, and never applies it', async () => {
    const other = await otherDevice(store, 1)
    const last = tagged(other, 'counts')
    await accept([other.grant, last])
    const { id, envelope } = last.signed
    const revoked = { type: 'device.revoked' as const, parts: [{ device: other.did, seq: envelope.seq, id }] }
    await store.writer.append(store.account.id, [revoked], { did: store.account.did, key: other.root })
    const late = tagged(other, 'void')
    expect(await codes([late])).toEqual(['event-revoked'])
    expect((await store.writer.accept(1, [late], 'none')).map(({ code }) => code)).toEqual([undefined])
    const shown = async () => (await store.storage.all('SELECT name FROM tagging')).length
    expect(await shown()).toBe(1)
    expect(await store.writer.outdated(1)).toEqual([])
    await store.rebuild()
    expect(await shown()).toBe(1)
    expect(await problems()).toEqual([])
    // A node that accepted the event before the revocation applies it until the revocation arrives.
    const second = await testStore({ replicaOf: await testStore({ seed: 1 }) })
    const held = await eventsOf(store)
    const order = [...held.filter(({ envelope: bytes }) => !Buffer.from(bytes).includes('device.revoked')), ...held]
    const answers = await second.writer.accept(1, order, 'none')
    expect(answers.filter(({ code }) => code !== undefined && code !== 'event-missing-cause')).toEqual([])
    expect(await second.writer.outdated(1)).toEqual(['library', 'records'])
  })

  it('fails with quota-exceeded when the account is over its storage quota, and succeeds once the quota is lifted', async () => {
    const other = await otherDevice(store, 1)
    await accept([other.grant])
    await store.storage.transaction((tx) => tx.run('UPDATE account SET quota = 1'))
    const events = [tagged(other, 'a')]
    await expect(accept(events)).rejects.toMatchObject({ code: 'quota-exceeded' })
    await store.storage.transaction((tx) => tx.run('UPDATE account SET quota = 0'))
    expect(await codes(events)).toEqual(['stored'])
  })

  it('stores a note event that lacks its payload, which log verification reports until the note is deleted', async () => {
    const other = await otherDevice(store, 1)
    const note = new Uint8Array(16).fill(3)
    const written = other.make('library.note-written', [{ note, target: null, update: new Uint8Array([0, 0]) }])
    expect(await codes([other.grant, { ...written, chunks: [null] }])).toEqual(['stored', 'stored'])
    expect((await problems()).map(({ code }) => code)).toEqual(['event-chunks'])
    const deleted = other.make('library.note-deleted', [{ note, chunks: written.signed.envelope.chunks }])
    expect(await codes([deleted])).toEqual(['stored'])
    expect(await problems()).toEqual([])
  })
})

describe('a copy of a node’s database that shares the original’s device key', () => {
  const write = (to: TestStore, name: string) =>
    to.writer.append(to.account.id, [
      { type: 'library.tagged', parts: [{ target: { conversation: new Uint8Array(16) }, tag: name, on: true }] },
    ])
  /** Two stores with one device key, and the same events. */
  const twins = async () => {
    const [second, copy] = [await testStore({ replicaOf: store }), await testStore({ replicaOf: store })]
    expect(copy.account.device).toBe(second.account.device)
    const held = await eventsOf(second)
    expect(await eventsOf(copy)).toEqual(held)
    return { second, copy, held }
  }

  it('accepts the events that the original wrote after the copy was made, if the copy has written nothing yet', async () => {
    const { second, copy, held } = await twins()
    await write(second, 'later')
    expect(await codes((await eventsOf(second)).slice(held.length), copy)).toEqual(['stored'])
    await write(copy, 'last')
    expect(await codes((await eventsOf(copy)).slice(held.length), second)).toEqual(['known', 'stored'])
    expect(await problems(second)).toEqual([])
  })

  it('rejects the original’s new events as conflicting when the copy has written new events too', async () => {
    const { second, copy, held } = await twins()
    await write(second, 'here')
    await write(copy, 'there')
    expect(await codes((await eventsOf(second)).slice(held.length), copy)).toEqual(['event-fork'])
    // The node now holds both branches, and reports the status of each.
    expect(await codes((await eventsOf(copy)).slice(held.length), second)).toEqual(['event-fork', 'known'])
    expect(await problems(copy)).toEqual([])
    for (const one of [second, copy]) await expect(write(one, 'more')).rejects.toMatchObject({ code: 'event-fork' })
  })
})
