/** Random access to a file, a byte range, an extracted archive or a buffer. */

import { throwIfCancelled } from '../../../contract/errors.ts'
import { importReason } from '../../../contract/library/import-reasons.ts'
import { importError } from './errors.ts'

/** A local file's metadata. */
export interface FileVersion {
  /** Milliseconds since 1970. */
  readonly modified: number
  /** Differs after any write or replacement. */
  readonly stamp: string
}

/** A `borrowed` piece is valid only until the next is asked for. New buffers for a whole history cause hundreds of full collections. */
export type Pieces = 'borrowed'

export interface RandomAccess {
  /** Total size in bytes. */
  readonly size: number
  /** The absolute path, if this is a whole file on this computer. */
  readonly local?: string
  readonly version?: FileVersion
  /** Reads `length` bytes at `position`, or fewer at the end. The caller owns the result, which may be part of `into`. */
  read(position: number, length: number, into?: Buffer): Promise<Uint8Array>
  /** Releases the underlying resource. Idempotent. */
  close(): Promise<void>
}

/** Read size, balancing call overhead against memory use. */
const readChunkBytes = 256 * 1024
/** The buffer for borrowed pieces, while no stream has it. */
let spare: Buffer | undefined

export const memoryAccess = (bytes: Uint8Array): RandomAccess => ({
  size: bytes.length,
  read: async (position, length) => bytes.subarray(position, position + length),
  close: async () => {},
})

/** The `size` bytes of `access` from `start`; closing it leaves `access` open. */
export const sliceAccess = (access: RandomAccess, start: number, size: number): RandomAccess => ({
  size,
  read: (position, length) => access.read(start + position, Math.max(0, Math.min(length, size - position))),
  close: async () => {},
})

/** Streams a byte range, reading one chunk ahead unless they are borrowed. Throws `import-damaged` for `path` if the data ends before `end`. */
export async function* readChunks(
  access: RandomAccess,
  path: string,
  start: number,
  end: number,
  signal?: AbortSignal,
  pieces?: Pieces,
): AsyncGenerator<Uint8Array, void, undefined> {
  throwIfCancelled(signal)
  const into = pieces && access.local !== undefined ? (spare ?? Buffer.allocUnsafeSlow(readChunkBytes)) : undefined
  if (into) spare = undefined
  const read = (position: number): Promise<Uint8Array> => access.read(position, Math.min(readChunkBytes, end - position), into)
  let next: Promise<Uint8Array> | undefined
  try {
    for (let position = start; position < end;) {
      const piece = await (next ?? read(position))
      throwIfCancelled(signal)
      if (piece.length === 0) throw importError('import-damaged', path, importReason('breaks-off', { byte: position - start }))
      position += piece.length
      next = position < end && !into ? read(position) : undefined
      next?.catch(() => {}) // Avoids an unhandled rejection if the caller stops early.
      yield piece
    }
  } finally {
    spare ??= into
  }
}
