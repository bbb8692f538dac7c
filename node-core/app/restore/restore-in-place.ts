/** Making a library beside the store that is here, whose place it takes at the next start (`arrival.ts`). */
import { rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { diskError, makeFolder, replaceFile, syncFolder } from '../../adapters/durable-file.ts'
import { lockDirectory } from '../../adapters/storage-sqlite/lock.ts'
import { VivimError } from '../../contract/errors.ts'
import { news, stages } from '../../features/backup/arrival.ts'
import { recoverStore } from './recover.ts'
import { type RestoreDeps, restoreBackup } from './restore.ts'

/**
 * Makes what will take the store's place out of `backup`, or, without one, the account of the words with nothing in it. Its
 * keys go into the keychain of the store that is here. Errors: `store-locked`, those of {@link restoreBackup} and {@link recoverStore}.
 */
export async function bringBack(parts: RestoreDeps, backup: string | undefined): Promise<void> {
  const { arriving, arrived } = stages(parts.dataDirectory)
  await makeFolder(parts.dataDirectory)
  const lock = await lockDirectory(parts.dataDirectory)
  try {
    await rm(arriving, { recursive: true, force: true })
    await makeFolder(arriving)
    if (backup === undefined) await recoverStore(arriving, parts.phrase, parts)
    else await restoreBackup(backup, { ...parts, dataDirectory: arriving })
    const time = new Date(parts.clock.now()).toISOString().slice(0, 19).replaceAll(':', '-')
    await replaceFile(join(arriving, news), Buffer.from(`before-restore-${time}`))
    // What comes after the last byte takes its time too, and can be called off as well.
    if (parts.signal?.aborted) throw new VivimError('cancelled')
    await rename(arriving, arrived)
    await syncFolder(parts.dataDirectory)
  } catch (error) {
    await rm(arriving, { recursive: true, force: true })
    throw diskError(error)
  } finally {
    // Whether the store that is here was closed properly is still its next opener's to know.
    await lock.release(!lock.unclean)
  }
}
