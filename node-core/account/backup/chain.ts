/** Opens and verifies a backup chain: a full backup and its increments. */

import { createHash } from 'node:crypto'
import { stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { isFolder, namesIn, unlessMissing } from '../../adapters/optional-file.ts'
import { BACKUP_FOLDER } from '../../contract/api/backups.ts'
import { isVivimError, throwIfCancelled, VivimError } from '../../contract/errors.ts'
import { openAccountBackup, verifyAccountBackup } from './account-open.ts'
import { BLOCK, blocksIn, damaged, type Manifest, storeMember } from './format.ts'
import { type BackupProgress, type BackupSecret, fileIdAt, type OpenBackup, openBackup } from './open.ts'

export interface BackupChain extends AsyncDisposable {
  /** The full backup, then each increment in order. */
  readonly backups: readonly OpenBackup[]
  readonly newest: OpenBackup
  /** Total size in bytes. */
  readonly size: number
}

/** The names of the backup files in a folder. Those that VIVIM has named sort by age. */
export const backupNames = async (folder: string): Promise<string[]> =>
  (await namesIn(folder)).filter((one) => one.endsWith('.backup')).sort()

/**
 * Opens the backup at `path` (the newest, if it is a folder) and its base backups from the same folder.
 * Errors: `backup-incomplete` if a base is missing, and those of {@link openBackup}.
 */
export async function openChain(path: string, secret: BackupSecret): Promise<BackupChain> {
  const found = await unlessMissing(stat(path))
  if (!found) throw new VivimError('not-found', 'There is no such file.')
  const last = await (found.isDirectory() ? openNewestBackup(path, secret) : openBackup(path, secret))
  const backups = [last]
  const close = async (): Promise<void> => {
    for (const one of backups) await one[Symbol.asyncDispose]()
  }
  try {
    let beside: Map<string, string> | undefined
    for (let base = last.manifest.base; base; base = backups[0]?.manifest.base) {
      beside ??= await backupsIn(dirname(last.path))
      const found = beside.get(base.file.toHex())
      // Each backup refers to an older one by hash, so no file appears twice.
      if (!found)
        throw new VivimError(
          'backup-incomplete',
          `${backups[0]?.path} depends on an earlier backup that is missing from its folder.`,
        )
      backups.unshift(await openBackup(found, secret).catch((error: unknown) => rethrowWithPath(error, found)))
    }
    const size = backups.reduce((sum, one) => sum + one.size, 0)
    return { backups, newest: last, size, [Symbol.asyncDispose]: close }
  } catch (error) {
    await close()
    throw error
  }
}

/** Rethrows, adding the file's path to `backup-damaged` errors. */
export function rethrowWithPath(error: unknown, path: string): never {
  if (isVivimError(error, 'backup-damaged')) throw damaged(`${path}: ${error.detail ?? ''}`, error)
  throw error
}

/** Maps hex backup IDs to paths. Needs no recovery phrase. */
async function backupsIn(folder: string): Promise<Map<string, string>> {
  const found = new Map<string, string>()
  for (const name of await backupNames(folder)) {
    const file = await fileIdAt(join(folder, name))
    if (file) found.set(file.toHex(), join(folder, name))
  }
  return found
}

/** The backups that match the phrase, oldest first. Errors: `not-found`, or the last error if no backup opens. */
async function ownBackups(folder: string, secret: BackupSecret) {
  const opened: (Pick<Manifest, 'created' | 'damaged'> & { file: string; path: string; base: string | undefined })[] = []
  let fault: unknown = new VivimError('not-found', 'There is no backup in that folder.')
  // The user may name the disk, in which VIVIM made a folder of its own.
  const inner = join(folder, BACKUP_FOLDER)
  const found = [...(await backupsIn(folder)), ...((await isFolder(inner)) ? await backupsIn(inner) : [])]
  for (const [file, path] of found) {
    try {
      await using one = await openBackup(path, secret)
      const { created, base } = one.manifest
      opened.push({ file, path, created, damaged: one.manifest.damaged, base: base?.file.toHex() })
    } catch (error) {
      if (isVivimError(error, 'phrase-invalid')) throw error
      fault = error
    }
  }
  if (opened.length === 0) throw fault
  // The sort is stable, so ties stay in name order.
  return opened.sort((a, b) => a.created - b.created)
}

/** Base backups are skipped whatever their date, since the clock may have been wrong. */
async function openNewestBackup(folder: string, secret: BackupSecret): Promise<OpenBackup> {
  const all = await ownBackups(folder, secret)
  const newest = all.findLast(({ file }) => !all.some(({ base }) => base === file))
  if (!newest) throw new VivimError('backup-incomplete')
  return await openBackup(newest.path, secret)
}

/** The backups at `path` that are worth searching, newest first. A checked increment holds all that is intact in its base. */
export async function backupsForRepair(path: string, phrase: string): Promise<string[]> {
  if (!(await isFolder(path))) return [path]
  const all = await ownBackups(path, phrase)
  const covered = new Set(all.map((one) => (one.damaged === undefined ? undefined : one.base)))
  // A full backup is tried even so, because one of its increments may be unreadable.
  return all.flatMap((one) => (one.base && covered.has(one.file) ? [] : one.path)).reverse()
}

export interface Verified {
  /** The newest backup's manifest. */
  manifest: Pick<Manifest, 'created' | 'accounts' | 'members' | 'damaged'>
  /** How many backups were read. */
  backups: number
  bytes: number
}

/**
 * Reads a whole chain and verifies that it reproduces the original database.
 * Errors: `backup-damaged`, `cancelled` and those of {@link openChain}.
 */
export async function verifyBackup(
  path: string,
  phrase: string,
  onProgress?: BackupProgress,
  signal?: AbortSignal,
): Promise<Verified> {
  await using single = await openAccountBackup(path, phrase)
  if (single) {
    await verifyAccountBackup(single, onProgress, signal)
    return {
      manifest: { created: single.created, accounts: [single.account], members: [], damaged: single.damaged },
      backups: 1,
      bytes: single.size,
    }
  }
  await using chain = await openChain(path, phrase)
  let done = 0
  for (const backup of chain.backups) {
    try {
      for await (const { bytes } of backup.members(signal)) {
        for await (const piece of bytes) {
          done += piece.length
          onProgress?.(done, chain.size)
        }
      }
    } catch (error) {
      rethrowWithPath(error, backup.path)
    }
  }
  await checkStore(chain, signal)
  return { manifest: chain.newest.manifest, backups: chain.backups.length, bytes: chain.size }
}

/** Hashes the reconstructed database, reading each block from the newest backup that has it. */
async function checkStore({ backups, newest }: BackupChain, signal: AbortSignal | undefined): Promise<void> {
  const wanted = newest.manifest.base?.store
  if (!wanted) return
  const from = new Map<number, { backup: OpenBackup; at: number }>()
  for (const backup of backups) {
    const { base, members } = backup.manifest
    const held = members.find(({ name }) => name === storeMember)?.size ?? 0
    const numbers = base ? blocksIn(base.store.changed) : blocksIn([[0, Math.ceil(held / BLOCK)]])
    let at = 0
    for (const number of numbers) {
      from.set(number, { backup, at })
      at += BLOCK
    }
  }
  const hash = createHash('sha256')
  for (let number = 0; number * BLOCK < wanted.size; number++) {
    throwIfCancelled(signal)
    const found = from.get(number)
    if (!found) throw new VivimError('backup-incomplete', `Database block ${number} is missing from these backups.`)
    hash.update(await found.backup.readStore(found.at, Math.min(BLOCK, wanted.size - number * BLOCK)))
  }
  if (Buffer.compare(hash.digest(), wanted.sha256) !== 0)
    throw damaged('The database rebuilt from these backups does not match its checksum.')
}

/** Returns when the backup was made. Errors: `backup-of-damage` if it says so, and those of {@link verifyBackup}. */
export async function verifyWholeBackup(path: string, phrase: string, signal: AbortSignal): Promise<number> {
  const { manifest } = await verifyBackup(path, phrase, undefined, signal)
  if (manifest.damaged) throw new VivimError('backup-of-damage')
  return manifest.created
}
