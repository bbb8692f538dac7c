/**
 * Restores a backup chain into a data directory that has no store.
 * Invariant: everything is written, verified and recovered in the `restoring` folder, and the database is moved into place
 * last. An interrupted restore leaves no store, and the next attempt starts over.
 */
import { rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { openAccountBackup } from '../../account/backup/account-open.ts'
import { type BackupChain, openChain } from '../../account/backup/chain.ts'
import { storeMember } from '../../account/backup/format.ts'
import { storeParts } from '../../account/backup/members.ts'
import type { BackupProgress } from '../../account/backup/open.ts'
import { unpackChain } from '../../account/backup/unpack.ts'
import { rememberDeviceQuery } from '../../account/identity/former-devices.ts'
import { diskError, makeFolder, syncFolder } from '../../adapters/durable-file.ts'
import { pathExists } from '../../adapters/optional-file.ts'
import { rename } from '../../adapters/rename.ts'
import { ensureFree } from '../../adapters/storage-sqlite/free-disk.ts'
import { lockDirectory } from '../../adapters/storage-sqlite/lock.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { Transactor } from '../../ports/storage.ts'
import { holdSharesQuery, markRestoredQueries } from '../../social/reconcile/tables.ts'
import { tableFates } from '../migrations.ts'
import { type RecoverDeps, recoverStore } from './recover.ts'
import { unpackAccount } from './restore-account.ts'

export interface RestoreDeps extends RecoverDeps {
  dataDirectory: string
  phrase: string
  onProgress?: BackupProgress
  signal?: AbortSignal
}
export interface Restored {
  /** The account matching the phrase. This node is now a new device of it. */
  account: Did
  /** Other accounts in the backup. Each needs `recoverStore` with its own phrase. */
  others: string[]
  /** When the backup was made, in milliseconds since 1970. */
  created: number
  bytes: number
  /** An account's backup does not say which node made it, so this node does not take over as the home node. */
  isAccountBackup: boolean
}

const STAGE = 'restoring'

/**
 * Errors: `store-exists` (even a partial one), `store-locked`, `storage-full`, `store-too-new`, `store-too-old`,
 * `cancelled`, keychain errors and those of {@link openChain}. A failure adds nothing to the directory.
 */
export async function restoreBackup(path: string, parts: RestoreDeps): Promise<Restored> {
  await using backup = await openSource(path, parts)
  const { accounts, created, isAccountBackup } = backup
  const { did: account } = await restoreFrom(backup, parts.dataDirectory, (stage) =>
    recoverStore(stage, parts.phrase, parts, (storage) => resetMachineState(storage, parts.random, created)),
  )
  return { account, others: accounts.filter((did) => did !== account), created, bytes: backup.size, isAccountBackup }
}

/** `recover` gives the unpacked store its keys. Errors: see {@link restoreBackup}. */
export async function restoreFrom<T>(backup: Source, dataDirectory: string, recover: (stage: string) => Promise<T>): Promise<T> {
  await makeFolder(dataDirectory)
  const lock = await lockDirectory(dataDirectory)
  const stage = join(dataDirectory, STAGE)
  try {
    await clearUnfinished(dataDirectory, stage)
    for (const name of storeParts) {
      if (await pathExists(join(dataDirectory, name)))
        throw new VivimError(
          'store-exists',
          `${dataDirectory} already contains “${name}”. Restore into another directory (--data DIR), or move this one first.`,
        )
    }
    await ensureFree(dataDirectory, backup.spaceNeeded)
    await backup.unpack(stage)
    const recovered = await recover(stage)
    await moveIntoPlace(stage, dataDirectory)
    return recovered
  } catch (error) {
    throw diskError(error)
  } finally {
    await rm(stage, { recursive: true, force: true })
    await lock.release(true)
  }
}

interface Source extends AsyncDisposable {
  readonly accounts: readonly string[]
  readonly created: number
  readonly size: number
  readonly spaceNeeded: number
  readonly isAccountBackup: boolean
  unpack(stage: string): Promise<void>
}

/** Opens the backup of one account, or a chain of backups of a whole store. */
async function openSource(path: string, parts: RestoreDeps): Promise<Source> {
  const single = await openAccountBackup(path, parts.phrase)
  // An account's backup lacks the library tables and the search index, which are rebuilt.
  if (single)
    return {
      ...single,
      accounts: [single.account],
      isAccountBackup: true,
      spaceNeeded: single.size * 2,
      unpack: (stage) => unpackAccount(single, stage, parts),
    }
  return chainSource(await openChain(path, parts.phrase), parts)
}

export function chainSource(chain: BackupChain, parts: Pick<RestoreDeps, 'onProgress' | 'signal'>): Source {
  return {
    ...chain,
    ...chain.newest.manifest,
    isAccountBackup: false,
    spaceNeeded: Math.ceil(chain.size * 1.05),
    unpack: (stage) => unpackChain(chain, stage, parts.onProgress, parts.signal),
  }
}

/** Cleans up an interrupted restore, including blobs that were moved into place without their database. */
async function clearUnfinished(dataDirectory: string, stage: string): Promise<void> {
  if (!(await pathExists(stage))) return
  if (!(await pathExists(join(dataDirectory, storeMember))))
    await rm(join(dataDirectory, 'blobs'), { recursive: true, force: true })
  await rm(stage, { recursive: true })
}

/** Resets state that must not survive a restore: the device, sync cursors, and the tables that declare so. */
export async function resetMachineState(storage: Transactor, random: RandomBytes, created: number): Promise<void> {
  await storage.transaction(async (tx) => {
    for (const { sql, parameters } of [...markRestoredQueries(created), holdSharesQuery]) await tx.run(sql, parameters)
    for (const { id, device } of await tx.all<{ id: number; device: Did }>('SELECT id, device FROM account')) {
      const { sql, parameters } = rememberDeviceQuery(id, device)
      await tx.run(sql, parameters)
      // Clear the device until the account is recovered. Writing as the old device would fork its chain.
      await tx.run("UPDATE account SET epoch = ?, device = '' WHERE id = ?", [random(16), id])
    }
    for (const [table, fate] of Object.entries(tableFates)) if (fate !== 'kept') await tx.run(`DELETE FROM ${table}`)
  })
}

async function moveIntoPlace(stage: string, dataDirectory: string): Promise<void> {
  const log = await stat(join(stage, `${storeMember}-wal`)).catch(() => undefined)
  if (log && log.size > 0) throw new VivimError('storage-corrupt', 'The restored store could not be closed.')
  const blobs = join(dataDirectory, 'blobs')
  try {
    if (await pathExists(join(stage, 'blobs'))) await rename(join(stage, 'blobs'), blobs)
    await syncFolder(dataDirectory)
    await rename(join(stage, storeMember), join(dataDirectory, storeMember))
  } catch (error) {
    await rm(blobs, { recursive: true, force: true })
    throw error
  }
  await syncFolder(dataDirectory)
}
