/** Resolves after `milliseconds`, or earlier when `signal` aborts or the event `until` is emitted. */
export const pause = (milliseconds: number, signal: AbortSignal, until?: { events: EventTarget; type: string }): Promise<void> =>
  new Promise((resolve) => {
    const done = (): void => {
      clearTimeout(timer)
      until?.events.removeEventListener(until.type, done)
      signal.removeEventListener('abort', done)
      resolve()
    }
    const timer = setTimeout(done, signal.aborted ? 0 : milliseconds)
    until?.events.addEventListener(until.type, done)
    signal.addEventListener('abort', done)
  })

/** Ends one caller's wait for shared `work` when `signal` aborts. The work itself continues. */
export const unlessAborted = <T>(work: Promise<T>, signal: AbortSignal | null | undefined): Promise<T> =>
  new Promise((resolve, reject) => {
    signal?.throwIfAborted()
    const stop = () => reject(signal?.reason)
    signal?.addEventListener('abort', stop)
    void work.then(resolve, reject).finally(() => signal?.removeEventListener('abort', stop))
  })
