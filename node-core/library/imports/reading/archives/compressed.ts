/** Reads gzip and zstd files as streams, within the archive limits. */
import { pipeline, Readable } from 'node:stream'
import { createGunzip, createZstdDecompress } from 'node:zlib'
import { VivimError } from '../../../../contract/errors.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import type { ExportFile } from '../../formats/format.ts'
import { importError } from '../errors.ts'
import { exportFile } from '../export-file.ts'
import type { Budget } from '../limits.ts'
import { cutAtFrames, isZstd } from './zstd-frames.ts'

const chunkSize = 256 * 1024
const isGzip = (head: Uint8Array): boolean => head[0] === 0x1f && head[1] === 0x8b

export const looksCompressed = (head: Uint8Array): boolean => isGzip(head) || isZstd(head)

/**
 * Returns the decompressed file, named without the compression suffix. Neither format declares a reliable size, so this
 * reads the file once to measure it. Errors: `import-bomb`, `import-damaged`, `cancelled`.
 */
export async function decompressed(file: ExportFile, budget: Budget, signal?: AbortSignal): Promise<ExportFile> {
  const gzip = isGzip(await file.head(4))
  const { ratio, ratioFloor } = budget.limits
  async function* open(cancel?: AbortSignal): AsyncGenerator<Uint8Array> {
    const decoder = (gzip ? createGunzip : createZstdDecompress)({ chunkSize })
    const input = Readable.from(gzip ? file.stream(cancel) : cutAtFrames(file.stream(cancel)), { highWaterMark: 1 })
    let unpacked = 0
    try {
      // Pipeline errors surface through the iterator.
      for await (const piece of pipeline(input, decoder, () => {})) {
        unpacked += piece.length
        if (unpacked > Math.max(ratioFloor, file.size * ratio))
          throw importError('import-bomb', file.path, importReason('ratio', { packed: file.size, unpacked }))
        yield piece
      }
    } catch (error) {
      if (error instanceof VivimError) throw error
      throw importError('import-damaged', file.path, importReason('bytes-broken', { byte: unpacked }), error)
    }
    if (!gzip && decoder.bytesWritten < file.size)
      throw importError('import-damaged', file.path, importReason('bytes-broken', { byte: unpacked }))
  }
  let size = 0
  for await (const piece of open(signal)) {
    size += piece.length
    budget.takeBytes(file.path, piece.length)
  }
  return exportFile(file.path.replace(/\.(?:gz|zstd?)$/i, ''), size, open)
}
