/**
 * Finishes deletions in the background. The checkpoint moves past a deletion only after its purge, so the purge is repeated after
 * a crash or an error.
 */
import type { Scheduler } from '../../base/scheduler.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { createLock } from '../../util/lock.ts'

export interface EraserDeps {
  reader: Reader
  clock: Pick<Clock, 'monotonic'>
  tasks: Pick<Scheduler, 'run' | 'soon' | 'cancel'>
  write(queries: readonly Query[]): Promise<void>
  /** Handles changes to conversations that were already deleted. */
  eraseLeftovers(): Promise<void>
  /** Removes deleted content from files, the search index and free pages. */
  purge(): Promise<void>
}
export interface Eraser {
  /** Reads the new events in the background, and schedules a purge if one of them deletes something. */
  wake(): void
  /** Purges now, if anything was deleted since the last purge. */
  finish(): Promise<void>
}

const erasing: ReadonlySet<string> = new Set(['library.conversation-deleted', 'library.note-deleted', 'imports.erased'])
/** Each checkpoint is a durable commit, so events that delete nothing are checkpointed only in batches of this size. */
const EVENTS_PER_CHECKPOINT = 1000
/** The app deletes a selection with one request after another. They share the purge that starts after this pause. */
const PAUSE_MS = 5000
/** The longest wait after the first deletion. It leaves the purge time to end within a minute. */
const MAX_WAIT_MS = 45_000
const PURGING = 'purging deleted data'

const selectCheckpoint = "SELECT position FROM follower WHERE account = ? AND name = 'eraser'"
const saveCheckpoint = `INSERT INTO follower (account, name, position) VALUES (?, 'eraser', ?)
  ON CONFLICT (account, name) DO UPDATE SET position = excluded.position`
const selectTypes = 'SELECT type, max(position) AS last FROM event WHERE account = ? AND position > ? GROUP BY type'

export function createEraser(account: number, { reader, clock, tasks, write, eraseLeftovers, purge }: EraserDeps): Eraser {
  const [reading, purging] = [createLock(), createLock()]
  /** Positions in the log. A purge is due while `lastDeletion` is beyond `saved`. */
  let saved = 0
  let seen: number | undefined
  let lastDeletion = 0
  /** The monotonic time by which the scheduled purge must start. */
  let deadline: number | undefined

  async function save(position: number): Promise<void> {
    await write([{ sql: saveCheckpoint, parameters: [account, position] }])
    saved = position
  }

  function schedulePurge(): void {
    deadline ??= clock.monotonic() + MAX_WAIT_MS
    tasks.cancel(PURGING)
    tasks.soon(PURGING, Math.max(0, Math.min(PAUSE_MS, deadline - clock.monotonic())), finish)
  }

  /** Returns the position up to which the log has been read. */
  const readEvents = (): Promise<number> =>
    reading(async () => {
      if (seen === undefined) saved = (await reader.get<{ position: number }>(selectCheckpoint, [account]))?.position ?? 0
      const from = seen ?? saved
      const types = await reader.all<{ type: string; last: number }>(selectTypes, [account, from])
      const deleted = types.some(({ type }) => erasing.has(type))
      // A note may arrive after its conversation's deletion.
      if (deleted || types.some(({ type }) => type === 'library.note-written')) await eraseLeftovers()
      seen = Math.max(from, ...types.map(({ last }) => last))
      if (deleted) {
        lastDeletion = seen
        schedulePurge()
      }
      if (lastDeletion <= saved && seen - saved >= EVENTS_PER_CHECKPOINT) await save(seen)
      return seen
    })

  const finish = (): Promise<void> =>
    purging(async () => {
      const position = await readEvents()
      deadline = undefined
      if (lastDeletion <= saved) return
      await purge()
      await save(position)
    })

  return { wake: () => tasks.run('erasing deleted data', readEvents), finish }
}
