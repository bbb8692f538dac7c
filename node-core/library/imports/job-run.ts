/** Runs one import job and persists its outcome. */
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { fromBase32 } from '../../contract/ids.ts'
import type { Change } from '../../log/append.ts'
import { finishRecord, recordOfUploads, reportForEvent } from './final-report.ts'
import { type ImportJobsDeps, type Job, notifyListeners, type StartImport, saveJob, toReportError } from './job.ts'
import { deleteQuery, type ImportOwner, type ImportRecord, putQuery } from './records.ts'
import type { RunReport } from './run.ts'

/** `over`: finished. `loose`: finished, but the outcome could not be saved. `gave-way`: preempted, to be resumed. */
export type JobOutcome = 'over' | 'loose' | 'gave-way'

const inputOf = ({ staged, name, paths, within, restoresDeleted, repair, upload }: ImportRecord): StartImport['input'] => ({
  ...(staged
    ? { staged, name: upload?.file ?? name }
    : { paths, ...(within !== undefined && { within }), ...(repair && { repair }) }),
  ...(!restoresDeleted && { keepDeleted: true }),
  ...(upload && { upload }),
})

/** `isClosing` returns true while the node or the job's account is closing. */
export function createJobRun(parts: ImportJobsDeps, isClosing: (job: Job) => boolean) {
  const { keysOf, write, append, clock, onError } = parts

  async function runOne(job: Job): Promise<JobOutcome> {
    if (job.isExtension) return await extend(job)
    const since = clock.monotonic()
    let found: RunReport | null = null
    let failure: unknown
    try {
      found = await run(job)
    } catch (error) {
      failure = error
    }
    if (job.preempted && !found && !job.cancelled && !isClosing(job) && isVivimError(failure, 'cancelled')) return 'gave-way'
    const state = found
      ? 'done'
      : // A database that is away for a moment must not undo the import.
        (isClosing(job) || isVivimError(failure, 'unavailable')) && !job.cancelled
        ? 'interrupted'
        : isVivimError(failure, 'cancelled')
          ? 'cancelled'
          : 'failed'
    const error = state === 'failed' ? toReportError(failure) : null
    if (state === 'failed' && error?.code === 'internal') onError?.(failure, 'importing')
    const end = { finished: clock.now(), seconds: (clock.monotonic() - since) / 1000 }
    const storedYet = () => parts.counts(job.account.id, job.record.id).catch(() => null)
    const under = job.record
    const stored = found || state === 'failed' ? null : await storedYet()
    job.record = finishRecord(under, { ...end, state, found, stored, error })
    job.progress = { ...job.progress, phase: state }
    try {
      await settle(job)
    } catch (fault) {
      onError?.(fault, 'ending an import')
      // The row still shows the job as running, so it resumes on request or at the next startup.
      if (!(await isTakenBack(job)))
        job.record = finishRecord(under, {
          ...end,
          state: 'interrupted',
          found: null,
          stored: await storedYet(),
          error: toReportError(fault),
        })
      return 'loose'
    }
    return 'over'
  }

  /** Writes no events of its own, and undoes nothing. After a failure or a crash, an ordinary import reads the same files. */
  async function extend(job: Job): Promise<JobOutcome> {
    const { account, record } = job
    const since = clock.monotonic()
    try {
      job.running = parts.start({ account, import: record.id, input: inputOf(record), onFormat() {}, onProgress() {} })
      const found = await job.running.done
      const seconds = (record.report?.seconds ?? 0) + (clock.monotonic() - since) / 1000
      job.record = finishRecord(record, { state: 'done', finished: clock.now(), seconds, found, stored: null, error: null })
      await saveJob(parts, job)
    } catch (error) {
      job.record = record
      if (!isVivimError(error)) onError?.(error, 'importing')
    }
    return 'over'
  }

  const isTakenBack = ({ account, record }: Pick<Job, 'account' | 'record'>): Promise<boolean> =>
    parts.isUndone(account.id, record.id).catch(() => false)

  async function run(job: Job): Promise<RunReport> {
    const { account } = job
    if (job.cancelled) throw new VivimError('cancelled')
    job.record = { ...job.record, state: 'checking' }
    job.progress = { ...job.progress, phase: 'checking', bytes: 0, since: clock.monotonic() }
    await saveJob(parts, job)
    const { id, name, format, answer, upload } = job.record
    if (job.record.private) await parts.privateImports.begin(account, id)
    if (job.record.download) await parts.privateImports.beginDownload(account, id, name)
    // This event cannot be erased, and a file's name may be the title of a chat.
    if (!upload) await append(account.id, [{ type: 'imports.started', parts: [{ import: id, name: '', format }] }])
    job.running = parts.start({
      account,
      import: upload ? fromBase32(upload.into) : id,
      input: inputOf(job.record),
      answer,
      onFormat(found) {
        job.record = { ...job.record, format: found }
      },
      onProgress(progress) {
        const { phase, conversations, messages } = progress
        const since = job.progress.phase === phase ? job.progress.since : clock.monotonic()
        job.record = { ...job.record, state: phase, conversations, messages }
        if (job.progress.phase !== phase) saveJob(parts, job).catch(() => {})
        job.progress = { ...progress, since }
        notifyListeners(job)
      },
    })
    if (job.cancelled || job.preempted) job.running.cancel()
    return job.running.done
  }

  /** Persists the outcome. A failed import is undone first, which hides its content. */
  async function settle(job: Job): Promise<void> {
    const { account } = job
    const { id, state, staged, report, upload } = job.record
    if (job.record.private) await parts.privateImports.end(account, id)
    const changes: Change[] = []
    if (state === 'failed') changes.push({ type: 'imports.undone', parts: [{ import: id }] })
    if (state !== 'interrupted' && report)
      changes.push({ type: 'imports.completed', parts: [{ import: id, report: reportForEvent(report) }] })
    // An upload shares its import with the token's earlier ones, which its failure must not undo.
    if (changes.length > 0 && !upload) await append(account.id, changes)
    // A resumable import keeps its staged file, and so does one that waits for an answer.
    const over = state === 'done' || (state === 'failed' && !job.record.error?.choices)
    if (over) job.record = { ...job.record, staged: '' }
    await (upload && state === 'done' ? joinEarlierUploads(job, fromBase32(upload.into)) : saveJob(parts, job))
    // If removal fails, the next startup deletes the unreferenced file.
    if (over && staged) await parts.staged.remove(account, staged).catch((fault) => onError?.(fault, 'removing a staged file'))
  }

  /** The list of imports has one entry for each token, so an upload's own record ends here. */
  async function joinEarlierUploads({ account, record }: Job, into: Uint8Array): Promise<void> {
    const keys = keysOf(account.id)
    const total = (await parts.isUndone(account.id, into)) ? [] : [putQuery(account.id, keys, recordOfUploads(record, into))]
    await write([deleteQuery(account.id, keys, record), ...total])
  }

  /** Marks a job as failed if the node stopped after undoing it. Resuming would only import hidden content. */
  async function settleFailed(account: ImportOwner, record: ImportRecord): Promise<void> {
    const error = toReportError(
      new VivimError('unavailable', 'The import failed and the node stopped during cleanup. Import the file again.'),
    )
    const end = { state: 'failed', finished: clock.now(), seconds: 0, found: null, stored: null, error } as const
    await write([putQuery(account.id, keysOf(account.id), { ...finishRecord(record, end), staged: '' })])
    if (record.staged) await parts.staged.remove(account, record.staged)
  }

  return { runOne, isTakenBack, settleFailed }
}
