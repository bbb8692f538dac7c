/** Keeps a session while the windows are unlocked and ends it when they lock. */

export interface WindowLock {
  set(locked: boolean): void
  /**
   * Maintains a session whenever the windows are unlocked, until `signal` aborts.
   * @param session runs one session until its signal aborts; resolves after ending it
   * @param ended called after a lock has ended a session
   */
  keep(session: (until: AbortSignal) => Promise<void>, ended: () => void, signal: AbortSignal): Promise<void>
}

export function createWindowLock(): WindowLock {
  let locked = false
  let changed = Promise.withResolvers<void>()
  let current: AbortController | undefined
  return {
    set(next) {
      if (next === locked) return
      locked = next
      if (locked) current?.abort()
      changed.resolve()
      changed = Promise.withResolvers()
    },
    async keep(session, ended, signal) {
      const stop = new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }))
      while (!signal.aborted) {
        const next = changed.promise
        if (!locked) {
          const mine = new AbortController()
          current = mine
          await session(AbortSignal.any([signal, mine.signal]))
          // Report it even if already unlocked again: this session is over and a new one starts.
          if (mine.signal.aborted && !signal.aborted) ended()
        }
        await Promise.race([next, stop])
      }
    },
  }
}
