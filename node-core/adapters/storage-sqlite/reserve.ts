/** A file that holds disk space back, so that a store on a full disk can still be opened and have content deleted. */
import { randomBytes } from 'node:crypto'
import { statfsSync, statSync } from 'node:fs'
import { appendFile, rm } from 'node:fs/promises'
import { storeFiles } from './files.ts'

const MIB = 2 ** 20
const MIN_RESERVE = 4 * MIB
const MAX_RESERVE = 128 * MIB
/** New content is refused below this much free space, not counting the reserve. */
const MIN_FREE = 2 * MIB

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0

function freeBytes(directory: string): number {
  try {
    const { bavail, bsize, blocks } = statfsSync(directory)
    if (blocks > 0) return bavail * bsize
  } catch {
    // The directory is new, or its file system reports no usage.
  }
  return Number.POSITIVE_INFINITY
}

/** Bytes that the reserve lacks. It grows with the database, because a deletion logs every page that it changes. */
function shortfall(directory: string): number {
  const { store, reserve } = storeFiles(directory)
  return Math.min(MAX_RESERVE, MIN_RESERVE + sizeOf(store) / 4) - sizeOf(reserve)
}

/** Whether the disk has no room for new content. Space released from the reserve does not count as free. */
export function isDiskFull(directory: string): boolean {
  const free = freeBytes(directory)
  return free < MAX_RESERVE + MIN_FREE && free - shortfall(directory) < MIN_FREE
}

export const releaseReserve = (directory: string): Promise<void> => rm(storeFiles(directory).reserve, { force: true })

/** Grows the reserve as far as the disk allows, leaving room for small state files. Never throws. */
export async function fillReserve(directory: string): Promise<void> {
  try {
    // Random bytes, because a compressing file system stores zeros in no space.
    while (shortfall(directory) >= MIB && freeBytes(directory) >= MIN_FREE)
      await appendFile(storeFiles(directory).reserve, randomBytes(MIB), { mode: 0o600 })
  } catch {
    // Another program took the space first. The next call tries again.
  }
}
