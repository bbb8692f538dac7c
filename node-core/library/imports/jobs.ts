/**
 * The import queue, with upload, cancel, resume and undo. Each account runs one import at a time, and accounts take turns.
 * Invariants: a job's row tracks its current phase. A job stopped by a crash resumes at startup. A failed job leaves no
 * visible content, unless it is a token's upload. A job whose outcome could not be saved counts as interrupted and can resume.
 */
import { VivimError } from '../../contract/errors.ts'
import { createLocks } from '../../util/lock.ts'
import { finishRecord } from './final-report.ts'
import { type ImportJobsDeps, type Job, type LiveProgress, notifyListeners, saveJob } from './job.ts'
import { createJobRun } from './job-run.ts'
import {
  deleteQuery,
  findImport,
  type ImportOwner,
  type ImportRecord,
  importsIn,
  listImports,
  putQuery,
  type Upload,
} from './records.ts'

export interface ImportJobs {
  /** Receives an upload. Resolves once it is staged and queued. */
  receive(
    account: ImportOwner,
    name: string,
    bytes: AsyncIterable<Uint8Array>,
    options?: Pick<ImportRecord, 'watched' | 'session' | 'answer' | 'private' | 'restoresDeleted'> & { byReader?: boolean },
  ): Promise<ImportRecord>
  /** Like `receive`, for a token. The user's own imports go first. `ended` resolves when the job is no longer active. */
  receiveUpload(
    account: ImportOwner,
    name: string,
    bytes: AsyncIterable<Uint8Array>,
    options: Pick<ImportRecord, 'answer'> & { upload: Upload },
  ): Promise<{ ended: Promise<ImportRecord> }>
  /** Queues local files and folders. */
  openPaths(
    account: ImportOwner,
    name: string,
    paths: string[],
    /** `watched` is set for auto-imports, which manual imports preempt. */
    options?: Pick<
      ImportRecord,
      'within' | 'watched' | 'download' | 'repair' | 'session' | 'answer' | 'private' | 'restoresDeleted'
    >,
  ): Promise<ImportRecord>
  /** Reads a growing session again as part of its finished import. Resolves to nothing if that did not succeed. */
  extend(account: ImportOwner, id: Uint8Array, paths: string[]): Promise<ImportRecord | undefined>
  /** Deletes the records of finished reads of `latest.session` before `latest`. What they imported stays. */
  forgetEarlier(account: ImportOwner, latest: ImportRecord): Promise<void>
  cancel(account: ImportOwner, id: Uint8Array): Promise<ImportRecord>
  /** An import that asked who speaks is replaced by a new one with the `answer`. */
  resume(account: ImportOwner, id: Uint8Array, answer?: ImportRecord['answer']): Promise<ImportRecord>
  undo(account: ImportOwner, id: Uint8Array): Promise<ImportRecord>
  /** Returns the record, plus progress if the job is active. Error: `not-found`. */
  get(account: ImportOwner, id: Uint8Array): Promise<{ record: ImportRecord; progress: LiveProgress | null }>
  /** Resolves at the job's next change, or immediately with false if it is not active. */
  changed(id: Uint8Array, signal: AbortSignal): Promise<boolean>
  /** Calls `listener` for each import that succeeds, before those who wait for it. It must not throw. */
  onDone(listener: (account: ImportOwner, record: ImportRecord) => void): void
  counts(account: ImportOwner): { running: number; waiting: number }
  /** Resolves when no job is running or queued. Uploads in progress do not count. */
  idle(): Promise<void>
  /** Resumes interrupted imports. */
  resumeInterrupted(account: ImportOwner): Promise<void>
  /** Interrupts the imports of an account that is closing. They resume when it opens again. */
  interrupt(account: ImportOwner): Promise<void>
  /** Interrupts the running imports, which resume at the next startup. */
  close(): Promise<void>
}

const activeStates: readonly ImportRecord['state'][] = ['receiving', 'waiting', 'checking', 'importing']
/** Imports of different accounts that run at once. Each has a thread and its own heap. */
const MAX_RUNNING = 3
const RECENT_IMPORTS = 100

