/** Recovers a store's keys from the recovery phrase. No node is running, so this file wires up its own dependencies. */
import { join } from 'node:path'
import { storeMember } from '../../account/backup/format.ts'
import { type AccountDeps, createAccount } from '../../account/identity/accounts.ts'
import { recoverAccount } from '../../account/identity/recover-account.ts'
import { pathExists } from '../../adapters/optional-file.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { parsePhrase } from '../../crypto/phrase.ts'
import type { Transactor } from '../../ports/storage.ts'
import { markRestoredQueries } from '../../social/reconcile/tables.ts'
import { migrations } from '../migrations.ts'
import { createWriter } from '../workers/writer-core.ts'

export interface RecoverDeps extends Pick<AccountDeps, 'keychain' | 'clock' | 'random' | 'device'> {
  /** See {@link recoverAccount}. */
  vouch?: Parameters<typeof recoverAccount>[2]
  keepUnsynced?: boolean
}

export interface Recovered {
  did: Did
  /** True if there was no store. The account is empty until it syncs or a backup is restored. */
  isNew: boolean
}

/**
 * Makes this node a new device of the account derived from `phrase` and saves its keys in the keychain. Creates an empty
 * account if the directory has none. `before` may modify the store first. The node must be stopped.
 * Errors: `store-locked`, `phrase-invalid`, `phrase-mismatch`, keychain and storage errors.
 */
export async function recoverStore(
  directory: string,
  phrase: string,
  parts: RecoverDeps,
  before?: (storage: Transactor) => Promise<void>,
): Promise<Recovered> {
  // Validate first, so an invalid phrase does not leave an empty store behind.
  if (!(await pathExists(join(directory, storeMember)))) parsePhrase(phrase)
  await using storage = await openSqliteStorage({ directory, migrations })
  await before?.(storage)
  const writer = createWriter({
    storage,
    clock: parts.clock,
    random: parts.random,
    // Grants never reference blobs.
    readBlob: () => Promise.reject(new VivimError('internal')),
    onCommit() {},
  })
  const whole = { ...parts, reader: storage, writer }
  const isNew = (await storage.get('SELECT id FROM account LIMIT 1', [])) === undefined
  const { did } = await (isNew ? createAccount(whole, phrase) : recoverAccount(whole, phrase, parts.vouch, parts.keepUnsynced))
  if (isNew) await writer.write(markRestoredQueries(0))
  return { did, isNew }
}
