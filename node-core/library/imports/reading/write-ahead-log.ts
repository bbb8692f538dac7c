/** Joins a SQLite database with its write-ahead log in memory (sqlite.org/fileformat2.html, section 4). */
import { createReadStream } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { buffer } from 'node:stream/consumers'

const WAL_HEADER = 32
const FRAME_HEADER = 24
const COPY_ATTEMPTS = 5

/** The end of the last whole commit, and the number of pages that the database then has. */
function lastCommit(log: Buffer, step: number): { end: number; pages: number } {
  const view = new DataView(log.buffer, log.byteOffset, log.length)
  const littleEndian = log.readUInt32BE(0) % 2 === 0
  let [first, second] = [log.readUInt32BE(24), log.readUInt32BE(28)]
  const sum = (from: number, to: number): void => {
    for (let at = from; at + 8 <= to; at += 8) {
      first = (first + view.getUint32(at, littleEndian) + second) >>> 0
      second = (second + view.getUint32(at + 4, littleEndian) + first) >>> 0
    }
  }
  let commit = { end: 0, pages: 0 }
  for (let at = WAL_HEADER; at + step <= log.length; at += step) {
    sum(at, at + 8)
    sum(at + FRAME_HEADER, at + step)
    // The checksum fails for a half-written frame, and for one left from before the last checkpoint.
    if (first !== log.readUInt32BE(at + 16) || second !== log.readUInt32BE(at + 20)) break
    if (log.readUInt32BE(at + 4) > 0) commit = { end: at + step, pages: log.readUInt32BE(at + 4) }
  }
  return commit
}

/** Applies the committed frames of the log. */
export function withLog(database: Buffer, log: Buffer): Buffer {
  if (log.length < WAL_HEADER) return database
  const pageSize = log.readUInt32BE(8)
  const step = FRAME_HEADER + pageSize
  const { end, pages } = lastCommit(log, step)
  if (end === 0) return database
  const merged = Buffer.alloc(Math.min(pages * pageSize, database.length + log.length))
  database.copy(merged)
  for (let at = WAL_HEADER; at < end; at += step) {
    const to = (log.readUInt32BE(at) - 1) * pageSize
    if (to >= 0 && to < merged.length) log.copy(merged, to, at + FRAME_HEADER, at + step)
  }
  return merged
}

/**
 * Copies a database that may be in use, without a lock. Every page that changes meanwhile is in the log, which is read second,
 * unless the log was restarted. That changes its header. Undefined if it happened on each attempt.
 */
export async function copyWithLog(path: string): Promise<Buffer | undefined> {
  const readLog = (end?: number): Promise<Buffer> =>
    (end ? buffer(createReadStream(`${path}-wal`, { end })) : readFile(`${path}-wal`)).catch((error: NodeJS.ErrnoException) =>
      error.code === 'ENOENT' ? Buffer.alloc(0) : Promise.reject(error),
    )
  for (let attempt = 0; attempt < COPY_ATTEMPTS; attempt++) {
    const header = await readLog(WAL_HEADER - 1)
    const database = await readFile(path)
    const log = await readLog()
    if (header.equals(await readLog(WAL_HEADER - 1))) return withLog(database, log)
  }
  return undefined
}
