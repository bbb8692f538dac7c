/** Parses `Range` and `If-Range` (RFC 9110, section 14). Supports single ranges only, as the RFC permits. */
import { VivimError } from '../contract/errors.ts'

export interface ByteRange {
  readonly start: number
  /** Exclusive. */
  readonly end: number
}

/**
 * The range to send. Returns undefined (send everything) for a missing, malformed or multiple range, or an `If-Range`
 * mismatch. Throws `range-not-satisfiable`.
 */
export function rangeOf(
  size: number,
  etag: string | undefined,
  range: string | undefined,
  ifRange: string | undefined,
): ByteRange | undefined {
  if (range === undefined || (ifRange !== undefined && ifRange !== `"${etag}"`)) return undefined
  const parts = /^bytes=\s*(\d{0,15})-(\d{0,15})\s*$/i.exec(range)
  if (!parts) return undefined
  const [first, last] = [parts[1] ?? '', parts[2] ?? '']
  if (first === '') return last === '' ? undefined : suffix(size, Number(last))
  const start = Number(first)
  if (last !== '' && Number(last) < start) return undefined
  if (start >= size) throw new VivimError('range-not-satisfiable')
  return { start, end: last === '' ? size : Math.min(size, Number(last) + 1) }
}

function suffix(size: number, length: number): ByteRange {
  if (length === 0 || size === 0) throw new VivimError('range-not-satisfiable')
  return { start: Math.max(0, size - length), end: size }
}
