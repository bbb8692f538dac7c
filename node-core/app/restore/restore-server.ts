/**
 * Restores a home server from its own backups, as a new device that the owner's computer has approved. The result is an unfinished
 * join, which `app/join.ts` completes. The other accounts stay locked until their owners sign in.
 * Invariants: the backups are only read, and the server gets no root key.
 */
import { basename, join } from 'node:path'
import { backupNames, openChain } from '../../account/backup/chain.ts'
import { damaged } from '../../account/backup/format.ts'
import { openBackup } from '../../account/backup/open.ts'
import { beginJoinInBackup } from '../../account/identity/join-account.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Keychain } from '../../ports/keychain.ts'
import type { Migration } from '../../ports/storage.ts'
import { restoredLinkStates } from '../../social/reconcile/tables.ts'
import type { Approval } from '../join.ts'
import { chainSource, resetMachineState, restoreFrom } from './restore.ts'

/** Errors: those of `restoreBackup`. */
export async function restoreServer(
  { backups, dataDirectory }: { backups: string; dataDirectory: string },
  { keys, backupKey, ...details }: Approval,
  parts: { keychain: Keychain; random: RandomBytes; migrations: readonly Migration[] },
  signal: AbortSignal,
): Promise<void> {
  await using chain = await openChain(backups, backupKey)
  await refuseDamagedLater(backups, chain.newest.path, backupKey)
  const backup = chainSource(chain, { signal })
  await restoreFrom(backup, dataDirectory, async (directory) => {
    await using storage = await openSqliteStorage({ directory, migrations: parts.migrations })
    await resetMachineState(storage, parts.random, backup.created)
    await beginJoinInBackup({ ...parts, storage }, details, keys, backupKey)
    // The owner's computer sends the revocations that the backup lacks. Nobody can do that for the other accounts.
    const sql = `UPDATE restored SET links = ${restoredLinkStates.checked} WHERE account = (SELECT min(id) FROM account)`
    await storage.transaction((tx) => tx.run(sql))
  })
}

/**
 * Fails if a backup later than `newest` does not open. `openChain` skips such files, and on a server nobody would notice that an
 * older backup was restored.
 */
async function refuseDamagedLater(folder: string, newest: string, key: Uint8Array): Promise<void> {
  for (const name of (await backupNames(folder)).filter((one) => one > basename(newest))) {
    await using _ = await openBackup(join(folder, name), key).catch((cause: unknown) => {
      throw damaged(`${name} does not open.`, cause)
    })
  }
}
