/** Runs asynchronous work one at a time, in order of arrival. Locks are not reentrant: work that waits for its own lock hangs. */
import { AsyncResource } from 'node:async_hooks'
import PQueue from 'p-queue'

export interface Lock {
  /** Runs `work` after all earlier work has settled, and never synchronously. A failure reaches only its own caller. */
  <T>(work: () => Promise<T> | T): Promise<T>
  /** Resolves when no work is running or waiting. Never rejects. */
  idle(): Promise<void>
}

export function createLock(): Lock {
  const queue = new PQueue({ concurrency: 1 })
  function run<T>(work: () => Promise<T> | T): Promise<T> {
    // Unbound, waiting work would see the AsyncLocalStorage values of the work before it.
    const bound = AsyncResource.bind(work)
    return queue.add(() => Promise.resolve().then(bound))
  }
  return Object.assign(run, { idle: () => queue.onIdle() })
}

/** One lock per key. A key takes memory only while it has work. */
export function createLocks(): <T>(key: string | number, work: () => Promise<T> | T) => Promise<T> {
  const locks = new Map<string | number, { lock: Lock; users: number }>()
  return (key, work) => {
    const entry = locks.get(key) ?? { lock: createLock(), users: 0 }
    locks.set(key, entry)
    entry.users++
    return entry.lock(work).finally(() => {
      if (--entry.users === 0) locks.delete(key)
    })
  }
}
