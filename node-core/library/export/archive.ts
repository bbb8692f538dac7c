/** Streams a ZIP archive with backpressure. Only the central directory is kept in memory. */
import { type PassThrough, Readable } from 'node:stream'
import { finished } from 'node:stream/promises'
import { ZipFile } from 'yazl'
import type { ArchiveEntry } from '../../base/exporter.ts'
import { throwIfCancelled } from '../../contract/errors.ts'

/** Larger entries are declared as Zip64. */
const LARGE = 0xf000_0000
/** Twice as fast as the default level 6, with about 4% larger output. */
const LEVEL = 4
const BATCH_BYTES = 128 * 1024

/** Pulls `entries` on demand. Throws their errors or `cancelled`, leaving the output incomplete. */
export async function* archiveOf(entries: AsyncIterable<ArchiveEntry>, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
  const zip = new ZipFile() as Zip
  const output = zip.outputStream as PassThrough
  const stop = new AbortController()
  zip.on('error', (error: Error) => output.destroy(error))
  const adding = addEntries(zip, entries, stop.signal).catch((error: Error) => output.destroy(error))
  try {
    for await (const piece of output) {
      throwIfCancelled(signal)
      yield piece as Uint8Array
    }
  } finally {
    stop.abort()
    await adding
  }
}

/** Text is compressed in large pieces, because passing a piece to zlib's thread takes longer than compressing one message. */
async function* inBatches(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let batch: Uint8Array[] = []
  let bytes = 0
  for await (const piece of pieces) {
    batch.push(piece)
    bytes += piece.length
    if (bytes < BATCH_BYTES) continue
    yield batch.length === 1 ? piece : Buffer.concat(batch)
    batch = []
    bytes = 0
  }
  if (bytes > 0) yield Buffer.concat(batch)
}

/** `entries` is missing from yazl's published types. */
type Zip = ZipFile & { entries: unknown[] }

async function addEntries(zip: Zip, entries: AsyncIterable<ArchiveEntry>, signal: AbortSignal): Promise<void> {
  const written: unknown[] = []
  for await (const { path, time, compress, size = 0, content } of entries) {
    const source = Readable.from(inBatches(content), { objectMode: false, signal })
    const options = {
      mtime: new Date(time),
      mode: 0o100644,
      compressionLevel: compress ? LEVEL : 0,
      forceZip64Format: size > LARGE,
    }
    const started = new Promise<void>((resolve) =>
      zip.addReadStreamLazy(path, options, (provide) => {
        // yazl rescans its list for every entry. Setting finished entries aside keeps large archives linear.
        written.push(...zip.entries.splice(0, zip.entries.length - 1))
        provide(null, source)
        resolve()
      }),
    )
    await Promise.all([started, finished(source)])
  }
  zip.entries = [...written, ...zip.entries]
  zip.end()
}
