import 'fake-indexeddb/auto'
import { decode } from '@ipld/dag-cbor'
import { IDBFactory } from 'fake-indexeddb'
import { beforeEach, describe, expect, it } from 'vitest'
import { cidOf } from '../../node-core/contract/envelope.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import { fromBase64url } from '../base64url.ts'
import type { Call } from '../client.ts'
import { makeDeviceKeys, sign } from '../device/key.ts'
import { append } from './append.ts'
import { createOfflineCache } from './cache.ts'
import { encoded, grantIntent, type Intent, initialSyncState, type Signer, type SyncState, signNext } from './chain.ts'
import { openDatabase } from './database.ts'
import { exchange } from './exchange.ts'
import { createOutbox } from './outbox.ts'

const account = 'did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK' as Did
const random = (length: number) => crypto.getRandomValues(new Uint8Array(length))
async function newSigner(): Promise<Signer> {
  const keys = await makeDeviceKeys(crypto)
  if (!keys) throw new Error('no Ed25519 here')
  return { account, did: keys.did, grant: encoded('grant'), sign: (bytes) => sign(keys, 'event', bytes) }
}
const tagged = (tag: string): Intent => ({
  type: 'library.tagged',
  parts: [encoded({ tag })],
  shown: { kind: 'tag', conversation: '', text: tag },
})

beforeEach(() => {
  globalThis.indexedDB = new IDBFactory()
})

/** Opens this browser's storage as a page does. */
async function opened() {
  const database = await openDatabase(random)
  const held = createOfflineCache(database)
  return { database, held, outbox: createOutbox(database, held) }
}
type Opened = Awaited<ReturnType<typeof opened>>

/** Changes that wait, signed by `signer` at `now`. */
async function waits({ outbox }: Opened, signer: Signer, from: SyncState, intents: readonly Intent[], now: number) {
  let currentState = from
  for (const intent of intents) {
    const made = await signNext(signer, currentState, intent, now, random)
    currentState = made.currentState
    await outbox.add(made.event, currentState)
  }
  return await outbox.waiting()
}

describe('a browser whose device key was replaced', () => {
  it('signs its unsent changes again with the new key, and refuses to write or sync with the old key', async () => {
    const [old, fresh] = [await newSigner(), await newSigner()]
    const page = await opened()
    const { held, outbox } = page
    const currentState = { ...initialSyncState, own: { seq: 4, id: encoded('before') } }
    const before = await waits(page, old, currentState, ['one', 'two', 'three'].map(tagged), 5)
    const [kept] = before
    if (!kept) throw new Error('nothing waits')
    const heads = [{ device: old.did, seq: kept.seq, id: cidOf(fromBase64url(kept.id)).toString() }]
    const asked: unknown[] = []
    // The node goes offline as soon as the pending changes are signed.
    const call = (async (_: unknown, input: unknown) => {
      asked.push(input)
      if (asked.length > 1) throw new Error('gone')
      return { heads, merkleRoot: new Uint8Array(32) }
    }) as Call
    const parts = { call, held, outbox, now: () => 5, random, signal: new AbortController().signal }
    await expect(exchange({ ...parts, signer: fresh })).rejects.toThrow('gone')
    const after = await outbox.waiting()
    expect(after.map(({ seq, shown }) => [seq, shown.text])).toEqual([
      [1, ''],
      [2, 'two'],
      [3, 'three'],
    ])
    expect(after.slice(1).map(({ parts: values }) => values)).toEqual(before.slice(1).map(({ parts: values }) => values))
    for (const { envelope } of after) expect(decode(fromBase64url(envelope))).toMatchObject({ device: fresh.did })
    expect(await outbox.currentState()).toMatchObject({ by: fresh.did, former: [old.did], own: { seq: 3 } })
    // The end of its chain is known by now, so it can write without the node.
    await append({ outbox, signer: fresh, now: () => 5, random }, [tagged('four')])
    after.push(...(await outbox.behind(3)))
    expect(after.at(-1)).toMatchObject({ seq: 4, shown: { text: 'four' } })
    await expect(append({ outbox, signer: old, now: () => 5, random }, [tagged('five')])).rejects.toMatchObject({
      code: 'unavailable',
    })

    asked.length = 0
    await expect(exchange({ ...parts, signer: old })).rejects.toMatchObject({ code: 'device-forked' })
    expect([asked, await outbox.waiting()]).toEqual([[], after])
  })
})

describe('offline changes that the node rejects as dated in the future', () => {
  const hour = 3_600_000
  /** A node for which every first change is ahead of its time. */
  const call = (async (_: unknown, input: object) =>
    'changes' in input
      ? {
          events: [],
          newCursor: { epoch: new Uint8Array(16), seq: 2 },
          vectorClock: {},
          more: false,
          merkleRoot: new Uint8Array(32),
          rejected: [{ change: 0, event: null, code: 'event-clock-ahead', retryable: true }],
        }
      : { heads: [], merkleRoot: new Uint8Array(32) }) as Call

  it('all stay queued when the page closes at any point while they are being signed again', async () => {
    const signer = await newSigner()
    const cursor = { epoch: encoded(1), seq: 1 }
    const words = ['one', 'two', 'three', 'four']
    const first = await opened()
    await waits(first, signer, { ...initialSyncState, cursor }, [grantIntent(signer), ...words.map(tagged)], hour)
    first.database.close()
    for (let last = 1; last <= words.length + 1; last++) {
      const { database, held, outbox } = await opened()
      let signed = 0
      const ending: Signer = {
        ...signer,
        sign: (bytes) => {
          if (++signed === last) database.close()
          return signer.sign(bytes)
        },
      }
      const parts = { call, held, outbox, signer: ending, now: () => hour, random }
      await expect(exchange({ ...parts, signal: new AbortController().signal })).rejects.toThrow()
      expect(signed).toBeGreaterThanOrEqual(last)
      const next = await opened()
      expect((await next.outbox.waiting()).map(({ shown }) => shown.text)).toEqual(['', ...words])
      next.database.close()
    }
    // The changes survive any number of refusals, until the clock is correct.
    const { held, outbox } = await opened()
    const parts = { call, held, outbox, signer, now: () => hour, random, signal: new AbortController().signal }
    await expect(exchange(parts)).rejects.toMatchObject({ code: 'event-clock-ahead' })
    expect((await outbox.waiting()).map(({ shown }) => shown.text)).toEqual(['', ...words])
    expect(await outbox.refused()).toEqual([])
  })
})
