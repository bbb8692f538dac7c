/** The copies of the database that an upgrade, or going back from one, leaves in the data directory. */
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { pathExists } from '../optional-file.ts'
import { storeFiles } from './files.ts'

export interface UpgradeCopy {
  readonly path: string
  /** Whether it holds the data from before or after the migration to `version`. */
  readonly kind: 'before' | 'after'
  readonly version: number
  readonly bytes: number
  readonly created: number
  readonly expires: number
}

/** A copy still holds what was deleted later, so it must not stay for long. */
const KEPT_MS = 7 * 86_400_000

/** The highest version comes first. */
export async function listUpgradeCopies(directory: string): Promise<UpgradeCopy[]> {
  const { backups } = storeFiles(directory)
  const copies: UpgradeCopy[] = []
  for (const name of (await pathExists(backups)) ? await readdir(backups) : []) {
    const [, kind, version] = /^store-(\w+)-v(\d+)(?:-\d+)?\.db$/.exec(name) ?? []
    if (kind !== 'before' && kind !== 'after') continue
    const path = join(backups, name)
    const { size: bytes, mtime } = await stat(path)
    copies.push({ path, kind, version: Number(version), bytes, created: mtime.getTime(), expires: mtime.getTime() + KEPT_MS })
  }
  return copies.sort((a, b) => b.version - a.version)
}
