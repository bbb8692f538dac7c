/**
 * Background maintenance: merges the search index, erases deleted data and counts key usage. Work runs in short steps on the
 * writer.
 */
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Clock } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import type { WorkPolicy } from '../../ports/work-policy.ts'
import { blobsInUse, orphanedBlobs } from '../files/index.ts'
import { erasableImports, leftoverTombstones } from '../library/index.ts'
import { compactNotes, eraseLateNoteWrites } from '../notes/index.ts'
import type { Writer } from '../writer.ts'
import { createEraser } from './eraser.ts'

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
  /** Schedules `run` and returns a cancel function. */
  after(milliseconds: number, run: () => void): () => void
  onError(error: unknown, what: string): void
}
export interface Maintenance {
  /** Starts maintenance for an account. */
  watch(account: { id: number; did: Did }): void
  /** Stops maintenance for an account. Waits for its running erasure and merge step. */
  unwatch(account: number): Promise<void>
  /** Runs work that was deferred until an import ended. */
  imported(account: { id: number; did: Did }): void
  /** Schedules an index merge shortly after a commit. Unless the commit was `contentOnly`, finishes its deletions at once. */
  touched(account: number, contentOnly: boolean): void
  close(): Promise<void>
}

interface Watched {
  ending: AbortController
  erase(): Promise<void>
  /** The latest pass of the eraser, and whether it has yet to start. */
  pass: Promise<void>
  queued: boolean
}

const MERGE_DELAY_MS = 1500
/** Longer during an import, so that each document is merged once instead of once per tier. */
const IMPORT_MERGE_DELAY_MS = 3000
const MAX_MERGE_CONFLICTS = 5
const REINDEX_STEPS_PER_MERGE = 20
const DAY = 24 * 3600_000
const ERASE_AFTER = 30 * DAY
const TICK = 60_000
/** Idle time before a note is compacted. Notes outside the recent window are compacted at startup. */
const NOTE_IDLE_MS = 60_000
const RECENT_NOTES_MS = 2 * DAY

