import type { Did } from '../contract/ids.ts'
import type { Rights } from '../contract/method.ts'
import type { Scope } from '../contract/scope.ts'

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
export type Exporter = (
  call: { account: Did; scope: Scope } & Rights,
  now: number,
  signal: AbortSignal,
) => AsyncIterable<ArchiveEntry>
