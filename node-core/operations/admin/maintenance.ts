/**
 * Background maintenance: merges the search index, erases deleted data and counts key usage. Work runs in short steps on the
 * writer.
 */

import { blobsInUse, orphanedBlobs } from '../../base/files/index.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import type { Writer } from '../../base/writer.ts'
import { DAY } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { erasableImports, leftoverTombstones, markEarlierKeptNotes } from '../../library/conversations/index.ts'
import { compactNotes, eraseLateNoteWrites } from '../../library/notes/index.ts'
import { openDamage } from '../../log/damage/rows.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Clock } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import type { WorkPolicy } from '../../ports/work-policy.ts'
import { createLocks } from '../../util/lock.ts'
import { createEraser, type Eraser } from './eraser.ts'

export interface MaintenanceDeps {
  reader: Reader
  writer: Pick<Writer, 'mergeSearch' | 'reindexSearch' | 'write' | 'append' | 'shrink'>
  keysOf: KeysOf
  blobs: Blobs
  clock: Clock
  workPolicy: Pick<WorkPolicy, 'allows' | 'when'>
  /** Whether an import is under way. */
  importing(): boolean
  /** Records encryption counts and rotates data keys before they reach their limit. */
  countSeals(): Promise<void>
  scheduler: Scheduler
  onError(error: unknown, what: string): void
}
export interface Maintenance {
  /** Starts maintenance for an account. */
  watch(account: { id: number; did: Did }): void
  /** Stops maintenance for an account. Waits for its running steps. */
  unwatch(account: number): Promise<void>
  /** Runs work that was deferred until an import ended. */
  imported(account: { id: number; did: Did }): void
  /** Schedules an index merge shortly after a commit. Also looks for deletions at once, unless `keepsLibrary` is set. */
  touched(account: number, keepsLibrary: boolean): void
  /**
   * Runs the waiting purge of one account or of all. A failure is only logged, because a store that is full or damaged must still
   * be able to make a backup and to close.
   */
  finishPurge(account?: number): Promise<void>
  close(): Promise<void>
}

interface Watched {
  /** Each key is the task's name in the log. */
  tasks: Scheduler
  eraser: Eraser
  removeFiles(): void
}

const MERGE_DELAY_MS = 1500
/** Longer during an import, so that each document is merged once instead of once per tier. */
const IMPORT_MERGE_DELAY_MS = 3000
/** A node that is stopping purges for about this long. Its next start does the rest. */
const CLOSING_PURGE_MS = 10_000
const MAX_MERGE_CONFLICTS = 5
const REINDEX_STEPS_PER_MERGE = 20
const ERASE_AFTER = 30 * DAY
const TICK = 60_000
/** Idle time before a note is compacted. Notes outside the recent window are compacted at startup. */
const NOTE_IDLE_MS = 60_000
const RECENT_NOTES_MS = 2 * DAY

