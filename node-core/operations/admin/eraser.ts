/** Finishes deletions in the background. A pass covers all events since the last one, and is repeated after a crash or an error. */
import type { Query, Reader } from '../../ports/storage.ts'

export interface EraserDeps {
  reader: Reader
  write(queries: readonly Query[]): Promise<void>
  /** Handles changes to conversations that were already deleted. */
  eraseLeftovers(): Promise<void>
  /** Removes deleted content from files, the search index and free pages. */
  purge(): Promise<void>
}

const erasing: ReadonlySet<string> = new Set(['library.conversation-deleted', 'library.note-deleted', 'imports.erased'])
/** Each checkpoint is a durable commit, so events that delete nothing are checkpointed only in batches of this size. */
const EVENTS_PER_CHECKPOINT = 1000

const selectCheckpoint = "SELECT position FROM follower WHERE account = ? AND name = 'eraser'"
const saveCheckpoint = `INSERT INTO follower (account, name, position) VALUES (?, 'eraser', ?)
  ON CONFLICT (account, name) DO UPDATE SET position = excluded.position`
const selectTypes = 'SELECT type, max(position) AS last FROM event WHERE account = ? AND position > ? GROUP BY type'

/** Returns a function that runs one pass. Passes must not overlap. */
export function createEraser(account: number, { reader, write, eraseLeftovers, purge }: EraserDeps): () => Promise<void> {
  let saved: number | undefined
  let seen = 0
  return async () => {
    saved ??= (await reader.get<{ position: number }>(selectCheckpoint, [account]))?.position ?? 0
    const from = Math.max(saved, seen)
    const types = await reader.all<{ type: string; last: number }>(selectTypes, [account, from])
    const deleted = types.some(({ type }) => erasing.has(type))
    // A note may arrive after its conversation's deletion.
    if (deleted || types.some(({ type }) => type === 'library.note-written')) await eraseLeftovers()
    if (deleted) await purge()
    seen = Math.max(from, ...types.map(({ last }) => last))
    if (!deleted && seen - saved < EVENTS_PER_CHECKPOINT) return
    await write([{ sql: saveCheckpoint, parameters: [account, seen] }])
    saved = seen
  }
}
