/** One import run while it lives, and what runs need of the node. */
import { isVivimError, toProblem } from '../../contract/errors.ts'
import type { Change } from '../../log/append.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import type { IntakeCounts } from '../../ports/intake.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { findingOf } from './findings.ts'
import { type ImportOwner, type ImportRecord, putQuery } from './records.ts'
import type { RunProgress, RunReport } from './run.ts'

/** A run in a thread of its own. */
export interface RunningImport {
  readonly done: Promise<RunReport>
  cancel(): void
}
export interface StartImport {
  account: ImportOwner
  import: Uint8Array
  /** `within`: a folder that the paths start from, and that nothing may lead out of. */
  input: { paths: string[]; within?: string } | { staged: string; name: string }
  onFormat(format: string): void
  onProgress(progress: RunProgress): void
}
export interface Staged {
  put(
    account: ImportOwner,
    bytes: AsyncIterable<Uint8Array>,
    onBytes: (total: number) => void,
  ): Promise<{ name: string; size: number }>
  remove(account: ImportOwner, name: string): Promise<void>
}
export interface ImportJobsDeps {
  reader: Reader
  keysOf: KeysOf
  write(queries: readonly Query[]): Promise<void>
  append(account: number, changes: readonly Change[]): Promise<unknown>
  start(run: StartImport): RunningImport
  staged: Staged
  clock: Clock
  random: RandomBytes
  /** What an import has stored so far. */
  counts(account: number, importId: Uint8Array): Promise<IntakeCounts>
  /** Whether the log takes an import back, so that nothing of it is shown. */
  takenBack(account: number, importId: Uint8Array): Promise<boolean>
  /** After a run: tidying in the background. */
  onEnd(account: number): void
  /** Told of failures that are none of the export's. */
  onError?(error: unknown, what: string): void
}

export interface LiveProgress extends Omit<RunProgress, 'phase' | 'totalBytes'> {
  phase: ImportRecord['state']
  totalBytes: number | null
  since: number
}
/** A run that waits or is under way. */
export interface Job {
  account: ImportOwner
  record: ImportRecord
  progress: LiveProgress
  running: RunningImport | undefined
  cancelled: boolean
  /** Stopped so that a person's own import goes first. */
  givesWay: boolean
  listeners: Set<() => void>
}

/** A failure as a report says it. */
export function reasonOf(failure: unknown): NonNullable<ImportRecord['error']> {
  const { code, title, detail } = toProblem(failure)
  const fault = isVivimError(failure) ? failure.fault : undefined
  return { code, title, ...(detail ? { detail } : {}), ...(fault ? { finding: findingOf(fault) } : {}) }
}

export const saveJob = ({ write, keysOf }: Pick<ImportJobsDeps, 'write' | 'keysOf'>, { account, record }: Job): Promise<void> =>
  write([putQuery(account.id, keysOf(account.id), record)])

/** Tells who watches the run that something changed. */
export const tell = (job: Job): void => {
  for (const listener of [...job.listeners]) listener()
}
