import { beforeEach, describe, expect, it } from 'vitest'
import { type TestStore, testStore } from '../../tests/kit/store/store.ts'
import { otherDevice } from '../../tests/kit/sync/other-device.ts'
import { listDevices } from '../account/devices/listing.ts'
import { phraseOf, rootKeyOf, saveRootKey } from '../account/identity/accounts.ts'
import { createKeyring } from '../account/identity/keyring.ts'
import { phraseKeys } from '../account/identity/roots.ts'
import { type Grant, grantSchema } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import { didOf, privateKeyOf } from '../crypto/ed25519.ts'
import { readAuthorityEvents } from '../log/stored-authority.ts'
import { createRenewal } from './renewal.ts'

const [one, other] = [7, 8].map((n) => didOf(privateKeyOf(new Uint8Array(32).fill(n)))) as [Did, Did]
let store: TestStore
let keyring: ReturnType<typeof createKeyring>
/** Says that a node takes nothing more under this one's key; behind it all that this led to is done. */
let reported: (by: Did) => Promise<void>
const restarted: Did[] = []
/** The capabilities of this node's device. */
let grant: Grant | undefined
let isServing: boolean
let renew: (account: number) => Promise<void>
beforeEach(async () => {
  store = await testStore()
  restarted.length = 0
  grant = undefined
  isServing = true
  const { reader, writer, keychain, clock, random, account } = store
  keyring = createKeyring(random)
  keyring.open(account)
  const say: ((account: number, by: Did) => void)[] = []
  ;({ renew } = createRenewal(
    {
      reader,
      writer,
      keychain,
      clock,
      random,
      keyring,
      keysOf: keyring.keysOf,
      first: account,
      opened: [account],
      accountAt: () => keyring.get(account.did),
      onFork() {},
      logger: { info() {} },
      failed: () => (error) => {
        throw error
      },
    },
    {
      onForked: (listener) => void say.push(listener),
      following: { restart: async ({ device }) => void restarted.push(device), pullAll: async () => isServing },
    },
    { authorization: { refresh: async () => {}, grantOf: () => grant } },
  ))
  reported = async (by) => {
    for (const listener of say) listener(account.id, by)
    // Renewals run in order, so this waits for the earlier one.
    await renew(account.id)
  }
})
const own = (): Did => keyring.get(store.account.did).device

describe('a node that is told that its device key signed two conflicting events (a fork)', () => {
  it('replaces its device key on a peer’s first unproven report of the fork, but not when that peer repeats the report', async () => {
    const before = own()
    await reported(one)
    const first = own()
    expect(first).not.toBe(before)
    expect(restarted).toEqual([first])
    await reported(one)
    await reported(one)
    expect(own()).toBe(first)
    await reported(other)
    const second = own()
    expect(second).not.toBe(first)
    for (const by of [one, other]) await reported(by)
    expect(own()).toBe(second)
    expect(restarted).toEqual([first, second])
    // New events are signed with the new key.
    await store.writer.append(1, [{ type: 'device.renamed', parts: [{ device: second, name: 'x' }] }])
    const rows = await store.reader.all<{ did: Did; seq: number }>(
      'SELECT did, seq FROM device WHERE account = 1 ORDER BY id',
      [],
    )
    expect(rows.find(({ did }) => did === second)?.seq).toBe(2)
  })

  it('replaces its device key again on a peer’s repeated report when both conflicting events are stored as proof', async () => {
    await reported(one)
    const key = keyring.get(store.account.did)
    const forger = await otherDevice(store, 1)
    const chain = await store.reader.get<{ head: Uint8Array; milliseconds: number }>(
      'SELECT head, milliseconds FROM device WHERE account = 1 AND did = ?',
      [key.device],
    )
    if (!chain) throw new Error('no chain')
    const tails = ['one', 'other'].map((tag) =>
      forger.forge(
        'library.tagged',
        [{ target: { conversation: new Uint8Array(16) }, tag, on: true }],
        { device: key.device, seq: 2, prev: chain.head, time: [chain.milliseconds + 1, 0] },
        key.deviceKey,
      ),
    )
    expect((await store.writer.accept(1, tails, 'none')).map(({ code }) => code)).toEqual([undefined, undefined])
    await reported(one)
    expect(own()).not.toBe(key.device)
    const stored = await store.reader.get<{ device: Did }>('SELECT device FROM account WHERE id = 1', [])
    expect(stored?.device).toBe(own())
  })
})

describe('a node whose device key may not authorize other devices', () => {
  const grantsOf = async () =>
    (await readAuthorityEvents(store.reader, 1, store.keys.sealer)).flatMap(
      ({ value }) => grantSchema.safeParse(value).data ?? [],
    )
  const given = async () => (await grantsOf()).find(({ device }) => device === own())

  it('switches to a new device key that may authorize devices once the account’s root key is available', async () => {
    const before = own()
    const had = await given()
    if (!had) throw new Error('no grant')
    grant = { ...had, capabilities: ['read', 'write'] }
    const { root } = phraseKeys(await phraseOf(store, before), store.account.did)
    await saveRootKey(store, store.account, undefined)
    await renew(1)
    expect(own()).toBe(before)
    await saveRootKey(store, store.account, root(0))
    // It first waits to hear from other nodes, because the root may have been replaced.
    isServing = false
    await renew(1)
    expect(own()).toBe(before)
    isServing = true
    await renew(1)
    expect(own()).not.toBe(before)
    const { devices } = listDevices(store.account.did, await readAuthorityEvents(store.reader, 1, store.keys.sealer))
    expect(devices.get(before)?.revoked).toBe(true)
    expect(devices.get(own())?.revoked).toBe(false)
    // Once the root key is kept offline, the former device has no copy of it either.
    await saveRootKey(store, { id: 1, device: own() }, undefined)
    for (const device of [before, own()]) expect(await rootKeyOf(store, { ...store.account, device })).toBeUndefined()
    expect(await given()).toMatchObject({ capabilities: expect.arrayContaining(['grant', 'publish']), name: had.name })
  })
})
