import type { Did } from '../contract/ids.ts'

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

/** Yields a feature's files for an export. */
export type Exporter = (account: Did, now: number, signal: AbortSignal) => AsyncIterable<ArchiveEntry>
