import type { Did } from '../../contract/ids.ts'
import type { ArchiveEntry } from './archive.ts'

/** Yields a feature's files for an export. */
export type Exporter = (account: Did, now: number, signal: AbortSignal) => AsyncIterable<ArchiveEntry>
