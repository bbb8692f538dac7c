/** A thread that does one job at a time. It starts on demand, and ends when it has been idle. */
import { once } from 'node:events'
import { parentPort, Worker } from 'node:worker_threads'
import { type ErrorCode, isVivimError, VivimError } from '../../contract/errors.ts'
import { createLock } from '../../util/lock.ts'

type Answer<Result> = { result: Result } | { code: ErrorCode; detail: string | undefined }

const MAX_WAITING = 32
const IDLE_MS = 30_000
const TIME_LIMIT_MS = 120_000

export interface JobWorker<Job, Result> {
  /** Errors: the job's own, and `too-many-requests`. */
  run(job: Job, timeLimit?: number): Promise<Result>
  /** Ends the thread after the jobs that were given so far. */
  end(): Promise<void>
  isRunning(): boolean
}

/** `failure` makes the error for a job that crashes or takes too long. The next job then starts a new thread. */
export function createJobWorker<Job, Result>(
  name: string,
  entry: URL,
  failure: (cause: unknown) => VivimError,
): JobWorker<Job, Result> {
  const exclusive = createLock()
  let waiting = 0
  let worker: Worker | undefined
  let timer: NodeJS.Timeout | undefined

  async function end(): Promise<void> {
    clearTimeout(timer)
    const ending = worker
    worker = undefined
    await ending?.terminate()
  }
  async function ask(job: Job, timeLimit: number): Promise<Answer<Result>> {
    clearTimeout(timer)
    worker ??= new Worker(entry, { name, execArgv: [] })
    worker.ref()
    worker.postMessage(job)
    const [answer] = await once(worker, 'message', { signal: AbortSignal.timeout(timeLimit) }).catch((cause: unknown) => {
      void end()
      throw failure(cause)
    })
    worker.unref()
    timer = setTimeout(end, IDLE_MS).unref()
    return answer
  }
  return {
    async run(job, timeLimit = TIME_LIMIT_MS) {
      if (waiting >= MAX_WAITING) throw new VivimError('too-many-requests')
      waiting++
      const answer = await exclusive(() => ask(job, timeLimit)).finally(() => waiting--)
      if ('code' in answer) throw new VivimError(answer.code, answer.detail)
      return answer.result
    },
    end: () => exclusive(end),
    isRunning: () => worker !== undefined,
  }
}

/** The thread's side. Any error but a `VivimError` ends the thread. */
export function answerJobs<Job, Result>(work: (job: Job) => Promise<Result>): void {
  parentPort?.on('message', async (job: Job) => {
    try {
      parentPort?.postMessage({ result: await work(job) })
    } catch (error) {
      if (!isVivimError(error)) throw error
      parentPort?.postMessage({ code: error.code, detail: error.detail })
    }
  })
}
