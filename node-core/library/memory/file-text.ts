/** Reads one memory file, which any program may have written. */
import { isUtf8 } from 'node:buffer'
import { constants } from 'node:fs'
import { open } from 'node:fs/promises'
import type { MemoryFiles } from '../../contract/api/library/memory.ts'
import type { MemoryFile } from './places.ts'

export type SkipReason = MemoryFiles['skipped'][number]['reason']

const MAX_BYTES = 256 * 1024
/** Without O_NONBLOCK, opening a pipe waits for a writer. Windows has neither flag. */
const FLAGS = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0) | (constants.O_NOFOLLOW ?? 0)

export async function textOfFile({ path, isLink }: MemoryFile): Promise<{ text: string } | { reason: SkipReason }> {
  if (isLink) return { reason: 'link' }
  try {
    await using file = await open(path, FLAGS)
    const stats = await file.stat()
    if (!stats.isFile()) return { reason: 'unreadable' }
    if (stats.size > MAX_BYTES) return { reason: 'too-large' }
    const { buffer, bytesRead } = await file.read(Buffer.alloc(stats.size))
    const bytes = buffer.subarray(0, bytesRead)
    return isUtf8(bytes) && !bytes.includes(0) ? { text: bytes.toString() } : { reason: 'binary' }
  } catch {
    return { reason: 'unreadable' }
  }
}
