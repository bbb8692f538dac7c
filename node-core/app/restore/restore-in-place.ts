/** Stages a restored store beside the current one. `applyStagedRestore` swaps it in at the next start. */

import { rm } from 'node:fs/promises'
import { finishStaging, restoreStages } from '../../account/backup/staged-restore.ts'
import { diskError, makeFolder } from '../../adapters/durable-file.ts'
import { lockDirectory } from '../../adapters/storage-sqlite/lock.ts'
import { openSqliteReader } from '../../adapters/storage-sqlite/reader.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { recoverStore } from './recover.ts'
import { type RestoreDeps, type Restored, restoreBackup } from './restore.ts'

/**
 * Stages a store from `backup`, or an empty account for the phrase if no backup is given. Its keys go into the current
 * keychain. `merges`: the next start imports the current library.
 * Errors: `store-locked`, `store-exists`, and those of {@link restoreBackup} and {@link recoverStore}.
 */
export async function stageRestore(
  parts: RestoreDeps,
  backup: string | undefined,
  merges = false,
): Promise<Restored | undefined> {
  await makeFolder(parts.dataDirectory)
  const lock = await lockDirectory(parts.dataDirectory)
  try {
    if (merges && (await hostsSeveral(parts.dataDirectory).catch(() => false)))
      throw new VivimError(
        'store-exists',
        'This node has several accounts, so it cannot be merged. Restore into another directory.',
      )
    return (await stageBeside(parts, backup, merges)).restored
  } finally {
    // Preserve the current store's unclean-shutdown marker.
    await lock.release(!lock.unclean)
  }
}

/** Like {@link stageRestore}, for a caller that holds the directory's lock. If `beforeFinishing` throws, nothing is staged. */
export async function stageBeside(
  parts: RestoreDeps,
  backup: string | undefined,
  merges: boolean,
  beforeFinishing?: () => Promise<void>,
): Promise<{ account: Did; restored: Restored | undefined }> {
  const { arriving } = restoreStages(parts.dataDirectory)
  try {
    await rm(arriving, { recursive: true, force: true })
    await makeFolder(arriving)
    const restored = backup === undefined ? undefined : await restoreBackup(backup, { ...parts, dataDirectory: arriving })
    const account = restored?.account ?? (await recoverStore(arriving, parts.phrase, parts)).did
    await beforeFinishing?.()
    const time = new Date(parts.clock.now()).toISOString().slice(0, 19).replaceAll(':', '-')
    // Honor a cancellation that arrived after the last byte was unpacked.
    if (parts.signal?.aborted) throw new VivimError('cancelled')
    await finishStaging(parts.dataDirectory, arriving, `before-restore-${time}`, merges)
    return { account, restored }
  } catch (error) {
    await rm(arriving, { recursive: true, force: true })
    throw diskError(error)
  }
}

async function hostsSeveral(directory: string): Promise<boolean> {
  await using reader = await openSqliteReader({ directory })
  return (await reader.all('SELECT id FROM account LIMIT 2')).length > 1
}
