/** Exports among downloads that were unpacked as they came, which Safari does by itself: a folder each, seen as one thing. */
import { lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { isUnpacked, type SeenFile } from './rules.ts'

/** Files and folders in one, and folders inside folders. */
const MOST = 200_000
const DEPTH = 16

/** The folder `name` in `root`, where it may be an export; undefined for every other, and for one that holds too much. */
export async function seeUnpacked(root: string, name: string): Promise<SeenFile | undefined> {
  const names = await readdir(join(root, name)).catch(() => [])
  if (!isUnpacked(name, names)) return undefined
  let entries = 0
  let size = 0
  let written = 0n
  /** An unpacked file has the time that the archive says: when it came, only the change of its entry tells. */
  let came = 0

  async function walk(folder: string, depth: number): Promise<void> {
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      // What systems and programs leave there changes whenever somebody looks.
      if (entry.name.startsWith('.') || ++entries > MOST) continue
      const path = join(folder, entry.name)
      if (entry.isDirectory() && depth < DEPTH) await walk(path, depth + 1)
      if (!entry.isFile()) continue
      const facts = await lstat(path, { bigint: true }).catch(() => undefined)
      if (!facts) continue
      size += Number(facts.size)
      if (facts.mtimeNs > written) written = facts.mtimeNs
      came = Math.max(came, Number(facts.ctimeMs))
    }
  }
  await walk(join(root, name), 1)
  if (entries > MOST) return undefined
  return { path: `${name}/`, size, modified: came, state: `${entries}/${size}/${written}` }
}
