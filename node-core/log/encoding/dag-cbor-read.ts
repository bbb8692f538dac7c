/**
 * A DAG-CBOR decoder several times faster than `@ipld/dag-cbor`, with no allocation per token. Links and malformed input
 * fall back to the library. The only difference is that strings keep a leading byte order mark.
 */
import { decode as decodeAny } from '@ipld/dag-cbor'

/** Strings up to this many bytes are interned: most are recurring keys and names. */
const shortText = 24
const slots = 2048

// Reused: decoding is synchronous, and calls do not nest.
const interned: (string | undefined)[] = new Array(slots).fill(undefined)
let bytes: Buffer = Buffer.alloc(0)
let at = 0
/** Internal signal to fall back to the library. */
const fallback = new Error('rare')

/** Decodes DAG-CBOR. Throws the library's errors on invalid input. */
export function decode<T = unknown>(encoded: Uint8Array): T {
  bytes = Buffer.from(encoded.buffer, encoded.byteOffset, encoded.length)
  at = 0
  try {
    const value = read()
    if (at !== bytes.length) throw fallback
    return value as T
  } catch (error) {
    if (error !== fallback) throw error
    return decodeAny<T>(encoded)
  } finally {
    bytes = Buffer.alloc(0)
  }
}

function read(): unknown {
  const first = bytes[at++]
  if (first === undefined) throw fallback
  const low = first & 31
  switch (first >>> 5) {
    case 0:
      return argument(low)
    case 1:
      return negative(argument(low))
    case 2:
      return readBytes(argument(low))
    case 3:
      return readText(argument(low))
    case 4:
      return readArray(argument(low))
    case 5:
      return readMap(argument(low))
    case 7:
      return simple(first)
    default:
      throw fallback
  }
}

/** Reads a major type's argument, which must be minimally encoded. */
function argument(low: number): number {
  if (low < 24) return low
  const start = at
  let value: number
  let least: number
  if (low === 24) {
    at += 1
    value = bytes[start] ?? 0
    least = 24
  } else if (low === 25) {
    at += 2
    value = ((bytes[start] ?? 0) << 8) | (bytes[start + 1] ?? 0)
    least = 0x100
  } else if (low === 26) {
    at += 4
    if (at > bytes.length) throw fallback
    value = bytes.readUInt32BE(start)
    least = 0x10000
  } else if (low === 27) {
    at += 8
    if (at > bytes.length) throw fallback
    value = bytes.readUInt32BE(start) * 0x100000000 + bytes.readUInt32BE(start + 4)
    least = 0x100000000
  } else throw fallback
  if (at > bytes.length || value < least || value > Number.MAX_SAFE_INTEGER) throw fallback
  return value
}

function negative(value: number): number {
  if (value >= Number.MAX_SAFE_INTEGER) throw fallback
  return -1 - value
}

function simple(first: number): unknown {
  if (first === 0xf4) return false
  if (first === 0xf5) return true
  if (first === 0xf6) return null
  if (first !== 0xfb || at + 8 > bytes.length) throw fallback
  const value = bytes.readDoubleBE(at)
  if (!Number.isFinite(value)) throw fallback
  at += 8
  return value
}

/** Checks that `length` more bytes exist and returns their end offset. */
function endOffset(length: number): number {
  const end = at + length
  if (end > bytes.length) throw fallback
  return end
}

function readBytes(length: number): Uint8Array {
  const end = endOffset(length)
  const copy = new Uint8Array(bytes.subarray(at, end))
  at = end
  return copy
}

function readText(length: number): string {
  const end = endOffset(length)
  const text = length <= shortText ? readShort(end) : bytes.toString('utf8', at, end)
  at = end
  return text
}

function readShort(end: number): string {
  const length = end - at
  let hash = length
  for (let i = at; i < end; i++) {
    const code = bytes[i] ?? 0
    if (code > 127) return bytes.toString('utf8', at, end)
    hash = (Math.imul(hash, 31) + code) | 0
  }
  const slot = (hash ^ (hash >>> 11)) & (slots - 1)
  const before = interned[slot]
  if (before !== undefined && before.length === length && matchesInput(before)) return before
  const text = bytes.toString('latin1', at, end)
  interned[slot] = text
  return text
}

function matchesInput(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) !== bytes[at + i]) return false
  return true
}

function readArray(length: number): unknown[] {
  if (length > bytes.length - at) throw fallback
  const values: unknown[] = []
  for (let i = 0; i < length; i++) values.push(read())
  return values
}

function readMap(length: number): Record<string, unknown> {
  const map: Record<string, unknown> = {}
  let before = ''
  let sorted = true
  for (let i = 0; i < length; i++) {
    const first = bytes[at++] ?? 0
    if (first >>> 5 !== 3) throw fallback
    const key = readText(argument(first & 31))
    // Strictly ascending keys need no duplicate check.
    if (i > 0 && (key.length < before.length || (key.length === before.length && key <= before))) sorted = false
    if ((!sorted && Object.hasOwn(map, key)) || key === '__proto__') throw fallback
    before = key
    map[key] = read()
  }
  return map
}
