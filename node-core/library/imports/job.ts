/** In-memory state and dependencies of import jobs. */
import { isVivimError, toProblem } from '../../contract/errors.ts'
import type { Change } from '../../log/append.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import type { IntakeCounts } from '../../ports/intake.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { findingOf } from './findings.ts'
import { type ImportOwner, type ImportRecord, putQuery, type Upload } from './records.ts'
import type { RunProgress, RunReport } from './run.ts'

/** An import running in a worker thread. */
export interface RunningImport {
  readonly done: Promise<RunReport>
  cancel(): void
}
export interface StartImport {
  account: ImportOwner
  import: Uint8Array
  /** `within` is a base folder that the paths must not escape. */
  input: ({ paths: string[]; within?: string; repair?: true | 'damage' } | { staged: string; name: string }) & {
    keepDeleted?: true
    upload?: Upload
  }
  answer?: ImportRecord['answer']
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
  /** Counts the items that an import has stored so far. */
  counts(account: number, importId: Uint8Array): Promise<IntakeCounts>
  /** Whether the import was undone, which hides its content. */
  isUndone(account: number, importId: Uint8Array): Promise<boolean>
  /** Called before and after each run of a private import, and before each of a download. */
  privateImports: Record<'begin' | 'beginByReader' | 'end', (account: ImportOwner, importId: Uint8Array) => Promise<void>> &
    Record<'beginDownload' | 'renameDownload', (account: ImportOwner, importId: Uint8Array, name: string) => Promise<void>>
  /** Called after a job ends, to schedule maintenance. */
  onEnd(account: number): void
  /** Reports errors not caused by the export. */
  onError?(error: unknown, what: string): void
}

export interface LiveProgress extends Omit<RunProgress, 'phase' | 'totalBytes'> {
  phase: ImportRecord['state']
  totalBytes: number | null
  since: number
}
/** A queued or running import. */
export interface Job {
  account: ImportOwner
  record: ImportRecord
  progress: LiveProgress
  running: RunningImport | undefined
  cancelled: boolean
  /** Set when a manual import preempts this job. */
  preempted: boolean
  /** Set if the job adds to a finished import. Its record changes only if it succeeds. */
  isExtension?: true
  listeners: Set<() => void>
}

/** Converts an error to its report form. */
export function toReportError(failure: unknown): NonNullable<ImportRecord['error']> {
  const { code, title, detail } = toProblem(failure)
  const fault = isVivimError(failure) ? failure.fault : undefined
  return {
    code,
    title,
    ...(detail ? { detail } : {}),
    ...(fault ? { finding: findingOf(fault) } : {}),
    ...(fault?.choices && { choices: fault.choices }),
  }
}

export const saveJob = ({ write, keysOf }: Pick<ImportJobsDeps, 'write' | 'keysOf'>, { account, record }: Job): Promise<void> =>
  write([putQuery(account.id, keysOf(account.id), record)])

/** Notifies the job's listeners. */
export const notifyListeners = (job: Job): void => {
  for (const listener of [...job.listeners]) listener()
}
