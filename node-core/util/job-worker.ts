/** A thread or process that does one job at a time. It starts on demand, and ends when it has been idle. */
import { isVivimError, VivimError } from '../contract/errors.ts'
import { createLock } from './lock.ts'
import { portToNode } from './node-channel.ts'
import { connect, expose } from './rpc.ts'
import type { Runner } from './runners.ts'

interface Jobs<Job, Result> {
  work(job: Job): Promise<Result>
}

const MAX_WAITING = 32
const IDLE_MS = 30_000
const TIME_LIMIT_MS = 120_000

export interface JobWorker<Job, Result> {
  /** Errors: the job's own, and `too-many-requests`. */
  run(job: Job, timeLimit?: number): Promise<Result>
  /** Ends the worker after the jobs that were given so far. */
  end(): Promise<void>
  /** Identifies the running worker. Undefined if none runs. */
  current(): unknown
}

/** `failure` makes the error for a job that crashes, is killed or takes too long. The next job then starts a new worker. */
export function createJobWorker<Job, Result>(
  start: () => Runner,
  failure: (cause: unknown) => VivimError,
  { maxWaiting = MAX_WAITING, idleMs = IDLE_MS } = {},
): JobWorker<Job, Result> {
  const exclusive = createLock()
  let waiting = 0
  let runner: (Runner & { jobs: Jobs<Job, Result> }) | undefined
  let timer: NodeJS.Timeout | undefined
  let abandon: ((cause: Error) => void) | undefined

  async function end(): Promise<void> {
    clearTimeout(timer)
    const ending = runner
    runner = undefined
    await ending?.end()
  }
  function startRunner(): NonNullable<typeof runner> {
    const started = start()
    void started.ended.then((cause) => {
      if (runner?.port !== started.port) return
      abandon?.(cause)
      void end()
    })
    return { ...started, jobs: connect(started.port) }
  }
  async function ask(job: Job, timeLimit: number): Promise<Result> {
    clearTimeout(timer)
    try {
      return await new Promise((resolve, reject) => {
        abandon = reject
        runner ??= startRunner()
        runner.setBusy(true)
        runner.jobs.work(job).then(resolve, reject)
        timer = setTimeout(() => reject(new Error('The job took too long.')), timeLimit).unref()
      })
    } catch (error) {
      if (isVivimError(error)) throw error
      void end()
      throw failure(error)
    } finally {
      abandon = undefined
      clearTimeout(timer)
      runner?.setBusy(false)
      timer = setTimeout(end, idleMs).unref()
    }
  }
  return {
    async run(job, timeLimit = TIME_LIMIT_MS) {
      if (waiting >= maxWaiting) throw new VivimError('too-many-requests')
      waiting++
      return await exclusive(() => ask(job, timeLimit)).finally(() => waiting--)
    },
    end: () => exclusive(end),
    current: () => runner,
  }
}

/** The worker's side. After any error but a `VivimError`, the worker is ended. */
export const answerJobs = <Job, Result>(work: Jobs<Job, Result>['work']): void => expose(portToNode, { work })