export function createMaintenance(parts: MaintenanceDeps): Maintenance {
  const { reader, writer, keysOf, blobs, clock, workPolicy, after, onError } = parts
  const stopping = new AbortController()
  const running = new Set<Promise<void>>()
  const waiting = new Map<number, () => void>()
  const merging = new Map<number, Promise<void>>()
  const watched = new Map<number, Watched>()
  const isStopped = (account: number): boolean => stopping.signal.aborted || !watched.has(account)

  /** Runs a background task that `close` waits for. */
  function background(what: string, work: () => Promise<void>): Promise<void> {
    const done = work()
      .catch((error: unknown) => {
        if (!stopping.signal.aborted && !isVivimError(error, 'cancelled')) onError(error, what)
      })
      .finally(() => {
        running.delete(done)
      })
    running.add(done)
    return done
  }
  /** Runs one merge at a time per account. */
  function merge(account: number, purge: boolean): Promise<void> {
    const before = merging.get(account) ?? Promise.resolve()
    const next = before.then(() =>
      background('merging the search index', async () => {
        let conflicts = 0
        // A rebuild may clear the index during a merge, which is then planned again.
        const again = (error: unknown): true => {
          if (isVivimError(error, 'conflict') && ++conflicts <= MAX_MERGE_CONFLICTS) return true
          throw error
        }
        while (!isStopped(account) && (await writer.mergeSearch(account, purge).catch(again)));
      }),
    )
    merging.set(account, next)
    return next
  }
  /** Replaces search documents that an older version wrote, then drops the old ones from disk. */
  async function reindex(account: number): Promise<void> {
    let steps = 0
    while (!isStopped(account) && (await writer.reindexSearch(account))) {
      if (++steps % REINDEX_STEPS_PER_MERGE === 0) await merge(account, false)
      await workPolicy.when('maintenance', stopping.signal)
    }
    if (steps > 0) await merge(account, true)
  }
  function every(milliseconds: number, work: () => void, signal = stopping.signal): void {
    let cancel: () => void
    const schedule = (): void => {
      cancel = after(milliseconds, () => {
        work()
        if (!signal.aborted) schedule()
      })
    }
    schedule()
    signal.addEventListener('abort', () => cancel(), { once: true })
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
    if (keep) await blobs.sweep(account.did, keep, clock.now() - DAY, quiet)
    if (quiet()) await countFiles(account)
  }
  async function countFiles(account: { id: number; did: Did }): Promise<void> {
    const used = await blobs.used(account.did)
    await writer.write([
      { sql: 'UPDATE account SET files = ? WHERE id = ? AND files <> ?', parameters: [used, account.id, used] },
    ])
  }

  /** Accounts with a sweep waiting for the work policy to allow it. */
  const sweeping = new Set<number>()
  function sweepLater(account: { id: number; did: Did }): void {
    if (sweeping.has(account.id)) return
    sweeping.add(account.id)
    void background('sweeping files', async () => {
      await workPolicy.when('maintenance', stopping.signal)
      sweeping.delete(account.id)
      if (!isStopped(account.id)) await sweep(account)
    })
  }

  const eraserOf = (account: { id: number; did: Did }): (() => Promise<void>) =>
    createEraser(account.id, {
      reader,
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
  function queueErasure(account: number): void {
    const state = watched.get(account)
    if (!state || state.queued) return
    state.queued = true
    const before = state.pass
    state.pass = background('erasing deleted data', async () => {
      await before
      state.queued = false
      if (!isStopped(account)) await state.erase()
    })
  }

  /** Erases changes that another device made to an already deleted conversation. Keeps new notes. */
  async function eraseLeft(account: { id: number }): Promise<void> {
    const tombstones = await leftoverTombstones(reader, account.id, keysOf(account.id))
    if (tombstones.length > 0) await writer.append(account.id, tombstones)
  }

  async function erase(account: { id: number }): Promise<void> {
    await eraseLeft(account)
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

  /** Accounts whose note compaction was deferred. Their next run scans all notes. */
  const behind = new Set<number>()
  const notes = (account: { id: number }, since: number) => {
    if (!workPolicy.allows('maintenance')) return void behind.add(account.id)
    const from = behind.delete(account.id) ? 0 : since
    return void background('compacting notes', async () => {
      const within = { reader, keysOf, append: writer.append }
      await compactNotes(within, account.id, from, clock.now() - NOTE_IDLE_MS)
      await eraseLateNoteWrites(within, account.id)
    })
  }

  every(TICK, () => void background('counting key usage', parts.countSeals))
  return {
    watch(account) {
      const ending = new AbortController()
      const { signal } = ending
      watched.set(account.id, { ending, erase: eraserOf(account), pass: Promise.resolve(), queued: false })
      queueErasure(account.id)
      void background('erasing undone imports', () => erase(account))
      void merge(account.id, false)
      void background('updating the search index', () => reindex(account.id))
      notes(account, 0)
      every(TICK, () => notes(account, clock.now() - RECENT_NOTES_MS), signal)
      every(DAY, () => void background('erasing undone imports', () => erase(account)), signal)
      every(TICK, () => void background('removing files', () => removeOrphans(account)), signal)
      sweepLater(account)
      every(DAY, () => sweepLater(account), signal)
    },
    async unwatch(account) {
      const steps = [watched.get(account)?.pass, merging.get(account)]
      watched.get(account)?.ending.abort()
      waiting.get(account)?.()
      for (const state of [watched, waiting, behind]) state.delete(account)
      await Promise.all(steps)
      merging.delete(account)
    },
    imported(account) {
      void background('removing files', () => removeOrphans(account))
    },
    touched(account, contentOnly) {
      if (!contentOnly) queueErasure(account)
      if (isStopped(account) || waiting.has(account)) return
      waiting.set(
        account,
        after(parts.importing() ? IMPORT_MERGE_DELAY_MS : MERGE_DELAY_MS, () => {
          waiting.delete(account)
          if (stopping.signal.aborted) return
          void merge(account, false)
          queueErasure(account)
        }),
      )
    },
    async close() {
      stopping.abort()
      for (const { ending } of watched.values()) ending.abort()
      for (const cancel of waiting.values()) cancel()
      await Promise.all([...running, ...merging.values()])
    },
  }
}
