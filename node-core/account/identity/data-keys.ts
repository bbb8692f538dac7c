/** Data keys of an account: random, numbered, wrapped by the keychain's key and for the recovery key. */
import { createSecretKey, type KeyObject } from 'node:crypto'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { hpkeOpen, hpkeSeal } from '../../crypto/hpke.ts'
import { SEALS_PER_KEY, type SealerKeys } from '../../crypto/seal.ts'
import { unwrapKey, wrapKey } from '../../crypto/wrap.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Query } from '../../ports/storage.ts'

export const dataKeyKinds = ['store', 'search', 'blobs', 'names'] as const
export type DataKeyKind = (typeof dataKeyKinds)[number]
export interface DataKeyRow {
  kind: DataKeyKind
  number: number
  by_keychain: Uint8Array
  by_recovery: Uint8Array
  sealed: number
}

/** Encryptions before a key is rotated. Half the limit, to allow for counts lost in a crash. */
export const ROTATE_AT = SEALS_PER_KEY / 2

const associatedDataOf = (did: Did, kind: DataKeyKind, number: number): string => `data_key/${did}/${kind}/${number}`

/** Generates a data key and the statement that stores it, wrapped for both the keychain and recovery. */
export async function newDataKey(
  to: { account: number; did: Did; kek: KeyObject; recovery: Uint8Array },
  kind: DataKeyKind,
  number: number,
  random: RandomBytes,
): Promise<{ key: KeyObject; insert: Query }> {
  const bytes = random(32)
  const place = associatedDataOf(to.did, kind, number)
  const row = [
    to.account,
    kind,
    number,
    wrapKey(to.kek, place, bytes, random),
    await hpkeSeal('data-key', place, bytes, to.recovery),
  ]
  return {
    key: createSecretKey(bytes),
    insert: {
      sql: 'INSERT INTO data_key (account, kind, number, by_keychain, by_recovery) VALUES (?, ?, ?, ?, ?)',
      parameters: row,
    },
  }
}

/** Unwraps an account's data keys with the keychain's key. Error: `seal-broken`. */
export function openDataKeys(did: Did, rows: readonly DataKeyRow[], kek: KeyObject): Record<DataKeyKind, SealerKeys> {
  return byKind(rows.map((row) => ({ row, key: unwrapKey(kek, associatedDataOf(did, row.kind, row.number), row.by_keychain) })))
}

/**
 * Unwraps the data keys with the recovery key, and returns statements that rewrap them for a new keychain key. Error:
 * `seal-broken`.
 */
export async function recoverDataKeys(
  to: { account: number; did: Did; kek: KeyObject },
  rows: readonly DataKeyRow[],
  recoveryKey: Uint8Array,
  random: RandomBytes,
): Promise<{ keys: Record<DataKeyKind, SealerKeys>; rewrap: Query[] }> {
  const opened = await Promise.all(
    rows.map(async (row) => ({
      row,
      key: await hpkeOpen('data-key', associatedDataOf(to.did, row.kind, row.number), row.by_recovery, recoveryKey),
    })),
  )
  return {
    keys: byKind(opened),
    rewrap: opened.map(({ row, key }) => ({
      sql: 'UPDATE data_key SET by_keychain = ? WHERE account = ? AND kind = ? AND number = ?',
      parameters: [
        wrapKey(to.kek, associatedDataOf(to.did, row.kind, row.number), key, random),
        to.account,
        row.kind,
        row.number,
      ],
    })),
  }
}

function byKind(opened: readonly { row: DataKeyRow; key: Uint8Array }[]): Record<DataKeyKind, SealerKeys> {
  const keysOf = (kind: DataKeyKind): SealerKeys => {
    const own = opened.filter(({ row }) => row.kind === kind)
    if (own.length === 0) throw new VivimError('storage-corrupt', `The database has no “${kind}” key.`)
    return {
      current: Math.max(...own.map(({ row }) => row.number)),
      keys: new Map(own.map(({ row, key }) => [row.number, createSecretKey(key)])),
    }
  }
  return { store: keysOf('store'), search: keysOf('search'), blobs: keysOf('blobs'), names: keysOf('names') }
}
