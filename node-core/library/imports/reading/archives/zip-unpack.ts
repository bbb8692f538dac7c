/** Streams a ZIP entry and verifies its size and checksum against the central directory. */

import { Readable } from 'node:stream'
import { constants, crc32, createInflateRaw, inflateRawSync } from 'node:zlib'
import { throwIfCancelled, VivimError } from '../../../../contract/errors.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import type { RandomAccess } from '../access.ts'
import { readChunks } from '../access.ts'
import { importError } from '../errors.ts'

/** An entry's location and sizes. */
export interface ZipEntryInfo {
  /** The archive's and the entry's name, for errors. */
  readonly archive: string
  readonly name: string
  /** Offset of the local header. */
  readonly header: number
  readonly nameLength: number
  /** Offset of the next header or the central directory. The data must not cross it. */
  bound: number
  readonly packed: number
  readonly unpacked: number
  readonly deflated: boolean
  readonly crc: number
}

const localSignature = 0x04034b50
const outputBytes = 256 * 1024
/** Entries up to this size are inflated synchronously to avoid stream overhead. */
const smallBytes = 64 * 1024

/**
 * Streams an entry in bounded memory. `first` is the number of bytes needed. Throws `import-bomb` if the output exceeds the
 * declared size.
 */
export async function* unpack(
  access: RandomAccess,
  entry: ZipEntryInfo,
  signal?: AbortSignal,
  first = entry.unpacked,
): AsyncGenerator<Uint8Array, void, undefined> {
  throwIfCancelled(signal)
  const partial = first < entry.unpacked
  // Read a small entry together with its header, allowing 64 bytes for the local extra field.
  const small = !partial && Math.max(entry.unpacked, entry.packed) <= smallBytes
  const ahead = small
    ? await access.read(entry.header, Math.min(30 + entry.nameLength + 64 + entry.packed, entry.bound - entry.header))
    : undefined
  const start = await dataStart(access, entry, ahead)
  // Deflate rarely enlarges data, so `first` compressed bytes plus a margin are enough.
  const end = start + (partial ? Math.min(entry.packed, first + 64 * 1024) : entry.packed)
  const near = ahead?.subarray(start - entry.header, end - entry.header)
  const packed = near && near.length === entry.packed ? one(near) : readChunks(access, entry.name, start, end, signal)
  let length = 0
  let crc = 0
  try {
    for await (const piece of entry.deflated ? inflate(packed, entry, first) : packed) {
      length += piece.length
      if (length > entry.unpacked) throw tooLong(entry)
      crc = crc32(piece, crc)
      yield piece
      if (length >= first && partial) return
    }
  } catch (error) {
    throwIfCancelled(signal)
    if (error instanceof VivimError) throw error
    throw importError('import-damaged', entry, importReason('bytes-broken', { byte: length }), error)
  }
  if (length < entry.unpacked)
    throw importError('import-damaged', entry, importReason('ends-early', { byte: length, size: entry.unpacked }))
  if (crc !== entry.crc) throw importError('import-damaged', entry, importReason('checksum'))
}

/** Returns the data offset. Throws `import-damaged` if the header is missing or the data overlaps the next entry. */
export async function dataStart(access: RandomAccess, entry: ZipEntryInfo, ahead?: Uint8Array): Promise<number> {
  const header = ahead ?? (await access.read(entry.header, 30))
  const bytes = Buffer.from(header.buffer, header.byteOffset, header.byteLength)
  if (bytes.length < 30 || bytes.readUInt32LE(0) !== localSignature)
    throw importError('import-damaged', entry, importReason('no-header'))
  const start = entry.header + 30 + bytes.readUInt16LE(26) + bytes.readUInt16LE(28)
  if (start + entry.packed > entry.bound) throw importError('import-damaged', entry, importReason('overlaps'))
  return start
}

async function* one(piece: Uint8Array): AsyncGenerator<Uint8Array, void, undefined> {
  if (piece.length > 0) yield piece
}

async function* inflate(
  packed: AsyncIterable<Uint8Array>,
  entry: ZipEntryInfo,
  first: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  const partial = first < entry.unpacked
  if (!partial && Math.max(entry.unpacked, entry.packed) <= smallBytes) {
    for await (const piece of packed) yield inflateSmall(piece, entry)
    return
  }
  // A partial read is expected to end mid-stream.
  const finishFlush = partial ? constants.Z_SYNC_FLUSH : constants.Z_FINISH
  const inflater = createInflateRaw({ chunkSize: Math.min(outputBytes, Math.max(1024, first)), finishFlush })
  const source = Readable.from(packed, { objectMode: false, highWaterMark: outputBytes })
  source.on('error', (error) => inflater.destroy(error))
  source.pipe(inflater)
  try {
    for await (const piece of inflater) yield piece
  } finally {
    source.destroy()
    inflater.destroy()
  }
}

function inflateSmall(bytes: Uint8Array, entry: ZipEntryInfo): Uint8Array {
  try {
    const maxOutputLength = Math.max(1, entry.unpacked)
    return inflateRawSync(bytes, { maxOutputLength, chunkSize: Math.max(1024, maxOutputLength) })
  } catch (error) {
    throw error instanceof RangeError ? tooLong(entry) : error
  }
}

const tooLong = (entry: ZipEntryInfo): VivimError =>
  importError('import-bomb', entry, importReason('unpacks-to-more', { size: entry.unpacked }))
