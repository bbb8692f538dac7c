/** Treats an extracted export folder as a single download. Safari extracts archives automatically. */
import { lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { isUnpacked, type ScannedFile } from './rules.ts'

/** Maximum entry count and folder depth. */
const MAX_ENTRIES = 200_000
const DEPTH = 16

/** Returns combined metadata for the folder, or undefined if it is not an export or has too many entries. */
export async function scanExtractedExport(root: string, name: string): Promise<ScannedFile | undefined> {
  const names = await readdir(join(root, name)).catch(() => [])
  if (!isUnpacked(name, names)) return undefined
  let entries = 0
  let size = 0
  let written = 0n
  /** Latest ctime. Extracted files keep the archive's mtime, so only ctime shows when they arrived. */
  let received = 0

  async function walk(folder: string, depth: number): Promise<void> {
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      // Skip dotfiles, which can change whenever the folder is browsed.
      if (entry.name.startsWith('.') || ++entries > MAX_ENTRIES) continue
      const path = join(folder, entry.name)
      if (entry.isDirectory() && depth < DEPTH) await walk(path, depth + 1)
      if (!entry.isFile()) continue
      const facts = await lstat(path, { bigint: true }).catch(() => undefined)
      if (!facts) continue
      size += Number(facts.size)
      if (facts.mtimeNs > written) written = facts.mtimeNs
      received = Math.max(received, Number(facts.ctimeMs))
    }
  }
  await walk(join(root, name), 1)
  if (entries > MAX_ENTRIES) return undefined
  return { path: `${name}/`, size, modified: received, state: `${entries}/${size}/${written}` }
}
