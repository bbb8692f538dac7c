/** Context and queries shared by the apply functions. */
import type { Did } from '../../../contract/ids.ts'
import type { StoredEvent } from '../../../log/projection.ts'
import type { Documents } from '../../../ports/documents.ts'
import type { AccountKeys, KeysOf } from '../../../ports/sealer.ts'
import type { Transaction } from '../../../ports/storage.ts'
import type { TagCells } from '../facets/tag-cells.ts'
import type { NoteOrdinals } from './note-ordinals.ts'

export interface LibraryDeps {
  keysOf: KeysOf
  documents: Documents
  /** Reads a blob. Rebuilds use this to load messages too large for a chunk. */
  readBlob(owner: Did, id: string): Promise<Uint8Array>
}

/** One event being applied. */
export interface ApplyContext extends LibraryDeps {
  tx: Transaction
  event: StoredEvent
  keys: AccountKeys
  tags: TagCells
  ordinals: NoteOrdinals
}

/** Returns a local id that has never been used. */
export async function nextLocalId({ tx, event }: Pick<ApplyContext, 'tx' | 'event'>): Promise<number> {
  const row = await tx.get<{ most: number | null }>('SELECT max(id) AS most FROM conversation WHERE account = ?', [event.account])
  return (row?.most ?? 0) + 1
}

export const isUndone = async ({ tx, event }: Pick<ApplyContext, 'tx' | 'event'>, importId: Uint8Array): Promise<boolean> =>
  (await tx.get('SELECT 1 FROM undone_import WHERE account = ? AND import = ?', [event.account, importId])) !== undefined

/** Whether an undone import has been erased. */
export const isErased = async ({ tx, event }: Pick<ApplyContext, 'tx' | 'event'>, importId: Uint8Array): Promise<boolean> =>
  (await tx.get('SELECT 1 FROM undone_import WHERE account = ? AND import = ? AND erased = 1', [event.account, importId])) !==
  undefined

/** Links a chunk to a conversation (empty `name`) or a note, so that they are deleted together. */
export const linkChunk = (
  { tx, event }: Pick<ApplyContext, 'tx' | 'event'>,
  conversation: number,
  name: Uint8Array,
  chunk: number,
) =>
  tx.run('INSERT INTO said_chunk (account, conversation, name, chunk) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING', [
    event.account,
    conversation,
    name,
    chunk,
  ])

/** The `name` to pass to {@link linkChunk} for the conversation itself. */
export const OF_CONVERSATION = new Uint8Array(0)
