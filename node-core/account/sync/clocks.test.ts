/** A node whose clock was ahead for a while, and the others of its account, whose clocks were right. */
import { beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { fakeClock } from '../../../tests/kit/clock.ts'
import { dumpRows, dumpShown } from '../../../tests/kit/store/library-dump.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { clocksOf, outboundOf, rootOf, transportOf } from '../../../tests/kit/sync/synced-stores.ts'
import { verifyLog } from '../../log/verify.ts'
import { syncOnce, unknownPeer } from './outbound.ts'
import { readLogSnapshot } from './read.ts'

const DAY = 86_400_000
const signal = new AbortController().signal
let first: TestStore
let second: TestStore
beforeEach(async () => {
  first = forTest(await testStore())
  second = forTest(await testStore({ replicaOf: first, clock: fakeClock() }))
})
const conversation = (key: string, text = key) => ({
  source: 'chatgpt' as const,
  key,
  title: key,
  messages: [{ id: 'm', parent: null, role: 'user' as const, parts: [{ type: 'text' as const, text }] }],
})
const idOf = (key: string) => first.idOf({ source: 'chatgpt', key })
const titleAt = async (store: TestStore, key: string) =>
  (await store.call('conversations.list', {})).items.find(({ id }) => id === idOf(key))?.title
/** Changes made while the first node's clock is a day ahead. */
async function ahead(work: () => Promise<unknown>): Promise<void> {
  first.clock.advance(DAY)
  await work()
  first.clock.advance(-DAY)
}
const sync = () => syncOnce(outboundOf(second, transportOf(first, undefined, second.account.device)), unknownPeer(), signal)
const same = async () => {
  expect(await rootOf(second)).toBe(await rootOf(first))
  expect(await dumpShown(second)).toEqual(await dumpShown(first))
  expect(await dumpRows(second)).toEqual(await dumpRows(first))
  for (const store of [first, second])
    expect((await verifyLog(store.reader, store.account, store.keys.sealer, signal)).problems).toEqual([])
}

describe('events written while a node’s clock was ahead', () => {
  it('reach a peer, along with later events, when the writer starts a sync after its clock is corrected', async () => {
    await first.import([conversation('a')])
    await ahead(() => first.import([conversation('b', 'quinces')]))
    await first.call('conversations.edit', { conversation: idOf('b'), title: 'Right again' })
    expect(await clocksOf(first).troubleOf(1)).toMatchObject({ kind: 'past' })
    expect(await syncOnce(outboundOf(first, transportOf(second)), unknownPeer(), signal)).toMatchObject({
      equal: true,
      refused: [],
    })
    expect(await clocksOf(first).troubleOf(1)).toBeUndefined()
    await same()
    expect(await titleAt(second, 'b')).toBe('Right again')
    expect((await second.call('search.find', { q: 'quinces' })).items).toHaveLength(1)
  })

  it('reach a peer when the peer starts a sync after the writer’s clock is corrected', async () => {
    await ahead(() => first.import([conversation('b')]))
    expect(await sync()).toMatchObject({ equal: true, refused: [] })
    await same()
  })

  it('do not override a conversation title that another node sets after syncing those events', async () => {
    await first.import([conversation('a')])
    await ahead(() => first.call('conversations.edit', { conversation: idOf('a'), title: 'Tomorrow' }))
    await sync()
    second.clock.advance(1000)
    await second.call('conversations.edit', { conversation: idOf('a'), title: 'Later' })
    await sync()
    await same()
    expect(await titleAt(first, 'a')).toBe('Later')
  })

  it('have the same effect on a synced peer when the events are imports, an undo and a deletion', async () => {
    await ahead(async () => {
      const { id } = await first.import([conversation('a', 'apples'), conversation('b')])
      await first.import([conversation('a', 'apples'), conversation('c')])
      await first.undo(id)
      await first.call('conversations.delete', { conversation: idOf('c') })
    })
    await sync()
    await same()
    expect((await second.call('conversations.list', {})).items.map(({ title }) => title)).toEqual(['a'])
  })
})

describe('events accepted from another device while the node’s clock was ahead', () => {
  const tag = (name: string) => ({ target: { conversation: new Uint8Array(16) }, tag: name, on: true })

  it('reach other nodes after the accepting node re-signs them as its own events with a correct time', async () => {
    const phone = await otherDevice(first, 1)
    await first.writer.accept(1, [phone.grant, phone.make('library.tagged', [tag('before')])], 'any')
    await ahead(() => first.writer.accept(1, [phone.make('library.tagged', [tag('ahead')])], 'any'))
    await sync()
    await same()
    expect((await second.events()).filter((type) => type === 'library.tagged')).toHaveLength(2)
    const { heads } = await readLogSnapshot(first.reader, 1)
    expect(heads.find(({ device }) => device === phone.did)?.seq).toBe(2)
  })

  it('do not prevent correctly dated events that arrived in the same batch from syncing', async () => {
    const phone = await otherDevice(first, 1)
    const before = [phone.grant, phone.make('library.tagged', [tag('before')])]
    await ahead(() => first.writer.accept(1, [...before, phone.make('library.tagged', [tag('ahead')])], 'any'))
    expect(await sync()).toMatchObject({ equal: true, refused: [] })
    await same()
    const { heads } = await readLogSnapshot(second.reader, 1)
    expect(heads.find(({ device }) => device === phone.did)?.seq).toBe(2)
  })
})

it('rejects a revoked device’s events on a synced peer, even when the revoking node’s clock was a day ahead', async () => {
  const phone = await otherDevice(first, 1)
  await first.writer.accept(1, [phone.grant], 'any')
  await sync()
  first.clock.advance(DAY)
  await first.import([conversation('a')])
  const cut = { device: phone.did, seq: 1, id: phone.grant.signed.id }
  await first.writer.append(1, [{ type: 'device.revoked', parts: [cut] }])
  for (let n = 0; n < 2; n++) await syncOnce(outboundOf(first, transportOf(second)), unknownPeer(), signal)
  const further = phone.forge('library.tagged', [], { time: [second.clock.now(), 0] })
  const [outcome] = await second.writer.accept(1, [further], phone.did)
  expect(outcome?.code).toBe('event-revoked')
  expect((await first.events()).filter((type) => type === 'device.revoked')).toHaveLength(2)
})

describe('a node’s clock', () => {
  it('can be set back a day without the next sync changing any event that was already synced', async () => {
    await first.import([conversation('a')])
    await sync()
    const before = await rootOf(first)
    for (const { clock } of [first, second]) clock.advance(-DAY)
    await sync()
    expect(await rootOf(first)).toBe(before)
  })

  it('is reported as off by one day after a sync with a peer whose clock is a day behind', async () => {
    await sync()
    first.clock.advance(DAY)
    await first.import([conversation('b')])
    const before = await rootOf(first)
    await syncOnce(outboundOf(first, transportOf(second)), unknownPeer(), signal)
    expect(await rootOf(first)).toBe(before)
    expect(await clocksOf(first).troubleOf(1)).toEqual({ kind: 'differs', by: DAY })
  })
})
