/**
 * Sets up an account on a new machine from another device's grant, without the root key or recovery phrase.
 * Invariant: the grant stays in the keychain entry until the device writes its first event. The account cannot be used
 * before then.
 */
import { createSecretKey, type KeyObject } from 'node:crypto'
import { decode } from '@ipld/dag-cbor'
import type { OpenAccount } from '../../base/accounts.ts'
import { VivimError } from '../../contract/errors.ts'
import { grantSchema } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import type { Reader, Transactor } from '../../ports/storage.ts'
import { type AccountDeps, dataKeysOf } from './accounts.ts'
import { decodeBundle, encodeBundle, type KeyBundle, keychainEntryName } from './bundle.ts'
import { dataKeyKinds, newDataKey, openDataKeys, recoverDataKeys } from './data-keys.ts'

/** Keys for a device that is not yet authorized. */
export interface FreshKeys {
  /** Seeds, 32 bytes each. */
  readonly seeds: { readonly device: Uint8Array; readonly encryption: Uint8Array }
  readonly device: Did
  readonly deviceKey: KeyObject
  /** X25519 public key, 32 bytes. */
  readonly encryption: Uint8Array
}
export function freshKeys(random: (length: number) => Uint8Array): FreshKeys {
  const seeds = { device: random(32), encryption: random(32) }
  const deviceKey = privateKeyOf(seeds.device)
  return { seeds, device: didOf(deviceKey), deviceKey, encryption: x25519Of(seeds.encryption).publicKey }
}

/** Account details received from the other node. */
export interface JoinDetails {
  did: Did
  /** The X25519 recovery public key. It and the successor commitment are 32 bytes each. */
  recovery: Uint8Array
  successor: Uint8Array
  /** DAG-CBOR. */
  grant: Uint8Array
}

/** Creates the account in an empty store and opens it for the writer only. Throws keychain and storage errors. */
export async function beginJoin(
  { writer, keychain, clock, random, reader }: AccountDeps,
  { did, recovery, successor, grant }: JoinDetails,
  { seeds, device }: FreshKeys,
): Promise<OpenAccount> {
  const bundle: KeyBundle = { v: 1, kek: random(32), ...seeds, successor, grant }
  await keychain.set(keychainEntryName(device), encodeBundle(bundle))
  const to = { account: 1, did, kek: createSecretKey(bundle.kek), recovery }
  const keys = await Promise.all(dataKeyKinds.map((kind) => newDataKey(to, kind, 1, random)))
  await writer.write([
    {
      sql: 'INSERT INTO account (id, did, created, device, recovery, epoch, phrase_confirmed) VALUES (1, ?, ?, ?, ?, ?, 1)',
      parameters: [did, clock.now(), device, recovery, random(16)],
    },
    ...keys.map((key) => key.insert),
  ])
  await writer.begin(1)
  return await openBundle({ reader, writer }, { id: 1, did }, bundle)
}

/**
 * Like {@link beginJoin}, in a store from a backup whose first account is the joined one. The recovery key opens its data keys,
 * and is not kept. Errors: `phrase-mismatch`, `seal-broken`, keychain and storage errors.
 */
export async function beginJoinInBackup(
  { storage, keychain, random }: Pick<AccountDeps, 'keychain' | 'random'> & { storage: Transactor & Reader },
  { did, successor, grant }: Omit<JoinDetails, 'recovery'>,
  { seeds, device }: FreshKeys,
  recoveryKey: Uint8Array,
): Promise<void> {
  const row = await storage.get<{ id: number; did: Did }>('SELECT id, did FROM account ORDER BY id LIMIT 1', [])
  if (row?.did !== did) throw new VivimError('phrase-mismatch')
  const bundle: KeyBundle = { v: 1, kek: random(32), ...seeds, successor, grant }
  const to = { account: row.id, did, kek: createSecretKey(bundle.kek) }
  const { rewrap } = await recoverDataKeys(to, await dataKeysOf(storage, row.id), recoveryKey, random)
  await keychain.set(keychainEntryName(device), encodeBundle(bundle))
  await storage.transaction(async (tx) => {
    for (const { sql, parameters } of rewrap) await tx.run(sql, parameters)
    await tx.run('UPDATE account SET device = ? WHERE id = ?', [device, row.id])
  })
}

/** Opens the account of an interrupted join, if any. Errors: `seal-broken`, keychain errors. */
export async function unfinishedJoin(
  parts: Pick<AccountDeps, 'reader' | 'writer' | 'keychain'>,
): Promise<OpenAccount | undefined> {
  const row = await parts.reader.get<{ id: number; did: Did; device: Did }>('SELECT id, did, device FROM account ORDER BY id', [])
  const stored = row && (await parts.keychain.get(keychainEntryName(row.device)))
  const bundle = stored && decodeBundle(stored)
  return row && bundle?.grant ? await openBundle(parts, row, bundle) : undefined
}

/**
 * Writes the device's first event. Call after its grant has synced. The join is finished once `announce` has sent that event.
 * Errors: `keys-missing`, storage errors.
 */
export async function finishJoin(
  { writer, keychain, reader }: AccountDeps,
  account: OpenAccount,
  announce: () => Promise<unknown>,
): Promise<void> {
  const stored = await keychain.get(keychainEntryName(account.device))
  if (!stored) throw new VivimError('keys-missing')
  const { grant, ...bundle } = decodeBundle(stored)
  const existing = await reader.get('SELECT id FROM device WHERE account = ? AND did = ?', [account.id, account.device])
  if (grant && !existing) await writer.append(account.id, [{ type: 'device.granted', parts: [grantSchema.parse(decode(grant))] }])
  await announce()
  await keychain.set(keychainEntryName(account.device), encodeBundle(bundle))
}

async function openBundle(
  { reader, writer }: Pick<AccountDeps, 'reader' | 'writer'>,
  { id, did }: { id: number; did: Did },
  bundle: KeyBundle,
): Promise<OpenAccount> {
  const { store, search, blobs, names: byNumber } = openDataKeys(did, await dataKeysOf(reader, id), createSecretKey(bundle.kek))
  const names = byNumber.keys.get(byNumber.current)
  if (!names) throw new VivimError('storage-corrupt', 'The database has no “names” key.')
  const deviceKey = privateKeyOf(bundle.device)
  const account = { id, did, device: didOf(deviceKey), deviceKey, store, search, blobs, names }
  await writer.open(account)
  return account
}