export function createMaintenance(parts: MaintenanceDeps): Maintenance {
  const { reader, writer, keysOf, blobs, clock, workPolicy } = parts
  const onError = (error: unknown, what: string): void => {
    if (!isVivimError(error, 'cancelled')) parts.onError(error, what)
  }
  const scheduler = parts.scheduler.scope(onError)
  const exclusive = createLocks()
  const watched = new Map<number, Watched>()
  const isStopped = (account: number): boolean => scheduler.signal.aborted || !watched.has(account)

  /** Runs the merges that are due, and returns whether there were any. Calls take turns, so a purge waits for one merge at most. */
  async function merge(account: number, purge: boolean): Promise<boolean> {
    let conflicts = 0
    // A rebuild may clear the index during a merge, which is then planned again.
    const again = (error: unknown): true => {
      if (isVivimError(error, 'conflict') && ++conflicts <= MAX_MERGE_CONFLICTS) return true
      throw error
    }
    let merges = 0
    while (await exclusive(account, async () => !isStopped(account) && (await writer.mergeSearch(account, purge).catch(again))))
      merges++
    return merges > 0
  }
  /** Replaces search documents that an older version wrote, then drops the old ones from disk. */
  async function reindex(account: number, signal: AbortSignal): Promise<void> {
    let steps = 0
    while (!isStopped(account) && (await writer.reindexSearch(account))) {
      if (++steps % REINDEX_STEPS_PER_MERGE === 0) await merge(account, false)
      await workPolicy.when('maintenance', signal)
    }
    if (steps > 0) await merge(account, true)
  }

  /** Deletes unreferenced blobs. Skipped during imports, whose new blobs are not referenced yet. */
  async function removeOrphans(account: { id: number; did: Did }): Promise<void> {
    if (parts.importing()) return
    let removed = false
    for (const { name, id } of await orphanedBlobs(reader, account.id, keysOf(account.id))) {
      await blobs.delete(account.did, id)
      await writer.write([{ sql: 'DELETE FROM blob_orphan WHERE account = ? AND name = ?', parameters: [account.id, name] }])
      removed = true
    }
    if (removed) await countFiles(account)
  }

  /**
   * Deletes blobs left by failed or cancelled imports, then updates usage. Keeps blobs under a day old and does nothing
   * during an import.
   */
  async function sweep(account: { id: number; did: Did }): Promise<void> {
    const quiet = (): boolean => !parts.importing() && !isStopped(account.id)
    const keep = quiet() ? await blobsInUse(reader, account.id, keysOf(account.id)) : undefined
    // A damaged chunk may be the only one that names a file.
    if (keep && (await openDamage(reader, account.id)).length === 0)
      await blobs.sweep(account.did, keep, clock.now() - DAY, quiet)
    if (quiet()) await countFiles(account)
  }
  async function countFiles(account: { id: number; did: Did }): Promise<void> {
    const used = await blobs.used(account.did)
    await writer.write([
      { sql: 'UPDATE account SET files = ? WHERE id = ? AND files <> ?', parameters: [used, account.id, used] },
    ])
  }

  const eraserOf = (account: { id: number; did: Did }, tasks: Scheduler): Eraser =>
    createEraser(account.id, {
      reader,
      clock,
      tasks,
      write: (queries) => writer.write(queries),
      eraseLeftovers: () => eraseLeft(account),
      async purge() {
        await removeOrphans(account)
        await merge(account.id, true)
        await writer.shrink()
        // The merge ends early when the account closes, so the pass must not count as done.
        if (isStopped(account.id)) throw new VivimError('cancelled')
      },
    })

  /** Erases changes that another device made to an already deleted conversation. Keeps new notes. */
  async function eraseLeft(account: { id: number }): Promise<void> {
    const tombstones = await leftoverTombstones(reader, account.id, keysOf(account.id))
    if (tombstones.length > 0) await writer.append(account.id, tombstones)
  }

  async function erase(account: { id: number }): Promise<void> {
    await eraseLeft(account)
    const marks = await markEarlierKeptNotes(reader, account.id, keysOf(account.id))
    if (marks.length > 0) await writer.append(account.id, marks)
    for (const { import: importId, chunks } of await erasableImports(reader, account.id, clock.now() - ERASE_AFTER)) {
      const parts =
        chunks.length === 0
          ? [[]]
          : Array.from({ length: Math.ceil(chunks.length / 5000) }, (_, n) => chunks.slice(n * 5000, (n + 1) * 5000))
      await writer.append(account.id, [
        { type: 'imports.erased', parts: parts.map((some) => ({ import: importId, chunks: some })) },
      ])
    }
  }

  async function finishPurge(only?: number): Promise<void> {
    for (const [account, { eraser }] of watched)
      if ((only ?? account) === account && !isStopped(account))
        await eraser.finish().catch((error: unknown) => onError(error, 'purging deleted data'))
  }

  scheduler.repeat('counting key usage', { everyMs: TICK, firstMs: TICK }, parts.countSeals)
  return {
    watch(account) {
      const tasks = scheduler.scope(onError)
      const eraser = eraserOf(account, tasks)
      tasks.run('finishing an interrupted purge', eraser.finish)
      tasks.repeat('erasing undone imports', { everyMs: DAY }, () => erase(account))
      tasks.run('merging the search index at startup', async () => {
        // Splitting an earlier release's large segments frees many pages, which the next deletion would have to move.
        if (await merge(account.id, false)) await writer.shrink()
      })
      tasks.run('updating the search index', () => reindex(account.id, tasks.signal))
      /** At startup and after a deferred run, all notes are scanned. */
      let isBehind = true
      tasks.repeat('compacting notes', { everyMs: TICK }, async () => {
        const from = isBehind ? 0 : clock.now() - RECENT_NOTES_MS
        isBehind = !workPolicy.allows('maintenance')
        if (isBehind) return
        const within = { reader, keysOf, append: writer.append }
        await compactNotes(within, account.id, from, clock.now() - NOTE_IDLE_MS)
        await eraseLateNoteWrites(within, account.id)
      })
      tasks.repeat('sweeping files', { everyMs: DAY }, async () => {
        await workPolicy.when('maintenance', tasks.signal)
        await sweep(account)
      })
      const removeFiles = tasks.repeat('removing files', { everyMs: TICK, firstMs: TICK }, () => removeOrphans(account))
      watched.set(account.id, { tasks, eraser, removeFiles })
    },
    async unwatch(account) {
      const state = watched.get(account)
      watched.delete(account)
      await state?.tasks.stop()
    },
    imported: (account) => watched.get(account.id)?.removeFiles(),
    touched(account, keepsLibrary) {
      const state = watched.get(account)
      if (!keepsLibrary) state?.eraser.wake()
      state?.tasks.soon('merging the search index', parts.importing() ? IMPORT_MERGE_DELAY_MS : MERGE_DELAY_MS, () => {
        state.eraser.wake()
        return merge(account, false)
      })
    },
    finishPurge,
    async close() {
      // A command that deletes without a running node ends before the purge is due.
      scheduler.later('ending the last purge', CLOSING_PURGE_MS, async () => void scheduler.stop())
      await finishPurge()
      await scheduler.stop()
    },
  }
}
