/** Temporary storage that gives random access to a compressed nested archive. Implementations must encrypt data on disk. */

import { importReason } from '../../../../contract/library/import-reasons.ts'
import type { RandomAccess } from '../access.ts'
import { memoryAccess } from '../access.ts'
import { importError } from '../errors.ts'
import type { Budget } from '../limits.ts'

/** State shared by all archives and folders of a source. */
export interface OpenContext {
  readonly budget: Budget
  readonly spool: Spool
  /** Registers a resource to close with the source. */
  readonly close: (access: RandomAccess) => void
  readonly signal?: AbortSignal
}

export interface Spool {
  create(): Promise<SpoolFile>
}

export interface SpoolFile {
  write(bytes: Uint8Array): Promise<void>
  /** Finishes writing. Closing the returned handle deletes the data. */
  finish(): Promise<RandomAccess>
  /** Deletes the data. Call instead of `finish`. */
  discard(): Promise<void>
}

/** An in-memory spool. Throws `import-too-large` if a file exceeds `limit` bytes. */
export const memorySpool = (limit: number): Spool => ({
  create: async () => {
    let parts: Uint8Array[] = []
    let size = 0
    return {
      write: async (bytes) => {
        size += bytes.length
        if (size > limit) throw importError('import-too-large', 'archive', importReason('entry-large', { size, limit }))
        parts.push(bytes)
      },
      finish: async () => memoryAccess(Buffer.concat(parts)),
      discard: async () => {
        parts = []
      },
    }
  },
})
