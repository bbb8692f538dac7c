/**
 * Replaces the store at startup with one staged by `app/restore/restore-in-place.ts` or `app/pairing/replace-account.ts`.
 * Invariants: the current store is untouched until staging completes. The next start discards incomplete staging and resumes
 * an interrupted swap. The previous store is kept, without its period keys.
 */
import { copyFile, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { makeFolder, replaceFile, syncFolder } from '../../adapters/durable-file.ts'
import { pathExists, readIfThere, unlessMissing } from '../../adapters/optional-file.ts'
import { rename } from '../../adapters/rename.ts'
import { storeParts } from './members.ts'

/** The staging folder's successive names. */
export const restoreStages = (dataDirectory: string) => ({
  /** The restored data directory is being written. */
  arriving: join(dataDirectory, 'arriving'),
  /** Staging is complete and the previous store is being moved out. */
  arrived: join(dataDirectory, 'arrived'),
  /** The restored store is being moved in. */
  settling: join(dataDirectory, 'settling'),
})
/** Staging subfolder that holds the previous store. */
const previousStoreFolder = 'before'
/** File naming the previous store's final folder. Stays in the data directory until the user is notified. */
const restoreNoticeFile = 'restored.txt'
/** Starts that folder's name if pairing replaced the store. The user gets no notice. */
export const BEFORE_PAIRING = 'before-pairing-'
/** Like that file, if the previous store is to be merged. Stays in the data directory until that is done. */
const mergeFile = 'merge.txt'
/** The name of the import that a merge starts. */
export const MERGE_IMPORT = 'Previous library.zip'
/** Backup chain state is specific to a store, so it moves with it. */
const storeFiles = [...storeParts, 'backup-chains']
const [markerFile, keyFile] = ['keychain.txt', 'keychain.json']
/** Key files needed to reopen the previous store. */
const keyFiles = [markerFile, keyFile]

/** Marks the store in `stage` as complete. `name` is the folder that will hold the previous one. */
export async function finishStaging(dataDirectory: string, stage: string, name: string, merges: boolean): Promise<void> {
  await replaceFile(join(stage, restoreNoticeFile), Buffer.from(name))
  await (merges ? replaceFile(join(stage, mergeFile), Buffer.from(name)) : endMerge(stage))
  await rename(stage, restoreStages(dataDirectory).arrived)
  await syncFolder(dataDirectory)
}

/**
 * Moves what is left of a store into the subfolder `name`, so that the directory can take a restored one. The key file stays unless
 * `withKeys`. Safe to repeat after an interruption.
 */
export async function setStoreAside(dataDirectory: string, name: string, withKeys: boolean): Promise<void> {
  const aside = join(dataDirectory, previousStoreFolder)
  const names = [...storeFiles, ...(withKeys ? keyFiles : [markerFile])]
  const paths = [aside, ...names.map((one) => join(dataDirectory, one))]
  if (!(await Promise.all(paths.map(pathExists))).includes(true)) return
  await makeFolder(aside)
  if (!withKeys) await unlessMissing(copyFile(join(dataDirectory, keyFile), join(aside, keyFile)))
  for (const one of names) await move(join(dataDirectory, one), join(aside, one))
  await deletePeriodKeys(aside)
  await rename(aside, join(dataDirectory, name))
  await syncFolder(dataDirectory)
}

/** The folder of the previous store, if it is still to be merged. */
export async function pendingMerge(dataDirectory: string): Promise<string | undefined> {
  const name = await readIfThere(join(dataDirectory, mergeFile))
  return name ? join(dataDirectory, name) : undefined
}

export const endMerge = (dataDirectory: string): Promise<void> => rm(join(dataDirectory, mergeFile), { force: true })

/**
 * Swaps in the staged store, if any. Call before opening the node. After a restore, returns the previous store's new folder,
 * a data directory with the same keys. Error: `store-locked`.
 * @param keepKeys called before that folder exists, to preserve any external secret that unlocks its keys
 */
export async function applyStagedRestore(
  dataDirectory: string,
  keepKeys: (folder: string) => Promise<void>,
): Promise<string | undefined> {
  const { arriving, arrived, settling } = restoreStages(dataDirectory)
  const found = await Promise.all([arriving, arrived, settling].map(pathExists))
  if (!found.includes(true)) return undefined
  // Imported lazily: this function runs at every start, but restores are rare.
  const { lockDirectory } = await import('../../adapters/storage-sqlite/lock.ts')
  const lock = await lockDirectory(dataDirectory)
  try {
    await rm(arriving, { recursive: true, force: true })
    if (await pathExists(arrived)) {
      const aside = join(arrived, previousStoreFolder)
      await makeFolder(aside)
      for (const name of storeFiles) await move(join(dataDirectory, name), join(aside, name))
      for (const name of keyFiles) await unlessMissing(copyFile(join(dataDirectory, name), join(aside, name)))
      await deletePeriodKeys(aside)
      await syncFolder(aside)
      await rename(arrived, settling)
      await syncFolder(dataDirectory)
    }
    if (!(await pathExists(settling))) return undefined
    for (const name of storeFiles) await move(join(settling, name), join(dataDirectory, name))
    const name = await readFile(join(settling, restoreNoticeFile), 'utf8')
    const isRestore = !name.startsWith(BEFORE_PAIRING)
    const kept = join(dataDirectory, name)
    await keepKeys(kept)
    await move(join(settling, previousStoreFolder), kept)
    await move(join(settling, mergeFile), join(dataDirectory, mergeFile))
    await (await import('./plan.ts')).forgetBackups(dataDirectory)
    if (isRestore) await copyFile(join(settling, restoreNoticeFile), join(dataDirectory, restoreNoticeFile))
    await syncFolder(dataDirectory)
    // Rename first, so a partly deleted folder is not mistaken for a swap in progress.
    await rename(settling, arriving)
    await rm(arriving, { recursive: true, force: true })
    return isRestore ? kept : undefined
  } finally {
    await lock.release(true)
  }
}

/** The previous store's folder, if the user has not yet been notified of a restore. */
export async function readRestoreNotice(dataDirectory: string): Promise<string | undefined> {
  const name = await readIfThere(join(dataDirectory, restoreNoticeFile))
  return name === undefined ? undefined : join(dataDirectory, name)
}

/** Marks the restore notice as shown. */
export const clearRestoreNotice = (dataDirectory: string): Promise<void> =>
  rm(join(dataDirectory, restoreNoticeFile), { force: true })

async function deletePeriodKeys(folder: string): Promise<void> {
  const { deletePeriodKeysIn } = await import('../../adapters/storage-sqlite/kept-store.ts')
  await deletePeriodKeysIn(join(folder, 'store.db'))
}

const move = (from: string, to: string): Promise<void> => unlessMissing(rename(from, to))
