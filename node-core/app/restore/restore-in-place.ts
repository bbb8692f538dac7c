/** Stages a restored store beside the current one. {@link settleArrival} swaps it in at the next start. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { restoreNoticeFile, restoreStages } from '../../account/backup/staged-restore.ts'
import { diskError, makeFolder, replaceFile, syncFolder } from '../../adapters/durable-file.ts'
import { rename } from '../../adapters/rename.ts'
import { lockDirectory } from '../../adapters/storage-sqlite/lock.ts'
import { VivimError } from '../../contract/errors.ts'
import { recoverStore } from './recover.ts'
import { type RestoreDeps, restoreBackup } from './restore.ts'

/**
 * Stages a store from `backup`, or an empty account for the phrase if no backup is given. Its keys go into the current
 * keychain.
 * Errors: `store-locked`, and those of {@link restoreBackup} and {@link recoverStore}.
 */
export async function stageRestore(parts: RestoreDeps, backup: string | undefined): Promise<void> {
  const { arriving, arrived } = restoreStages(parts.dataDirectory)
  await makeFolder(parts.dataDirectory)
  const lock = await lockDirectory(parts.dataDirectory)
  try {
    await rm(arriving, { recursive: true, force: true })
    await makeFolder(arriving)
    if (backup === undefined) await recoverStore(arriving, parts.phrase, parts)
    else await restoreBackup(backup, { ...parts, dataDirectory: arriving })
    const time = new Date(parts.clock.now()).toISOString().slice(0, 19).replaceAll(':', '-')
    await replaceFile(join(arriving, restoreNoticeFile), Buffer.from(`before-restore-${time}`))
    // Honor a cancellation that arrived after the last byte was unpacked.
    if (parts.signal?.aborted) throw new VivimError('cancelled')
    await rename(arriving, arrived)
    await syncFolder(parts.dataDirectory)
  } catch (error) {
    await rm(arriving, { recursive: true, force: true })
    throw diskError(error)
  } finally {
    // Preserve the current store's unclean-shutdown marker.
    await lock.release(!lock.unclean)
  }
}
