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

/**
 * One lock per key. Work without a key runs alone, and nothing overtakes work that it must wait for. A key takes memory only
 * while it has work.
 */
export function createLocks(): <T>(key: string | number | undefined, work: () => Promise<T> | T) => Promise<T> {
  let lastAlone = Promise.resolve()
  /** The last work of each key since `lastAlone`. */
  const tails = new Map<string | number, Promise<void>>()
  return (key, work) => {
    const earlier = key === undefined ? Promise.all([lastAlone, ...tails.values()]) : (tails.get(key) ?? lastAlone)
    const result = earlier.then(() => work())
    const release = (): void => {
      if (key !== undefined && tails.get(key) === tail) tails.delete(key)
    }
    const tail = result.then(release, release)
    if (key === undefined) {
      lastAlone = tail
      tails.clear()
    } else tails.set(key, tail)
    return result
  }
}
