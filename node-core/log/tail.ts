/** Lets background work follow the log as it grows. */
import type { Sealer } from '../ports/sealer.ts'
import type { Reader } from '../ports/storage.ts'
import type { StoredEvent } from './projection.ts'
import { readEvents } from './read.ts'

/** In-process notifications of new events. A lost one costs latency, never data. */
export interface Wakeups {
  wake(account: number): void
  /** Resolves at the next `wake` of the account after the call, or when the signal aborts. */
  next(account: number, signal: AbortSignal): Promise<void>
}

export function createWakeups(): Wakeups {
  const sleeping = new Map<number, Set<() => void>>()
  return {
    wake(account) {
      const all = sleeping.get(account)
      sleeping.delete(account)
      for (const go of all ?? []) go()
    },
    next: (account, signal) =>
      new Promise((resolve) => {
        if (signal.aborted) {
          resolve()
          return
        }
        const all = sleeping.getOrInsertComputed(account, () => new Set())
        const go = (): void => {
          signal.removeEventListener('abort', go)
          all.delete(go)
          resolve()
        }
        all.add(go)
        signal.addEventListener('abort', go, { once: true })
      }),
  }
}

/** Where events are read from. */
export interface Tail {
  reader: Reader
  account: number
  sealer: Sealer
  wakeups: Wakeups
}

/** The position of an account's newest event, or 0. */
export const newestPosition = async (reader: Reader, account: number): Promise<number> =>
  (await reader.get<{ position: number | null }>('SELECT max(position) AS position FROM event WHERE account = ?', [account]))
    ?.position ?? 0

/** Yields every event after `position`, then new ones, until the signal aborts. Holds one page in memory. */
export async function* tailLog(
  { reader, account, sealer, wakeups }: Tail,
  position: number,
  signal: AbortSignal,
): AsyncGenerator<StoredEvent> {
  for (let from = position; !signal.aborted;) {
    // Subscribe before reading, so that a commit in between is not missed.
    const more = new AbortController()
    const woken = wakeups.next(account, AbortSignal.any([signal, more.signal]))
    try {
      const events = await readEvents(reader, account, sealer, from)
      for (const event of events) {
        if (signal.aborted) break
        yield event
        from = event.position
      }
      if (events.length === 0) await woken
    } finally {
      more.abort()
    }
  }
}
