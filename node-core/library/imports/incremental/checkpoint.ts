/** Finds where a session's last turn starts, and whether appended lines depend on anything before it. */
import { crc32 } from 'node:zlib'
import { obj } from '../formats/fields.ts'
import type { LineLinks, SessionRules } from '../formats/format.ts'
import type { SessionFile } from '../reading/export-file.ts'
import { jsonOf } from '../reading/json.ts'
import { elementLimit } from '../reading/limits.ts'
import { SpanBuffer } from '../reading/span-buffer.ts'

export interface Checkpoint {
  /** How many bytes were read. They end with a line break. */
  size: number
  checksum: number
  /** The bytes of the first line. */
  header: number
  /** The bytes and lines before the last turn. */
  start: number
  lines: number
  /** Hashes of the keys that those lines have, in base64. A collision costs only a whole read. */
  earlier: string
}

const NEWLINE = 0x0a
const nothingRead: Checkpoint = { size: 0, checksum: 0, header: 0, start: 0, lines: 0, earlier: '' }
const brokenLine: LineLinks = { has: [], needs: [], needsAll: true }

/** Whether the file is what was read, followed by more. */
export async function hasOnlyGrown(file: SessionFile, { size, checksum }: Checkpoint, signal: AbortSignal): Promise<boolean> {
  if (file.size < size) return false
  let found = 0
  for await (const piece of file.range(0, size, signal, 'borrowed')) found = crc32(piece, found)
  return found === checksum
}

/**
 * Moves a checkpoint to the end of the file. Returns nothing if the file ends inside a line. `parsed` has the links that are known
 * already, by line from 0.
 */
export async function advance(
  file: SessionFile,
  linksOf: ReturnType<SessionRules['lineLinks']>,
  signal: AbortSignal,
  from = nothingRead,
  parsed: readonly LineLinks[] = [],
): Promise<{ checkpoint: Checkpoint; isIndependent: boolean } | undefined> {
  const earlier = new Uint32Array(new Uint8Array(Buffer.from(from.earlier, 'base64')).buffer)
  /** The keys of lines in the last turn that depend on earlier ones. */
  const dependent = new Set<number>()
  const isEarlier = (key: string): boolean => dependent.has(crc32(key)) || includes(earlier, crc32(key))
  const keys: number[] = []
  let { checksum, header, start: offset, lines } = from
  let turn = { start: offset, lines, keys: 0 }
  let [candidate, prompted] = [turn, turn]
  let isIndependent = true

  function add(bytes: Uint8Array | undefined): void {
    const value = !parsed[lines] && bytes && obj(jsonOf(bytes))
    const { has, needs, isStart, role, needsAll, affectsTurn } = value ? linksOf(value) : (parsed[lines] ?? brokenLine)
    if (isStart) candidate = { start: offset, lines, keys: keys.length }
    if (role === 'prompt') prompted = candidate
    else if (role === 'answer') turn = prompted
    const isDependent = offset > from.start && earlier.length > 0 && needs.some(isEarlier)
    if (offset >= from.size ? isDependent || needsAll : isDependent && affectsTurn) isIndependent = false
    for (const key of has) keys.push(crc32(key))
    if (isDependent) for (const key of has) dependent.add(crc32(key))
  }

  const line = new SpanBuffer(elementLimit)
  let position = from.start
  for await (const piece of file.range(from.start, file.size, signal, 'borrowed')) {
    const chunk = Buffer.from(piece.buffer, piece.byteOffset, piece.length)
    if (position + chunk.length > from.size) checksum = crc32(chunk.subarray(Math.max(0, from.size - position)), checksum)
    line.enter(chunk)
    if (!line.open) line.begin(0)
    for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, end + 1)) {
      add(line.end(end))
      line.begin(end + 1)
      offset = position + end + 1
      header ||= offset
      lines++
    }
    line.leave()
    position += chunk.length
  }
  if (offset < file.size) return undefined
  const all = new Uint32Array(earlier.length + turn.keys)
  all.set(earlier)
  all.set(keys.slice(0, turn.keys), earlier.length)
  const packed = Buffer.from(all.sort().buffer).toString('base64')
  return { checkpoint: { size: offset, checksum, header, start: turn.start, lines: turn.lines, earlier: packed }, isIndependent }
}

function includes(sorted: Uint32Array, value: number): boolean {
  let [low, high] = [0, sorted.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((sorted[middle] ?? 0) < value) low = middle + 1
    else high = middle
  }
  return sorted[low] === value
}
