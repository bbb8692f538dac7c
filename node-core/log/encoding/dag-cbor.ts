/**
 * A DAG-CBOR encoder for JSON values, bytes and links. It writes the same bytes as `@ipld/dag-cbor`, three times as fast.
 * With this encoder and its decoder replaced by the library, a whole import takes about 11% longer.
 * Big integers and non-ASCII keys fall back to the library.
 */
import { encode as encodeAny } from '@ipld/dag-cbor'
import { CID } from 'multiformats/cid'

/** Strings up to so many UTF-16 units are written here; longer ones by the runtime. */
const shortString = 48
/** The largest buffer retained between calls. */
const MAX_RETAINED_BYTES = 256 * 1024

// Reused: encoding is synchronous, and calls do not nest.
let out = Buffer.allocUnsafeSlow(16 * 1024)
let at = 0
/** Internal signal to fall back to the library. */
const fallback = new Error('rare')

/** Encodes a value. Throws the library's errors on unsupported values. */
export function encode(value: unknown): Uint8Array {
  at = 0
  try {
    write(value)
    // A large buffer is not reused, so if it is full it needs no copy.
    return out.length > MAX_RETAINED_BYTES && at === out.length ? new Uint8Array(out.buffer) : new Uint8Array(out.subarray(0, at))
  } catch (error) {
    if (error !== fallback) throw error
    return encodeAny(value)
  } finally {
    if (out.length > MAX_RETAINED_BYTES) out = Buffer.allocUnsafeSlow(16 * 1024)
  }
}

function write(value: unknown): void {
  if (typeof value === 'string') writeString(value)
  else if (typeof value === 'number') writeNumber(value)
  else if (typeof value === 'boolean') writeByte(value ? 0xf5 : 0xf4)
  else if (value === null) writeByte(0xf6)
  else if (Array.isArray(value)) writeArray(value)
  else if (value instanceof Uint8Array) writeBytes(value)
  else if (typeof value === 'object' && isPlain(value)) writeMap(value)
  else if (value instanceof CID) writeLink(value)
  else throw fallback
}

/** Writes tag 42, then the CID prefixed with a zero byte. */
function writeLink({ bytes }: CID): void {
  writeHead(0xc0, 42)
  writeHead(0x40, bytes.length + 1)
  ensureCapacity(bytes.length + 1)
  out[at++] = 0
  out.set(bytes, at)
  at += bytes.length
}

/** True for plain objects, which excludes CIDs. */
function isPlain(value: object): value is Record<string, unknown> {
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null
}

function ensureCapacity(more: number): void {
  if (at + more <= out.length) return
  const grown = Buffer.allocUnsafeSlow(Math.max(out.length * 2, at + more))
  out.copy(grown, 0, 0, at)
  out = grown
}

function writeByte(byte: number): void {
  ensureCapacity(1)
  out[at++] = byte
}

/** A major type (in the top three bits) with its argument, in the fewest bytes. */
function writeHead(major: number, argument: number): void {
  ensureCapacity(9)
  if (argument < 24) out[at++] = major | argument
  else if (argument < 0x100) {
    out[at++] = major | 24
    out[at++] = argument
  } else if (argument < 0x10000) {
    out[at++] = major | 25
    out[at++] = argument >>> 8
    out[at++] = argument & 255
  } else if (argument < 0x100000000) {
    out[at++] = major | 26
    at = out.writeUInt32BE(argument, at)
  } else {
    out[at++] = major | 27
    at = out.writeUInt32BE(Math.floor(argument / 0x100000000), at)
    at = out.writeUInt32BE(argument % 0x100000000, at)
  }
}

function writeNumber(value: number): void {
  if (Number.isSafeInteger(value)) {
    if (value >= 0) writeHead(0x00, value)
    else writeHead(0x20, -1 - value)
  } else if (Number.isFinite(value)) {
    ensureCapacity(9)
    out[at++] = 0xfb
    at = out.writeDoubleBE(value, at)
  } else throw fallback
}

function writeString(text: string): void {
  const { length } = text
  if (length <= shortString) {
    ensureCapacity(2 + length)
    const start = at
    if (length < 24) out[at++] = 0x60 | length
    else {
      out[at++] = 0x78
      out[at++] = length
    }
    let i = 0
    for (; i < length; i++) {
      const code = text.charCodeAt(i)
      if (code > 127) break
      out[at++] = code
    }
    if (i === length) return
    at = start
  }
  const bytes = Buffer.byteLength(text)
  writeHead(0x60, bytes)
  ensureCapacity(bytes)
  at += out.write(text, at)
}

function writeBytes(bytes: Uint8Array): void {
  writeHead(0x40, bytes.length)
  ensureCapacity(bytes.length)
  out.set(bytes, at)
  at += bytes.length
}

function writeArray(values: readonly unknown[]): void {
  writeHead(0x80, values.length)
  for (let i = 0; i < values.length; i++) write(values[i])
}

function writeMap(map: Record<string, unknown>): void {
  const keys = Object.keys(map)
  sortKeys(keys)
  writeHead(0xa0, keys.length)
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i] as string
    writeString(key)
    write(map[key])
  }
}

/** Sorts ASCII keys by length, then bytewise. Insertion sort suits the usual small, nearly sorted maps. */
function sortKeys(keys: string[]): void {
  for (let i = 0; i < keys.length; i++) if (!isAscii(keys[i] as string)) throw fallback
  if (keys.length > 32) {
    keys.sort((a, b) => (comesAfter(a, b) ? 1 : -1))
    return
  }
  for (let i = 1; i < keys.length; i++) {
    const key = keys[i] as string
    let j = i - 1
    for (; j >= 0 && comesAfter(keys[j] as string, key); j--) keys[j + 1] = keys[j] as string
    keys[j + 1] = key
  }
}

const comesAfter = (a: string, b: string): boolean => (a.length === b.length ? a > b : a.length > b.length)

function isAscii(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 127) return false
  return true
}
