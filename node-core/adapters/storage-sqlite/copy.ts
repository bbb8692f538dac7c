/** Database copies. A copy gets its final name only when it is complete, verified and durable. */

import { open } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { VivimError } from '../../contract/errors.ts'
import { syncFolder } from '../durable-file.ts'
import { fileSize, pathExists } from '../optional-file.ts'
import { rename } from '../rename.ts'
import { toStorageError } from './errors.ts'
import { makePrivateDirectory, removeStore, storeFiles } from './files.ts'
import { ensureFree } from './free-disk.ts'
import { copyPages } from './job.ts'
import { listUpgradeCopies } from './upgrade-copies.ts'

/** Number of pre-migration backups to keep. */
const keptCopies = 2

/**
 * Creates `path` by calling `fill` on an empty temporary file next to it.
 * Errors: `bad-request` if `path` exists, `storage-full`, errors from `fill`.
 * @param bytes estimated size
 */
export async function makeCopy(path: string, bytes: number, fill: (unfinished: string) => Promise<void>): Promise<void> {
  const directory = dirname(path)
  const unfinished = `${path}.part`
  try {
    if (await pathExists(path)) throw new VivimError('bad-request', 'A file with that name already exists.')
    await ensureFree(directory, Math.ceil(bytes * 1.05))
    await removeStore(unfinished)
    await (await open(unfinished, 'wx', 0o600)).close()
    await fill(unfinished)
    await rename(unfinished, path)
    await syncFolder(directory)
  } catch (error) {
    await removeStore(unfinished)
    throw toStorageError(error, directory)
  }
}

/** Copies the store file `store`, which may be in use, to the new file `path`. Errors: as {@link makeCopy}, `cancelled`. */
export async function copyStore(store: string, path: string, signal?: AbortSignal): Promise<void> {
  const sizes = await Promise.all([store, `${store}-wal`].map(fileSize))
  const bytes = sizes.reduce<number>((sum, size) => sum + (size ?? 0), 0)
  await makeCopy(path, bytes, (unfinished) => copyPages(store, unfinished, signal))
}

/** Backs up the database before migrating to `version`, and prunes old backups. */
export async function copyBeforeMigration(directory: string, version: number): Promise<void> {
  const { backups, store } = storeFiles(directory)
  await makePrivateDirectory(backups)
  const named = (v: number) => join(backups, `store-before-v${v}.db`)
  // An existing backup is from a failed attempt at this migration, so the database still has its data.
  await removeStore(named(version))
  await copyStore(store, named(version))
  const earlier = (await listUpgradeCopies(directory)).filter(({ kind }) => kind === 'before')
  for (const { path } of earlier.slice(keptCopies)) await removeStore(path)
}
