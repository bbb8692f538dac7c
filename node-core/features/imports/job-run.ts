/** One import run from its turn to its end: what it brings, how it ended, and what is left of it where that could not be stored. */
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Change } from '../../log/append.ts'
import { ended, reportForEvent } from './finished.ts'
import { type ImportJobsDeps, type Job, reasonOf, saveJob, tell } from './job.ts'
import { type ImportOwner, type ImportRecord, putQuery } from './records.ts'
import type { RunReport } from './run.ts'

/** How a run left its turn: it is over; it is over and its row does not say so; or it gave way, and is to go on. */
export type Left = 'over' | 'loose' | 'gave-way'

/** `isClosing`: whether the node stops. */
export function createJobRun(parts: ImportJobsDeps, isClosing: () => boolean) {
  const { keysOf, write, append, clock, onError } = parts

  async function runOne(job: Job): Promise<Left> {
    const since = clock.monotonic()
    let found: RunReport | null = null
    let failure: unknown
    try {
      found = await run(job)
    } catch (error) {
      failure = error
    }
    if (job.givesWay && !found && !job.cancelled && !isClosing() && isVivimError(failure, 'cancelled')) return 'gave-way'
    const state = found
      ? 'done'
      : isClosing() && !job.cancelled
        ? 'interrupted'
        : isVivimError(failure, 'cancelled')
          ? 'cancelled'
          : 'failed'
    const error = state === 'failed' ? reasonOf(failure) : null
    if (state === 'failed' && error?.code === 'internal') onError?.(failure, 'importing')
    const end = { finished: clock.now(), seconds: (clock.monotonic() - since) / 1000 }
    const storedYet = () => parts.counts(job.account.id, job.record.id).catch(() => null)
    const under = job.record
    const stored = found || state === 'failed' ? null : await storedYet()
    job.record = ended(under, { ...end, state, found, stored, error })
    job.progress = { ...job.progress, phase: state }
    try {
      await settle(job)
    } catch (fault) {
      onError?.(fault, 'ending an import')
      // its row says that it is under way: it goes on when it is asked to, or at the next start
      if (!(await isTakenBack(job)))
        job.record = ended(under, {
          ...end,
          state: 'interrupted',
          found: null,
          stored: await storedYet(),
          error: reasonOf(fault),
        })
      return 'loose'
    }
    return 'over'
  }

  const isTakenBack = ({ account, record }: Pick<Job, 'account' | 'record'>): Promise<boolean> =>
    parts.takenBack(account.id, record.id).catch(() => false)

  async function run(job: Job): Promise<RunReport> {
    const { account } = job
    if (job.cancelled) throw new VivimError('cancelled')
    job.record = { ...job.record, state: 'checking' }
    job.progress = { ...job.progress, phase: 'checking', bytes: 0, since: clock.monotonic() }
    await saveJob(parts, job)
    const { id, name, format, staged, paths, within } = job.record
    await append(account.id, [{ type: 'imports.started', parts: [{ import: id, name, format }] }])
    job.running = parts.start({
      account,
      import: id,
      input: staged ? { staged, name } : { paths, ...(within !== undefined && { within }) },
      onFormat(found) {
        job.record = { ...job.record, format: found }
      },
      onProgress(progress) {
        const { phase, conversations, messages } = progress
        const since = job.progress.phase === phase ? job.progress.since : clock.monotonic()
        job.record = { ...job.record, state: phase, conversations, messages }
        if (job.progress.phase !== phase) saveJob(parts, job).catch(() => {})
        job.progress = { ...progress, since }
        tell(job)
      },
    })
    if (job.cancelled || job.givesWay) job.running.cancel()
    return job.running.done
  }

  /** Stores how a run ended. What failed is undone first: nothing of it stays shown. */
  async function settle(job: Job): Promise<void> {
    const { account } = job
    const { id, state, staged, report } = job.record
    const changes: Change[] = []
    if (state === 'failed') changes.push({ type: 'imports.undone', parts: [{ import: id }] })
    if (state !== 'interrupted' && report)
      changes.push({ type: 'imports.completed', parts: [{ import: id, report: reportForEvent(report) }] })
    if (changes.length > 0) await append(account.id, changes)
    // what can be resumed keeps its file
    const over = state === 'done' || state === 'failed'
    if (over) job.record = { ...job.record, staged: '' }
    await saveJob(parts, job)
    // one that stays is removed at the next start: no row names it
    if (over && staged) await parts.staged.remove(account, staged).catch((fault) => onError?.(fault, 'removing a staged file'))
  }

  /** A run that had failed, and was cut off once it was taken back: what it brought again would never be shown. */
  async function settleFailed(account: ImportOwner, record: ImportRecord): Promise<void> {
    const error = reasonOf(new VivimError('unavailable', 'It failed, and the node stopped meanwhile. Import it again.'))
    const end = { state: 'failed', finished: clock.now(), seconds: 0, found: null, stored: null, error } as const
    await write([putQuery(account.id, keysOf(account.id), { ...ended(record, end), staged: '' })])
    if (record.staged) await parts.staged.remove(account, record.staged)
  }

  return { runOne, isTakenBack, settleFailed }
}
