/** Lists folders for a browser, which has no dialog that returns a path. */
import { readdir } from 'node:fs/promises'
import { homedir } from 'node:os'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { isFolder } from '../../adapters/optional-file.ts'
import { VivimError } from '../../contract/errors.ts'

const MAX_FOLDERS = 500
const MAX_BACKUPS = 50

interface Folder {
  name: string
  path: string
}

export function absolute(path: string): string {
  if (!isAbsolute(path) || path.includes('\0')) throw new VivimError('bad-request', 'path: must be absolute.')
  return resolve(path)
}

async function foldersIn(parent: string): Promise<Folder[]> {
  const folders: Folder[] = []
  const entries = (await readdir(parent, { withFileTypes: true })).sort((a, b) => a.name.localeCompare(b.name))
  for (const entry of entries) {
    if (entry.name.startsWith('.') || folders.length === MAX_FOLDERS) continue
    const path = join(parent, entry.name)
    if (entry.isDirectory() || (entry.isSymbolicLink() && (await isFolder(path)))) folders.push({ name: entry.name, path })
  }
  return folders
}

export async function listFolders(given = homedir()) {
  const path = absolute(given)
  const folders = await foldersIn(path).catch((cause: unknown) => {
    throw new VivimError('not-found', 'There is no such folder, or it cannot be read.', { cause })
  })
  const { backupNames, disks } = await import('../backup/index.ts')
  const others = (await disks(homedir())).map(({ name, path }) => ({ name, path }))
  const home = { name: basename(homedir()) || homedir(), path: homedir() }
  const names = (await backupNames(path)).toReversed().slice(0, MAX_BACKUPS)
  const backups = names.map((name) => ({ name, path: join(path, name) }))
  return { path, backups, parent: dirname(path) === path ? null : dirname(path), folders, places: [home, ...others] }
}
