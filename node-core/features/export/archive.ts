/** Streaming ZIP writer with backpressure. Only the central directory is kept in memory. */
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import { crc32, createDeflateRaw, deflateRaw } from 'node:zlib'
import { VivimError } from '../../contract/errors.ts'
import { descriptor, directoryEntry, endRecords, localHeader, type ZipRecord } from './zip.ts'

export interface ArchiveEntry {
  path: string
  /** Milliseconds since 1970. */
  time: number
  /** False for already compressed content. */
  compress: boolean
  /** Approximate size in bytes, if known. */
  size?: number
  content: AsyncIterable<Uint8Array>
}

/** Entries up to this size are buffered, so their sizes go in the local header. */
const SMALL = 256 * 1024
/** Larger entries are declared as Zip64. */
const LARGE = 0xf000_0000
/** Twice as fast as the default level 6, with about 4% larger output. */
const LEVEL = 4
/** Central directory bytes per yielded buffer. */
const DIRECTORY_PIECE = 64 * 1024

const deflated = promisify(deflateRaw)

/** Streams a ZIP archive, pulling `entries` on demand. Throws their errors or `cancelled`, leaving the output incomplete. */
export async function* archiveOf(entries: AsyncIterable<ArchiveEntry>, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
  const directory: Buffer[] = []
  let offset = 0
  for await (const entry of entries) {
    const record: ZipRecord = {
      path: entry.path,
      time: entry.time,
      deflated: entry.compress,
      streamed: false,
      large: false,
      crc: 0,
      packed: 0,
      unpacked: 0,
      offset,
    }
    for await (const piece of entryBytes(entry, record)) {
      if (signal?.aborted) throw new VivimError('cancelled', undefined, { cause: signal.reason })
      offset += piece.length
      yield piece
    }
    directory.push(directoryEntry(record))
  }
  const start = offset
  for (const piece of joined(directory)) {
    offset += piece.length
    yield piece
  }
  yield endRecords(directory.length, start, offset - start)
}

/** Yields an entry's header, data and descriptor, and fills in `record`. */
async function* entryBytes({ content, compress, size }: ArchiveEntry, record: ZipRecord): AsyncGenerator<Uint8Array> {
  const pieces = content[Symbol.asyncIterator]()
  try {
    const held: Uint8Array[] = []
    let next = await pieces.next()
    for (let bytes = 0; !next.done && bytes + next.value.length <= SMALL; next = await pieces.next()) {
      held.push(next.value)
      bytes += next.value.length
    }
    if (next.done) {
      yield* wholeBytes(Buffer.concat(held), compress, record)
      return
    }
    held.push(next.value)
    record.streamed = true
    record.large = (size ?? 0) > LARGE
    yield localHeader(record)
    const counted = (async function* () {
      for (const piece of held.splice(0)) yield count(record, piece)
      for (let more = await pieces.next(); !more.done; more = await pieces.next()) yield count(record, more.value)
    })()
    for await (const piece of compress ? deflating(counted) : counted) {
      record.packed += piece.length
      yield piece
    }
    yield descriptor(record)
  } finally {
    await pieces.return?.()
  }
}

async function* wholeBytes(whole: Buffer, compress: boolean, record: ZipRecord): AsyncGenerator<Uint8Array> {
  const packed = compress ? await deflated(whole, { level: LEVEL }) : whole
  const gains = packed.length < whole.length
  count(record, whole)
  record.deflated = gains
  record.packed = gains ? packed.length : whole.length
  yield localHeader(record)
  if (whole.length > 0) yield gains ? packed : whole
}

function count(record: ZipRecord, piece: Uint8Array): Uint8Array {
  record.crc = crc32(piece, record.crc)
  record.unpacked += piece.length
  return piece
}

async function* deflating(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const deflate = createDeflateRaw({ level: LEVEL })
  const feeding = pipeline(source, deflate)
  feeding.catch(() => {}) // errors surface in the loop below
  try {
    for await (const piece of deflate) yield piece as Uint8Array
    await feeding
  } finally {
    deflate.destroy()
  }
}

function* joined(parts: readonly Buffer[]): Generator<Buffer> {
  let some: Buffer[] = []
  let bytes = 0
  for (const part of parts) {
    some.push(part)
    bytes += part.length
    if (bytes < DIRECTORY_PIECE) continue
    yield Buffer.concat(some)
    some = []
    bytes = 0
  }
  if (bytes > 0) yield Buffer.concat(some)
}