export function createImportJobs(parts: ImportJobsDeps): ImportJobs {
  const { reader, keysOf, write, append, clock, random } = parts
  const live = new Map<string, Job>()
  /** Jobs whose outcome could not be saved. Their rows still show them as running. */
  const loose = new Map<string, { account: number; record: ImportRecord }>()
  const queue: Job[] = []
  /** The running job of each account. */
  const current = new Map<number, { job: Job; ended: Promise<void> }>()
  const interrupted = new WeakSet<Job>()
  /** Nothing may be added to an import while it is being undone. */
  const exclusive = createLocks()
  const doneListeners: Parameters<ImportJobs['onDone']>[0][] = []
  let closing = false

  const { runOne, isTakenBack, settleFailed } = createJobRun(parts, (job) => closing || interrupted.has(job))
  const save = (job: Job): Promise<void> => saveJob(parts, job)

  function begin(account: ImportOwner, record: ImportRecord): Job {
    const job: Job = {
      account,
      record,
      running: undefined,
      cancelled: false,
      preempted: false,
      listeners: new Set(),
      progress: { phase: record.state, bytes: 0, totalBytes: null, conversations: 0, messages: 0, since: clock.monotonic() },
    }
    live.set(record.id.toHex(), job)
    return job
  }
  const newRecord = (name: string, state: ImportRecord['state']): ImportRecord => ({
    id: random(16),
    state,
    started: clock.now(),
    finished: null,
    conversations: 0,
    messages: 0,
    staged: '',
    name,
    paths: [],
    format: null,
    report: null,
    error: null,
  })

  async function enqueue(job: Job): Promise<void> {
    job.record = { ...job.record, state: 'waiting', finished: null, error: null }
    job.progress = { ...job.progress, phase: 'waiting' }
    try {
      await save(job)
    } catch (error) {
      release(job)
      throw error
    }
    loose.delete(job.record.id.toHex())
    const behind = job.record.watched ? -1 : queue.findIndex(({ record }) => record.watched)
    queue.splice(behind === -1 ? queue.length : behind, 0, job)
    const running = current.get(job.account.id)?.job
    if (!job.record.watched && running?.record.watched) giveWay(running)
    startJobs()
  }

  function giveWay(job: Job): void {
    job.preempted = true
    job.running?.cancel()
  }
  /** Requeues a preempted job last. Running it again creates no duplicates. */
  async function putBack(job: Job): Promise<void> {
    job.preempted = false
    job.running = undefined
    job.record = { ...job.record, state: 'waiting' }
    job.progress = { ...job.progress, phase: 'waiting' }
    // Safe to ignore: a stale row also causes the job to resume.
    await save(job).catch(() => {})
    queue.push(job)
    notifyListeners(job)
  }

  /** Removes a job from the active set and notifies its listeners. */
  function release(job: Job): void {
    live.delete(job.record.id.toHex())
    notifyListeners(job)
  }

  async function released(job: Job): Promise<void> {
    while (live.get(job.record.id.toHex()) === job) await new Promise<void>((resolve) => job.listeners.add(resolve))
  }

  function startJobs(): void {
    for (const job of queue.splice(0)) {
      // Jobs still queued at shutdown resume at the next startup.
      if (closing) release(job)
      else if (current.size >= MAX_RUNNING || current.has(job.account.id)) queue.push(job)
      else current.set(job.account.id, { job, ended: work(job) })
    }
  }

  async function work(job: Job): Promise<void> {
    const { id } = job.account
    const left = await runOne(job)
    if (left === 'gave-way') await putBack(job)
    else {
      if (left === 'loose') loose.set(job.record.id.toHex(), { account: id, record: job.record })
      if (job.record.state === 'done' && !job.record.upload && !closing)
        for (const listener of doneListeners) listener(job.account, job.record)
      release(job)
      if (!closing) parts.onEnd(id)
    }
    current.delete(id)
    // The account's other jobs go behind everyone else's.
    queue.sort((a, b) => Number(a.account.id === id) - Number(b.account.id === id))
    startJobs()
  }

  async function idle(): Promise<void> {
    while (current.size > 0) await Promise.all([...current.values()].map(({ ended }) => ended))
  }

  const get: ImportJobs['get'] = async (account, id) => {
    const job = live.get(id.toHex())
    if (job && job.account.id === account.id) return { record: job.record, progress: job.isExtension ? null : job.progress }
    const apart = loose.get(id.toHex())
    if (apart?.account === account.id) return { record: apart.record, progress: null }
    const record = await findImport(reader, account.id, keysOf(account.id), id)
    if (!record) throw new VivimError('not-found')
    return { record, progress: null }
  }

  async function receive(
    account: ImportOwner,
    name: string,
    bytes: AsyncIterable<Uint8Array>,
    { byReader, ...options }: Partial<ImportRecord> & { byReader?: boolean } = {},
  ): Promise<Job> {
    const job = begin(account, { ...newRecord(name, 'receiving'), ...options })
    let staged: string | undefined
    try {
      const received = await parts.staged.put(account, bytes, (total) => {
        job.progress = { ...job.progress, bytes: total }
        notifyListeners(job)
      })
      staged = received.name
      if (received.size === 0) throw new VivimError('import-empty')
      if (byReader) await parts.privateImports.beginByReader(account, job.record.id)
      job.record = { ...job.record, staged }
      await enqueue(job)
      return job
    } catch (error) {
      release(job)
      if (staged) await parts.staged.remove(account, staged)
      throw error
    }
  }

  return {
    onDone: (listener) => void doneListeners.push(listener),
    get,
    idle,
    receive: async (...given) => (await receive(...given)).record,
    async receiveUpload(account, name, bytes, options) {
      const job = await receive(account, name, bytes, { ...options, watched: true, session: `upload ${options.upload.token}` })
      return { ended: released(job).then(() => job.record) }
    },
    async openPaths(account, name, paths, options) {
      const job = begin(account, { ...newRecord(name, 'waiting'), paths, ...options })
      await enqueue(job)
      return job.record
    },
    extend: (account, id, paths) =>
      exclusive(id.toHex(), async () => {
        const found = await findImport(reader, account.id, keysOf(account.id), id)
        if (found?.state !== 'done' || (await parts.isUndone(account.id, id))) return undefined
        const record = { ...found, paths }
        const job: Job = Object.assign(begin(account, record), { isExtension: true } as const)
        queue.push(job)
        startJobs()
        await released(job)
        return job.record === record ? undefined : job.record
      }),
    async forgetEarlier({ id: account }, { id, session, started }) {
      const earlier = (await listImports(reader, account, keysOf(account), RECENT_IMPORTS, 0)).filter(
        (one) =>
          session &&
          one.session === session &&
          (one.state === 'done' || one.state === 'failed') &&
          one.started <= started &&
          one.id.toHex() !== id.toHex(),
      )
      if (earlier.length > 0) await write(earlier.map((one) => deleteQuery(account, keysOf(account), one)))
    },
    async cancel(account, id) {
      const { record } = await get(account, id)
      const job = live.get(id.toHex())
      if (!job || job.isExtension) {
        if (record.state !== 'interrupted') return record
        const cancelled: ImportRecord = { ...record, state: 'cancelled' }
        await write([putQuery(account.id, keysOf(account.id), cancelled)])
        loose.delete(id.toHex())
        return cancelled
      }
      job.cancelled = true
      job.running?.cancel()
      const at = queue.indexOf(job)
      if (at !== -1) {
        queue.splice(at, 1)
        job.record = finishRecord(job.record, {
          state: 'cancelled',
          finished: clock.now(),
          seconds: 0,
          found: null,
          stored: null,
          error: null,
        })
        await save(job)
        release(job)
      }
      await released(job)
      return (await get(account, id)).record
    },
    async resume(account, id, answer) {
      const { record } = await get(account, id)
      if (activeStates.includes(record.state)) throw new VivimError('import-running')
      if (answer && record.state === 'failed' && record.error?.choices) {
        // A failed import is undone in the log, so its id cannot be used again.
        const { name, staged, paths, download, restoresDeleted } = record
        const job = begin(account, {
          ...newRecord(name, 'waiting'),
          staged,
          paths,
          answer,
          download,
          restoresDeleted,
          private: record.private,
        })
        await enqueue(job)
        await write([deleteQuery(account.id, keysOf(account.id), record)])
        return job.record
      }
      if (record.state !== 'cancelled' && record.state !== 'interrupted') throw new VivimError('import-not-resumable')
      const job = begin(account, record)
      await enqueue(job)
      return job.record
    },
    undo: (account, id) =>
      exclusive(id.toHex(), async () => {
        const { record } = await get(account, id)
        if (activeStates.includes(record.state)) throw new VivimError('import-running')
        if (record.state === 'undone' || record.state === 'erased') return record
        const undone: ImportRecord = { ...record, state: 'undone', staged: '' }
        await append(account.id, [{ type: 'imports.undone', parts: [{ import: id }] }])
        await write([putQuery(account.id, keysOf(account.id), undone)])
        loose.delete(id.toHex())
        if (record.staged) await parts.staged.remove(account, record.staged)
        return undone
      }),
    async changed(id, signal) {
      const job = live.get(id.toHex())
      if (!job || signal.aborted) return false
      await new Promise<void>((resolve) => {
        const go = (): void => {
          job.listeners.delete(go)
          signal.removeEventListener('abort', go)
          resolve()
        }
        job.listeners.add(go)
        signal.addEventListener('abort', go, { once: true })
      })
      return true
    },
    counts(account) {
      const own = [...live.values()].filter((job) => job.account.id === account.id)
      const running = own.filter((job) => job === current.get(account.id)?.job).length
      return { running, waiting: own.length - running }
    },
    async resumeInterrupted(account) {
      for (const record of await importsIn(reader, account.id, keysOf(account.id), [...activeStates, 'interrupted'])) {
        // An interrupted upload cannot resume, and the client has already seen it fail.
        if (record.state === 'receiving') continue
        if (await isTakenBack({ account, record })) await settleFailed(account, record)
        else await enqueue(begin(account, record))
      }
    },
    async interrupt({ id }) {
      for (const job of queue.splice(0)) job.account.id === id ? release(job) : queue.push(job)
      const running = current.get(id)
      if (running) {
        interrupted.add(running.job)
        giveWay(running.job)
        await running.ended
      }
      for (const [key, { account }] of loose) if (account === id) loose.delete(key)
    },
    async close() {
      closing = true
      for (const { job } of current.values()) job.running?.cancel()
      await idle()
      for (const job of [...live.values()]) release(job)
    },
  }
}
