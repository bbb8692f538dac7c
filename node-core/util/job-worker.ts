/** A thread or process that does one job at a time. It starts on demand, and ends when it has been idle. */
import { type ErrorCode, isVivimError, VivimError } from '../contract/errors.ts'
import { createLock } from './lock.ts'
import { onJobs, type Runner, type RunnerEvents } from './runners.ts'

/** `crash` is an unexpected error, or the reason why no answer came. */
type Answer<Result> = { result: Result } | { code: ErrorCode; detail: string | undefined } | { crash: unknown }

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
  start: (events: RunnerEvents) => Runner,
  failure: (cause: unknown) => VivimError,
): JobWorker<Job, Result> {
  const exclusive = createLock()
  let waiting = 0
  let runner: Runner | undefined
  let timer: NodeJS.Timeout | undefined
  let settle: ((answer: Answer<Result>) => void) | undefined

  async function end(): Promise<void> {
    clearTimeout(timer)
    const ending = runner
    runner = undefined
    await ending?.end()
  }
  function startRunner(): Runner {
    const started = start({
      onAnswer: (answer) => runner === started && settle?.(answer as Answer<Result>),
      onExit(crash) {
        if (runner !== started) return
        settle?.({ crash })
        void end()
      },
    })
    return started
  }
  async function ask(job: Job, timeLimit: number): Promise<Answer<Result>> {
    clearTimeout(timer)
    const answer = await new Promise<Answer<Result>>((resolve) => {
      settle = resolve
      runner ??= startRunner()
      runner.setBusy(true)
      runner.post(job)
      timer = setTimeout(() => resolve({ crash: new Error('The job took too long.') }), timeLimit).unref()
    }).catch((crash: unknown) => ({ crash }))
    clearTimeout(timer)
    runner?.setBusy(false)
    if ('crash' in answer) void end()
    else timer = setTimeout(end, IDLE_MS).unref()
    return answer
  }
  return {
    async run(job, timeLimit = TIME_LIMIT_MS) {
      if (waiting >= MAX_WAITING) throw new VivimError('too-many-requests')
      waiting++
      const answer = await exclusive(() => ask(job, timeLimit)).finally(() => waiting--)
      if ('crash' in answer) throw failure(answer.crash)
      if ('code' in answer) throw new VivimError(answer.code, answer.detail)
      return answer.result
    },
    end: () => exclusive(end),
    current: () => runner,
  }
}

/** The worker's side. After any error but a `VivimError`, the worker is ended. */
export function answerJobs<Job, Result>(work: (job: Job) => Promise<Result>): void {
  onJobs(
    (job: Job): Promise<Answer<Result>> =>
      work(job).then(
        (result) => ({ result }),
        (error: unknown) => (isVivimError(error) ? { code: error.code, detail: error.detail } : { crash: error }),
      ),
  )
}
