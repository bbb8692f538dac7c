/** A phone's page and a node whose clock was ahead for a while, with the page's own exchange and the node's own log. */
import 'fake-indexeddb/auto'
import { IDBFactory } from 'fake-indexeddb'
import { beforeEach, expect, it } from 'vitest'
import { syncOnce, unknownPeer } from '../../node-core/account/sync/outbound.ts'
import { sync } from '../../node-core/contract/api/sync.ts'
import { phoneIn } from '../../tests/kit/browser/phone-page.ts'
import { forTest } from '../../tests/kit/cleanup.ts'
import { fakeClock } from '../../tests/kit/clock.ts'
import { type TestStore, testStore } from '../../tests/kit/store/store.ts'
import { outboundOf, transportOf } from '../../tests/kit/sync/synced-stores.ts'
import type { Call } from '../client.ts'
import { sign } from '../device/key.ts'
import { createOfflineCache } from './cache.ts'
import { encoded, grantIntent, type Intent, type Signer, signNext } from './chain.ts'
import { openDatabase } from './database.ts'
import { exchange } from './exchange.ts'
import { createOutbox } from './outbox.ts'

const DAY = 86_400_000
const { signal } = new AbortController()
const random = (length: number) => crypto.getRandomValues(new Uint8Array(length))
let first: TestStore
let second: TestStore
beforeEach(async () => {
  globalThis.indexedDB = new IDBFactory()
  first = forTest(await testStore())
  second = forTest(await testStore({ replicaOf: first, clock: fakeClock() }))
})

/** A phone of the account that knows the first node; its own clock is right. */
async function phoneOf(store: TestStore) {
  const { keys, account, grant, ask } = await phoneIn(store)
  const signer: Signer = { account, did: keys.did, grant, sign: (bytes) => sign(keys, 'event', bytes) }
  const call = ((method: object, input: object) =>
    ask(method === sync['sync.heads'] ? 'sync.heads' : 'sync.exchange', input)) as Call
  const database = await openDatabase(random)
  const held = createOfflineCache(database)
  const outbox = createOutbox(database, held)
  const clock = fakeClock()
  return {
    /** Writes a tag while the node is out of reach. */
    async tag(tag: string) {
      let currentState = await outbox.currentState()
      const part = encoded({ target: { conversation: new Uint8Array(16) }, tag, on: true })
      const tagged: Intent = { type: 'library.tagged', parts: [part], shown: { kind: 'tag', conversation: '', text: tag } }
      for (const intent of currentState.own ? [tagged] : [grantIntent(signer), tagged]) {
        const made = await signNext(signer, currentState, intent, clock.now(), random)
        currentState = made.currentState
        await outbox.add(made.event, currentState)
      }
    },
    sync: () => exchange({ call, held, outbox, signer, now: clock.now, random, signal }),
    waiting: async () => (await outbox.waiting()).length,
  }
}
const tagsAt = async ({ reader }: TestStore) => (await reader.all("SELECT 1 FROM event WHERE type = 'library.tagged'")).length

it('syncs each of a phone’s changes exactly once when the node’s clock runs a day ahead and is then corrected', async () => {
  const phone = await phoneOf(first)
  first.clock.advance(DAY)
  await first.import([{ source: 'chatgpt', key: 'a', title: 'a', messages: [] }])
  await phone.sync()
  await phone.tag('while the clock is ahead')
  expect(await phone.sync()).toMatchObject({ sent: 2, refused: 0 })
  first.clock.advance(-DAY)
  await phone.tag('when it is right')
  expect(await phone.sync()).toMatchObject({ sent: 1, refused: 0 })

  await phone.tag('before the node has re-dated its events')
  const report = await syncOnce(outboundOf(second, transportOf(first, undefined, second.account.device)), unknownPeer(), signal)
  expect(report).toMatchObject({ equal: true, refused: [] })
  expect([await tagsAt(first), await tagsAt(second)]).toEqual([2, 2])
  expect(await phone.sync()).toMatchObject({ refused: 0 })
  expect([await phone.waiting(), await tagsAt(first)]).toEqual([0, 3])
  await syncOnce(outboundOf(second, transportOf(first, undefined, second.account.device)), unknownPeer(), signal)
  expect(await tagsAt(second)).toBe(3)
})
