/** Publishing and verifying account records. */
import { decode, encode } from '@ipld/dag-cbor'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { testFolder } from '../../../tests/kit/cleanup.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { keyOf, signedHistory } from '../../../tests/kit/sync/devices.ts'
import { otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { type AccountRecord, recordLifetime } from '../../contract/account-record.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf } from '../../crypto/ed25519.ts'
import { signGrant } from '../../crypto/grants.ts'
import { chunkOf, encodeValue } from '../../log/encoding/chunk.ts'
import { digestOf } from '../../log/encoding/cid.ts'
import { parseEnvelope, signEnvelope } from '../../log/encoding/envelope.ts'
import { authorityOf, newerRecord, signRecord, verifyRecord } from '../identity/account-record.ts'
import { phraseOf } from '../identity/accounts.ts'
import { createRecords, type Records } from './account-records.ts'
import { rootHandlers } from './root-handlers.ts'

let folder: string
let store: TestStore
let records: Records
let phrase: string
const urls: string[] = []
const openAgain = () =>
  createRecords({
    dataDirectory: folder,
    reader: store.reader,
    keysOf: () => store.keys,
    clock: store.clock,
    accountOf: () => store.account,
    urls: () => urls,
  })
const call = () =>
  ({ caller: 'local', capabilities: [], signal: new AbortController().signal, account: store.account.did }) as const
beforeEach(async () => {
  folder = testFolder()
  store = await testStore()
  phrase = await phraseOf({ keychain: store.keychain }, store.account.device)
  records = await openAgain()
})
afterEach(() => store[Symbol.asyncDispose]())
const recordOf = async () => Buffer.from((await records.recordOf(store.account.did)).record, 'base64url')
const read = (bytes: Uint8Array, now = store.clock.now(), account: Did = store.account.did) => {
  try {
    return verifyRecord(bytes, account, now)
  } catch (error) {
    if (isVivimError(error)) return error.code
    throw error
  }
}
const publish = (name?: string) => records.handlers['account.publish']({ on: true, name }, call())

describe('an account’s signed public record', () => {
  it('is served only while it is published, also after a restart', async () => {
    await expect(records.recordOf(store.account.did)).rejects.toMatchObject({ code: 'not-found' })
    await publish('Hanna')
    records = await openAgain()
    expect(read(await recordOf())).toMatchObject({
      account: store.account.did,
      name: 'Hanna',
      device: store.account.device,
      keys: [{ device: store.account.device, until: null }],
      roots: null,
    })
    await publish()
    expect(read(await recordOf())).toMatchObject({ name: null })
    await records.handlers['account.publish']({ on: false }, call())
    await expect(records.recordOf(store.account.did)).rejects.toMatchObject({ code: 'not-found' })
  })

  it('is no longer signed once the node’s device is revoked', async () => {
    await publish()
    const { root } = await otherDevice(store, 1)
    const { id, did, device } = store.account
    await store.writer.append(id, [{ type: 'device.revoked', parts: [{ device, seq: 0, id: null }] }], { did, key: root })
    await expect(recordOf()).rejects.toMatchObject({ code: 'event-revoked' })
  })

  it('is reissued only when half its lifetime has passed or its content changes', async () => {
    await publish()
    const first = await recordOf()
    store.clock.advance(recordLifetime / 2 - 1)
    expect(await recordOf()).toEqual(first)
    store.clock.advance(1)
    const second = await recordOf()
    expect(second).not.toEqual(first)
    expect(newerRecord(first, second)).toBe(second)
    const phone = await otherDevice(store, 1)
    await store.writer.accept(store.account.id, [phone.grant], 'any')
    const third = read(await recordOf())
    expect(third).toMatchObject({ keys: [{ device: store.account.device }, { device: phone.did }] })
    urls.push('https://vivim.example.org')
    expect(read(await recordOf())).toMatchObject({ pds: ['https://vivim.example.org'] })
    urls.length = 0
    // The old records expire.
    expect(read(first, store.clock.now())).not.toBe('record-expired')
    store.clock.advance(recordLifetime)
    expect([read(first), read(second)]).toEqual(['record-expired', 'record-expired'])
    expect(typeof read(await recordOf())).toBe('object')
  })

  it('takes precedence after a root key replacement over a forgery that uses the old key and a higher sequence number', async () => {
    const thief = await otherDevice(store, 1, ['read', 'write', 'publish'])
    await publish()
    const { sig: _, ...payload } = decode(await recordOf()) as AccountRecord
    const { chunks } = thief.grant
    const grant = (decode(chunks[0] as Uint8Array) as [Uint8Array, AccountRecord['grants'][number]])[1]
    const forged = signRecord({ ...payload, device: thief.did, grants: [grant], sequence: payload.sequence + 1000 }, thief.key)
    expect(typeof read(forged)).toBe('object')

    const { 'account.succeed': succeed } = rootHandlers({
      accountDeps: store.accountDeps,
      keysOf: () => store.keys,
      accountOf: () => store.account,
      authorization: { refresh: async () => {} },
      renew: async () => {},
      replaceGranter: async () => {},
    })
    await succeed({ phrase, keep: [], drop: [] }, call())
    const now = await recordOf()
    const opened = read(now)
    expect(opened).toMatchObject({ roots: { successions: [{ replaces: store.account.did }] } })
    if (typeof opened === 'string') throw new Error(opened)
    // A forged record is valid under the old root, but loses to one signed under the new root.
    expect(newerRecord(forged, now)).toBe(now)
    expect(newerRecord(now, forged)).toBe(now)
    expect(read(signRecord({ ...payload, device: thief.did, grants: [grant], roots: opened.roots }, thief.key))).toBe(
      'record-invalid',
    )
    // a succession that the old root had not committed to
    const strange = signedHistory()
    const genesis = strange.genesis()
    const { first } = strange.succeed(0, strange.root, keyOf(9), genesis, [])
    const roots = opened.roots && { ...opened.roots, successions: [first as never] }
    expect(read(signRecord({ ...payload, roots }, store.account.deviceKey))).toBe('record-invalid')
    // A thief would replace the genesis, which names the successor key.
    const proof = opened.roots ?? expect.unreachable()
    const { envelope } = parseEnvelope(proof.envelope)
    const chunk = chunkOf(encodeValue(genesis.first), store.random)
    const named = { ...envelope, chunks: [digestOf(chunk)] }
    const geneses = [
      { chunk },
      { chunk, envelope: signEnvelope(named, thief.key).bytes },
      { chunk, envelope: signEnvelope({ ...named, device: thief.did }, thief.key).bytes },
    ]
    for (const fields of geneses)
      expect(() => authorityOf({ ...payload, roots: { ...proof, ...fields } })).toThrow('The genesis event is invalid.')
  })

  it('is rejected when the signing device is not authorized to publish, or when verified against another account', async () => {
    await publish()
    const { sig: _, ...payload } = decode(await recordOf()) as AccountRecord
    const { account, deviceKey } = { account: store.account, deviceKey: store.account.deviceKey }
    const good = signRecord(payload, deviceKey)
    expect(typeof read(good)).toBe('object')
    expect(read(good, store.clock.now(), didOf(keyOf(1)))).toBe('record-invalid')
    const [grant] = payload.grants
    if (!grant) throw new Error('no grant')
    const { sig: __, ...unsigned } = grant
    const phone = keyOf(5)
    const granted = (fields: Partial<typeof grant>) =>
      signGrant({ ...unsigned, device: didOf(phone), issuer: account.device, ...fields }, deviceKey)
    const by = (fields: Partial<typeof grant>) =>
      read(signRecord({ ...payload, device: didOf(phone), grants: [granted(fields), grant] }, phone))
    expect(typeof by({})).toBe('object')
    expect(by({ capabilities: ['read', 'write'] })).toBe('record-invalid')
    expect(by({ notBefore: store.clock.now() + 1 })).toBe('record-invalid')
    expect(by({ expires: store.clock.now() })).toBe('record-invalid')
    expect(by({ account: didOf(keyOf(1)) })).toBe('record-invalid')
    expect(by({ issuer: didOf(keyOf(1)) })).toBe('record-invalid')
    for (const grants of [[granted({})], [granted({}), granted({})], [grant]])
      expect(read(signRecord({ ...payload, device: didOf(phone), grants }, phone))).toBe('record-invalid')
    // signed by another than it says; of a time that has not come; with more than it may have
    expect(read(signRecord(payload, phone))).toBe('record-invalid')
    expect(read(signRecord({ ...payload, sequence: store.clock.now() + 600_000 }, deviceKey))).toBe('record-invalid')
    expect(read(signRecord({ ...payload, extra: 1 } as never, deviceKey))).toBe('record-invalid')
    expect(read(encode({ ...payload }))).toBe('record-invalid')
    expect(read(new Uint8Array(300_000))).toBe('record-invalid')
  })

  it('is rejected when any byte is changed', async () => {
    await publish('Hanna')
    const good = await recordOf()
    await fc.assert(
      fc.property(fc.nat(good.length - 1), fc.integer({ min: 1, max: 255 }), (at, flip) => {
        const bad = Uint8Array.from(good)
        bad[at] = (bad[at] ?? 0) ^ flip
        expect(typeof read(bad)).toBe('string')
      }),
      { numRuns: 300 },
    )
  })
})
