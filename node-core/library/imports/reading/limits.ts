/** Resource limits for reading exports. */
import { type ImportFault, importReason } from '../../../contract/library/import-reasons.ts'
import { uploadLimits } from '../../../contract/library/uploads.ts'
import { displayPath, importError } from './errors.ts'

/** Default maximum size of an element or line, in bytes. */
export const elementLimit = 64 * 1024 * 1024
/** Maximum nesting depth: enough for the longest reply tree, but low enough to avoid a stack overflow. */
export const levelLimit = 10_000

/** Combined limits for all archives and folders of a source. */
export interface SourceLimits {
  /** Maximum number of files and folders. */
  entries: number
  /** Maximum uncompressed bytes. */
  unpacked: number
  /** Maximum compression ratio for entries larger than `ratioFloor` bytes. */
  ratio: number
  ratioFloor: number
  /** Maximum nested archive levels below the outermost. Folder depth is limited to 64. */
  depth: number
}

export const defaultLimits: SourceLimits = {
  entries: 200_000,
  unpacked: 64 * 1024 ** 3,
  ratio: 200,
  ratioFloor: 64 * 1024 ** 2,
  depth: 2,
}

export const limitsOfUploads: SourceLimits = { ...defaultLimits, entries: uploadLimits.files, unpacked: uploadLimits.bytes }

/** Counts one source's entries and unpacked bytes against its limits, and lists the links that it skips. */
export class Budget {
  readonly limits: SourceLimits
  readonly skipped: ImportFault[] = []
  #entries = 0
  #unpacked = 0

  constructor(limits: SourceLimits) {
    this.limits = limits
  }

  /** Counts an entry of `bytes` uncompressed bytes in container `name`. Throws `import-bomb` over a limit. */
  take(name: string, bytes: number): void {
    this.#entries++
    const { entries } = this.limits
    if (this.#entries > entries) throw importError('import-bomb', name, importReason('many-entries', { limit: entries }))
    this.takeBytes(name, bytes)
  }

  /** Records a link in `archive`. Its target is never read. */
  skipLink(archive: string, name: string): void {
    this.skipped.push({ ref: `${displayPath(archive)}!/${displayPath(name)}`, reason: importReason('link-skipped') })
  }

  /** Counts uncompressed bytes only. Throws `import-bomb` over the limit. */
  takeBytes(name: string, bytes: number): void {
    this.#unpacked += bytes
    const { unpacked } = this.limits
    if (this.#unpacked > unpacked) throw importError('import-bomb', name, importReason('unpacks-beyond', { limit: unpacked }))
  }
}
