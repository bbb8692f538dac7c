/** Background work that shutdown waits for. */
import { setMaxListeners } from 'node:events'
import type { FeatureContext } from '../../features/feature.ts'

export interface Tasks {
  readonly signal: AbortSignal
  /** Runs `work` now, or once more after the running task with this key. Failed work is retried. */
  run(key: string, work: () => Promise<void>): void
  /** Like `run`, after a delay. If the key is already scheduled, the earlier time wins. */
  later(key: string, milliseconds: number, work: () => Promise<void>): void
  stop(): Promise<void>
}

const RETRY_MS = 5000

export function createTasks({ after, clock, failed }: Pick<FeatureContext, 'after' | 'clock' | 'failed'>): Tasks {
  const stopping = new AbortController()
  const { signal } = stopping
  setMaxListeners(0, signal)
  const running = new Map<string, Promise<void>>()
  const next = new Map<string, () => Promise<void>>()
  const timers = new Map<string, { at: number; cancel(): void }>()

  async function drain(key: string): Promise<void> {
    for (let work = next.get(key); work; work = next.get(key)) {
      next.delete(key)
      try {
        await work()
      } catch (error) {
        if (!signal.aborted) failed('delivering messages')(error)
        later(key, RETRY_MS, work)
      }
    }
    running.delete(key)
  }
  function run(key: string, work: () => Promise<void>): void {
    if (signal.aborted) return
    next.set(key, work)
    if (!running.has(key)) running.set(key, Promise.resolve(key).then(drain))
  }
  function later(key: string, milliseconds: number, work: () => Promise<void>): void {
    const at = clock.monotonic() + milliseconds
    const scheduled = timers.get(key)
    if (signal.aborted || (scheduled && scheduled.at <= at)) return
    scheduled?.cancel()
    const cancel = after(milliseconds, () => {
      timers.delete(key)
      run(key, work)
    })
    timers.set(key, { at, cancel })
  }
  return {
    ...{ signal, run, later },
    async stop() {
      stopping.abort()
      for (const { cancel } of timers.values()) cancel()
      await Promise.all(running.values())
    },
  }
}
