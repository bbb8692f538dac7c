import { beforeEach, describe, expect, it } from 'vitest'
import { fakeClock, seededRandom } from '../../../tests/kit/clock.ts'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { openMemoryStorage } from '../../adapters/storage-memory/storage.ts'
import { migrations } from '../../app/migrations.ts'
import { createWriter } from '../../app/workers/writer-core.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import vectors from '../../contract/vectors/keys.json' with { type: 'json' }
import { newPhrase } from '../../crypto/phrase.ts'
import { verifyLog } from '../../log/verify.ts'
import type { Storage } from '../../ports/storage.ts'
import { recoveryKeyOf } from '../backup/open.ts'
import { type AccountDeps, confirmPhrase, createAccount, openAccounts, phraseOf } from './accounts.ts'
import { decodeBundle, encodeBundle, keychainEntryName } from './bundle.ts'
import { beginJoinInBackup, freshKeys } from './join-account.ts'
import { createKeyring } from './keyring.ts'
import { recoverAccount } from './recover-account.ts'

/** Another account's phrase: valid, and of no store here. */
const stranger =
  'abandon amount liar amount expire adjust cage candy arch gather drum bullet absurd math era live bid rhythm alien crouch range attend journey unaware'

describe('accounts', () => {
  let storage: Storage
  let keychain: MemoryKeychain
  let seed = 0
  beforeEach(async () => {
    storage = await openMemoryStorage({ migrations })
    keychain = new MemoryKeychain()
  })
  /** A node's part of it, as after each start. */
  const parts = (chain: MemoryKeychain = keychain): AccountDeps => {
    const random = seededRandom(++seed)
    const clock = fakeClock()
    const writer = createWriter({ storage, clock, random, readBlob: async () => new Uint8Array(), onCommit: () => {} })
    return { reader: storage, writer, keychain: chain, clock, random, device: { name: 'test', kind: 'server' } }
  }
  const events = async () =>
    (await storage.all<{ type: string }>('SELECT type FROM event ORDER BY account, position')).map(({ type }) => type)

  it('are not joined in a backup of another account, or with another account’s recovery key', async () => {
    const { did } = await createAccount(parts(), stranger)
    const deps = { ...parts(new MemoryKeychain()), storage }
    const keys = freshKeys(deps.random)
    const join = (account: Did, phrase: string) =>
      beginJoinInBackup(deps, { did: account, successor: deps.random(32), grant: deps.random(1) }, keys, recoveryKeyOf(phrase))
    await expect(join(keys.device, stranger)).rejects.toMatchObject({ code: 'phrase-mismatch' })
    await expect(join(did, newPhrase(deps.random))).rejects.toBeInstanceOf(VivimError)
    expect(await deps.keychain.get(keychainEntryName(keys.device))).toBeUndefined()
    await join(did, stranger)
    expect(await storage.all('SELECT device FROM account')).toEqual([{ device: keys.device }])
  })

  it('get consecutive ids when four are created concurrently and one creation fails for reusing a recovery phrase', async () => {
    const deps = parts()
    const results = await Promise.allSettled(
      [undefined, stranger, stranger, undefined].map((given) => createAccount(deps, given)),
    )
    expect(results.map((one) => (one.status === 'fulfilled' ? one.value.id : one.reason.code))).toEqual([
      1,
      2,
      'already-there',
      3,
    ])
    expect((await openAccounts(parts())).opened).toHaveLength(3)
  })

  it('start with two log events, account creation and device authorization, and gain no events when reopened', async () => {
    const account = await createAccount(parts())
    expect(await events()).toEqual(['account.created', 'device.granted'])
    const { sealer } = createKeyringOf(account)
    expect((await verifyLog(storage, account, sealer, new AbortController().signal)).problems).toEqual([])
    const [again] = (await openAccounts(parts())).opened
    expect(again?.did).toBe(account.did)
    expect(again?.device).toBe(account.device)
    expect(await events()).toHaveLength(2)
  })

  it('get their missing device authorization on the next open when a crash interrupted their creation', async () => {
    const first = parts()
    let taken = 0
    const dying: AccountDeps = {
      ...first,
      writer: {
        ...first.writer,
        accept: (...call) => (++taken > 1 ? Promise.reject(new Error('killed')) : first.writer.accept(...call)),
      },
    }
    await expect(createAccount(dying)).rejects.toThrow('killed')
    expect(await events()).toEqual(['account.created'])
    expect((await openAccounts(parts())).opened).toHaveLength(1)
    expect(await events()).toEqual(['account.created', 'device.granted'])
  })

  it('have separate keys, so that one account cannot decrypt another account’s data', async () => {
    const a = await createAccount(parts())
    const b = await createAccount(parts())
    expect(b.id).not.toBe(a.id)
    const { opened } = await openAccounts(parts())
    expect(opened.map(({ did }) => did)).toEqual([a.did, b.did])
    const [one, other] = [createKeyringOf(a), createKeyringOf(b)]
    const sealed = one.sealer.seal('place', Buffer.from('x'))
    expect(() => other.sealer.open('place', sealed)).toThrow()
    expect(one.keyed('kind', 'x')).not.toEqual(other.keyed('kind', 'x'))
  })

  it('return their recovery phrase on request until the user confirms the phrase, and throw “phrase-confirmed” afterwards', async () => {
    const account = await createAccount(parts())
    const phrase = await phraseOf({ keychain }, account.device)
    expect(phrase.split(' ')).toHaveLength(24)
    await expect(confirmPhrase(parts(), account, stranger)).rejects.toMatchObject({ code: 'phrase-mismatch' })
    await expect(confirmPhrase(parts(), account, 'three words only')).rejects.toMatchObject({ code: 'phrase-invalid' })
    await confirmPhrase(parts(), account, ` ${phrase.toUpperCase()} `)
    await expect(phraseOf({ keychain }, account.device)).rejects.toMatchObject({ code: 'phrase-confirmed' })
    expect(await storage.get('SELECT phrase_confirmed FROM account')).toEqual({ phrase_confirmed: 1 })
    expect((await openAccounts(parts())).opened).toHaveLength(1)
  })

  it('never reveal a user-supplied recovery phrase, and cannot be created twice from the same phrase', async () => {
    const account = await createAccount(parts(), stranger)
    expect(account.did).toBe('did:key:z6MkerPb2b8YQZD4BiGb7ATsr5qo8ZAXF5VDPRWj458eQv6j')
    await expect(phraseOf({ keychain }, account.device)).rejects.toMatchObject({ code: 'phrase-confirmed' })
    await expect(createAccount(parts(), stranger)).rejects.toMatchObject({ code: 'already-there' })
    await expect(createAccount(parts(), `${stranger.slice(0, -7)}abandon`)).rejects.toMatchObject({ code: 'phrase-invalid' })
  })

  it('have an identical “account.created” event when created from the same recovery phrase in two separate databases', async () => {
    const elsewhere = { ...parts(new MemoryKeychain()), reader: await openMemoryStorage({ migrations }) }
    elsewhere.writer = createWriter({
      storage: elsewhere.reader,
      clock: elsewhere.clock,
      random: elsewhere.random,
      readBlob: async () => new Uint8Array(),
      onCommit: () => {},
    })
    await createAccount(parts(), stranger)
    await createAccount(elsewhere, stranger)
    const genesis = { sql: "SELECT hex(id) AS id, hex(envelope) AS envelope FROM event WHERE type = 'account.created'" }
    const [here, there] = [await storage.all(genesis.sql), await elsewhere.reader.all(genesis.sql)]
    expect(there).toEqual(here)
    expect(here).toMatchObject([{ id: vectors.account.genesis.id.toUpperCase() }])
    expect(vectors.account.genesis.envelope).toBe(String((here[0] as { envelope: string }).envelope).toLowerCase())
  })

  it('cannot be opened with an empty keychain, but can decrypt their data again once restored with the recovery phrase', async () => {
    const account = await createAccount(parts())
    const phrase = await phraseOf({ keychain }, account.device)
    const keys = await storage.all('SELECT kind, number, by_recovery FROM data_key ORDER BY kind, number')
    const empty = new MemoryKeychain()
    await expect(openAccounts(parts(empty))).rejects.toMatchObject({ code: 'keys-missing' })
    expect(await events()).toHaveLength(2)
    await expect(recoverAccount(parts(empty), stranger)).rejects.toMatchObject({ code: 'phrase-mismatch' })
    const recovered = await recoverAccount(parts(empty), phrase)
    expect(recovered.did).toBe(account.did)
    expect(recovered.device).not.toBe(account.device)
    expect(await storage.all('SELECT kind, number, by_recovery FROM data_key ORDER BY kind, number')).toEqual(keys)
    // The data keys are the same, so earlier ciphertext decrypts again.
    const sealed = createKeyringOf(account).sealer.seal('place', Buffer.from('before'))
    expect(Buffer.from(createKeyringOf(recovered).sealer.open('place', sealed)).toString()).toBe('before')
    expect((await openAccounts(parts(empty))).opened.map(({ device }) => device)).toEqual([recovered.device])
    expect(await events()).toEqual(['account.created', 'device.granted', 'device.granted'])
    expect((await verifyLog(storage, account, createKeyringOf(recovered).sealer, new AbortController().signal)).problems).toEqual(
      [],
    )
    await expect(openAccounts(parts())).rejects.toMatchObject({ code: 'keys-missing' })
  })

  it('open even when another account’s keys are missing', async () => {
    const a = await createAccount(parts())
    const b = await createAccount(parts())
    await keychain.delete(keychainEntryName(a.device))
    const { opened, missing } = await openAccounts(parts())
    expect(opened.map(({ did }) => did)).toEqual([b.did])
    expect(missing).toEqual([a.did])
  })

  it('fail to open when their keychain entry has the wrong encryption key or is corrupt', async () => {
    const account = await createAccount(parts())
    const entry = keychainEntryName(account.device)
    const bundle = decodeBundle((await keychain.get(entry)) ?? new Uint8Array())
    await keychain.set(entry, encodeBundle({ ...bundle, kek: new Uint8Array(32) }))
    await expect(openAccounts(parts())).rejects.toMatchObject({ code: 'seal-broken' })
    await keychain.set(entry, Buffer.from('nothing'))
    await expect(openAccounts(parts())).rejects.toMatchObject({ code: 'keychain-corrupt' })
  })

  it('have a keychain entry smaller than 1,024 bytes, so that it fits every system’s keychain', async () => {
    const account = await createAccount(parts())
    const entry = await keychain.get(keychainEntryName(account.device))
    expect(entry?.length).toBeLessThan(1024)
    expect(keychainEntryName('did:key:z6Mk' as Did).length).toBeLessThan(128)
  })
})

function createKeyringOf(account: Awaited<ReturnType<typeof createAccount>>) {
  const keyring = createKeyring(seededRandom(account.did))
  keyring.open(account)
  return keyring.keysOf(account.id)
}
