/** Consumers process events after commit, each with a durable checkpoint. Delivery is in order and at least once. */
import type { Sealer } from '../ports/sealer.ts'
import type { Reader, Transactor } from '../ports/storage.ts'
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
        const all = sleeping.get(account) ?? new Set()
        sleeping.set(account, all)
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

/** Yields every event after `position`, then new ones, until the signal aborts. Holds one page in memory. */
export async function* tailLog(
  { reader, account, sealer, wakeups }: Tail,
  position: number,
  signal: AbortSignal,
): AsyncGenerator<StoredEvent> {
  for (let from = position; !signal.aborted; ) {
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

/** A named event handler. `handle` must be idempotent, because events are redelivered after a crash. */
export interface Consumer {
  readonly name: string
  handle(event: StoredEvent, signal: AbortSignal): Promise<void>
}

const CHECKPOINT_DELAY_MS = 500

/**
 * Runs a consumer from its checkpoint until the signal aborts. Saves the checkpoint after each event or, given a timer, once
 * per burst of events, because each save is a durable commit.
 */
export async function runConsumer(
  tail: Tail,
  storage: Pick<Transactor, 'transaction'>,
  follower: Consumer,
  signal: AbortSignal,
  after?: (milliseconds: number, run: () => void) => () => void,
): Promise<void> {
  const row = await tail.reader.get<{ position: number }>('SELECT position FROM follower WHERE account = ? AND name = ?', [
    tail.account,
    follower.name,
  ])
  let position = row?.position ?? 0
  let cancel: (() => void) | undefined
  const save = () => storage.transaction((tx) => tx.run(saveCheckpoint, [tail.account, follower.name, position]))
  async function saveDeferred(): Promise<void> {
    cancel?.()
    cancel = undefined
    // A lost checkpoint only means that events are delivered again.
    await save().catch(() => {})
  }
  try {
    for await (const event of tailLog(tail, position, signal)) {
      await follower.handle(event, signal)
      position = event.position
      if (after) cancel ??= after(CHECKPOINT_DELAY_MS, () => void saveDeferred())
      else await save()
    }
  } finally {
    if (cancel) await saveDeferred()
  }
}

const saveCheckpoint = `INSERT INTO follower (account, name, position) VALUES (?, ?, ?)
  ON CONFLICT (account, name) DO UPDATE SET position = excluded.position`
