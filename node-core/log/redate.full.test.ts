/** Signing events again that are dated in the future, when they concern devices. */
import { beforeEach, expect, it } from 'vitest'
import { forTest } from '../../tests/kit/cleanup.ts'
import { fakeClock } from '../../tests/kit/clock.ts'
import { dumpRows } from '../../tests/kit/store/library-dump.ts'
import { type TestStore, testStore } from '../../tests/kit/store/store.ts'
import { type MadeEvent, otherDevice } from '../../tests/kit/sync/other-device.ts'
import { outboundOf, transportOf } from '../../tests/kit/sync/synced-stores.ts'
import { syncOnce, unknownPeer } from '../account/sync/outbound.ts'
import { DAY } from '../contract/durations.ts'
import { signGrant } from '../crypto/grants.ts'
import { readEvents } from './read.ts'
import { verifyLog } from './verify.ts'

const { signal } = new AbortController()
let store: TestStore
/** Its clock was always right. */
let peer: TestStore
beforeEach(async () => {
  store = forTest(await testStore())
  peer = forTest(await testStore({ replicaOf: store, clock: fakeClock() }))
})

const tag = (name: string) => [{ target: { conversation: new Uint8Array(16) }, tag: name, on: true }]
const accept = (...events: MadeEvent[]) => store.writer.accept(1, events, 'any')
const chainsOf = (did: string) => store.reader.all('SELECT seq, cut FROM device WHERE did = ? ORDER BY id', [did])
const tags = async (): Promise<unknown[]> =>
  (await readEvents(store.reader, 1, store.keys.sealer, 0, 100))
    .filter(({ type }) => type === 'library.tagged')
    .flatMap(({ parts }) => parts.map((part) => (part.value() as { tag: string }).tag))

/** Runs `work` with the clock a day ahead. Then it corrects the clock and the log, and checks that a peer accepts the result. */
async function ahead(work: () => Promise<unknown>): Promise<void> {
  store.clock.advance(DAY)
  await work()
  store.clock.advance(-DAY)
  await store.writer.redate(1, store.clock.now())
  await store.rebuild()
  expect((await verifyLog(store.reader, store.account, store.keys.sealer, signal)).problems).toEqual([])
  expect(await syncOnce(outboundOf(peer, transportOf(store)), unknownPeer(), signal)).toMatchObject({ equal: true, refused: [] })
  expect(await dumpRows(peer)).toEqual(await dumpRows(store))
}

it('keeps the changes of a device whose whole chain is dated in the future', async () => {
  let device = ''
  await ahead(async () => {
    const other = await otherDevice(store, 1)
    device = other.did
    await accept(other.grant, other.make('library.tagged', tag('late')))
  })
  expect(await chainsOf(device)).toEqual([])
  expect(await tags()).toEqual(['late'])
})

it('undoes a fork whose second branch is dated in the future, without losing either change', async () => {
  const other = await otherDevice(store, 1)
  const early = other.forge('library.tagged', tag('early'))
  await accept(other.grant, early)
  await ahead(async () => {
    await store.writer.accept(1, [other.forge('library.tagged', tag('late'))], 'none')
    expect(await chainsOf(other.did)).toHaveLength(3)
  })
  expect(await chainsOf(other.did)).toEqual([{ seq: 2, cut: null }])
  expect(await tags()).toEqual(['early', 'late'])
})

it('moves a revocation’s cut back when the event that it names is dated in the future', async () => {
  const other = await otherDevice(store, 1)
  const { id, device, deviceKey } = store.account
  const { sig: _, ...fields } = other.grantPart[0] ?? expect.unreachable()
  const grant = signGrant({ ...fields, issuer: device }, deviceKey)
  await store.writer.append(id, [{ type: 'device.granted', parts: [grant] }])
  await accept(other.make('device.granted', [grant], { seq: 1, prev: null }))
  await ahead(async () => {
    const late = other.make('library.tagged', tag('late'))
    await accept(late)
    await store.writer.append(id, [{ type: 'device.revoked', parts: [{ device: other.did, seq: 2, id: late.signed.id }] }])
  })
  // Otherwise the revoked device could write another second event.
  expect(await chainsOf(other.did)).toEqual([{ seq: 1, cut: 1 }])
  expect(await tags()).toEqual(['late'])
})
