/** Runs asynchronous work one at a time, in order of arrival. Locks are not reentrant: work that waits for its own lock hangs. */

export interface Lock {
  /** Runs `work` after all earlier work has settled, and never synchronously. A failure reaches only its own caller. */
  <T>(work: () => Promise<T> | T): Promise<T>
  /** Resolves when no work is running or waiting. Never rejects. */
  idle(): Promise<void>
}

export function createLock(): Lock {
  const locked = createLocks()
  let last: Promise<unknown> | undefined
  function run<T>(work: () => Promise<T> | T): Promise<T> {
    const result = locked('', work)
    last = result
    return result
  }
  async function idle(): Promise<void> {
    for (let awaited: typeof last; awaited !== last; await awaited?.catch(() => {})) awaited = last
  }
  return Object.assign(run, { idle })
}

/** One lock per key. A key takes memory only while it has work. */
export function createLocks(): <T>(key: string | number, work: () => Promise<T> | T) => Promise<T> {
  const tails = new Map<string | number, Promise<void>>()
  return (key, work) => {
    const result = (tails.get(key) ?? Promise.resolve()).then(() => work())
    const release = (): void => {
      if (tails.get(key) === tail) tails.delete(key)
    }
    const tail = result.then(release, release)
    tails.set(key, tail)
    return result
  }
}
