/** Background work. Tasks with the same key never overlap, and a task that fails is logged and retried with back-off. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { setMaxListeners } from 'node:events'
import { backoff } from '../contract/backoff.ts'
import type { Clock } from '../ports/clock.ts'

type Work = () => Promise<unknown>
type OnError = (error: unknown, key: string) => void

interface Repetition {
  /** The pause after a successful run. */
  readonly everyMs: number
  /** The wait before the first run. None by default. */
  readonly firstMs?: number
  /** The least pause before a requested run, which bounds the work that remote events can cause. */
  readonly gapMs?: number
}

/** A key holds the work that was given last. */
export interface Scheduler {
  /** Aborts when the scheduler stops. */
  readonly signal: AbortSignal
  /** Runs `work` now, or once more after the running task with this key. */
  run(key: string, work: Work): void
  /** Like `run`, after a delay. If the key is already scheduled, the earlier time wins. */
  later(key: string, milliseconds: number, work: Work): void
  /** Like `later`, for work that is due and only waits to be batched. `idle` starts it at once. */
  soon(key: string, milliseconds: number, work: Work): void
  /** Runs `work` periodically until the scheduler stops. Returns a function that requests an extra run. */
  repeat(key: string, repetition: Repetition, work: Work): () => void
  /** Drops the key's scheduled runs. A running task finishes, and is not retried. */
  cancel(key: string): void
  /** A scheduler with its own keys, which stops with this one or with `signal`. Errors are logged under a name, or handled. */
  scope(errors: string | OnError, signal?: AbortSignal): Scheduler
  /** Resolves when no task is running or due, here or in a scope. Does not wait for timers or retries. */
  idle(): Promise<void>
  /** Drops all scheduled runs and waits for the running tasks, including those of scopes. */
  stop(): Promise<void>
}

interface SchedulerDeps {
  readonly clock: Pick<Clock, 'monotonic'>
  after(milliseconds: number, run: () => void): () => void
  failed(task: string): (error: unknown) => void
}

interface Task {
  work: Work
  failures: number
  state: 'requested' | 'started' | 'cancelled'
  running: Promise<void> | undefined
  timer: { at: number; isDue: boolean; fire(): void; cancel(): void } | undefined
}

const RETRY_DELAYS = { first: 1000, most: 60_000 }
/** A task is no part of the code that scheduled it, such as an update of records. */
const detached = AsyncLocalStorage.snapshot()

export const createScheduler = (deps: SchedulerDeps): Scheduler => createScope(deps, 'running background work', [], [])

/** `ancestors` has the live tasks of each enclosing scope. */
function createScope(deps: SchedulerDeps, errors: string | OnError, signals: AbortSignal[], ancestors: Set<Task>[]): Scheduler {
  const onError: OnError = typeof errors === 'string' ? (error) => deps.failed(errors)(error) : errors
  const stopping = new AbortController()
  const signal = AbortSignal.any([stopping.signal, ...signals])
  const tasks = new Map<string, Task>()
  const live = new Set<Task>()
  const lineage = [live, ...ancestors]
  setMaxListeners(0, signal)
  signal.addEventListener('abort', () => [...tasks.keys()].forEach(cancel))

  function taskOf(key: string, work: Work): Task {
    const task = tasks.getOrInsert(key, { work, failures: 0, state: 'started', running: undefined, timer: undefined })
    task.work = work
    for (const set of lineage) set.add(task)
    return task
  }
  function dropIfDone(key: string, task: Task): void {
    if (task.running || task.timer) return
    tasks.delete(key)
    for (const set of lineage) set.delete(task)
  }
  function cancel(key: string): void {
    const task = tasks.get(key)
    if (!task) return
    task.timer?.cancel()
    task.timer = undefined
    task.state = 'cancelled'
    dropIfDone(key, task)
  }

  async function drain(key: string, task: Task): Promise<void> {
    const isCancelled = (): boolean => task.state === 'cancelled'
    while (task.state === 'requested') {
      task.state = 'started'
      try {
        await task.work()
        task.failures = 0
      } catch (error) {
        if (!signal.aborted) onError(error, key)
        if (!isCancelled()) later(key, backoff(RETRY_DELAYS, ++task.failures), task.work)
      }
    }
    task.running = undefined
    dropIfDone(key, task)
  }
  function run(key: string, work: Work): void {
    if (signal.aborted) return
    const task = taskOf(key, work)
    task.state = 'requested'
    task.running ??= Promise.resolve().then(() => detached(drain, key, task))
  }
  function later(key: string, milliseconds: number, work: Work, isDue = false): void {
    if (signal.aborted) return
    const task = taskOf(key, work)
    const at = deps.clock.monotonic() + milliseconds
    const fire = (): void => {
      task.timer?.cancel()
      task.timer = undefined
      run(key, task.work)
    }
    if (!task.timer || at < task.timer.at) {
      task.timer?.cancel()
      task.timer = { at, isDue: task.timer?.isDue ?? false, fire, cancel: deps.after(milliseconds, fire) }
    }
    task.timer.isDue ||= isDue
  }
  function repeat(key: string, { everyMs, firstMs = 0, gapMs = 200 }: Repetition, work: Work): () => void {
    let busy = false
    let requested = false
    function request(): void {
      if (busy) requested = true
      else run(key, once)
    }
    async function once(): Promise<void> {
      busy = true
      requested = false
      cancel(`${key} gap`)
      try {
        await work()
        later(key, everyMs, once)
      } finally {
        later(`${key} gap`, gapMs, async () => {
          busy = false
          if (requested) request()
        })
      }
    }
    if (firstMs > 0) later(key, firstMs, once)
    else request()
    return request
  }
  async function idle(): Promise<void> {
    for (;;) {
      for (const { timer } of live) if (timer?.isDue) timer.fire()
      const running = [...live].flatMap((task) => task.running ?? [])
      if (running.length === 0) return
      await Promise.all(running)
    }
  }

  return {
    signal,
    run,
    later,
    soon: (key, milliseconds, work) => later(key, milliseconds, work, true),
    repeat,
    cancel,
    scope: (handler, until) => createScope(deps, handler, until ? [signal, until] : [signal], lineage),
    idle,
    stop() {
      stopping.abort()
      return idle()
    },
  }
}
