/** Loads conversation state from its rows, inside or outside a transaction. */
import { type Source, sources } from '../../../contract/content.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import type { ConversationState, Stamp } from '../rules.ts'
import { type ConversationRow, type Head, openHead, openTree, stateOf } from './rows.ts'

/** A row of the `conversation` table. */
export interface StoredRow extends Omit<ConversationRow, 'head' | 'tree'> {
  id: number
  incarnation: number
  version: number
  state: number
  contributions: number
  fingerprint: Uint8Array | null
  head: Uint8Array | null
}
export const rowColumns =
  'id, name, incarnation, version, state, source, document, created, updated, messages, branches, hidden, archived, starred, inferred, contributions, fingerprint, head'
const byName = `SELECT ${rowColumns} FROM conversation WHERE account = ? AND name = ?`
const byLocal = `SELECT ${rowColumns} FROM conversation WHERE account = ? AND id = ?`
const byLocals = `SELECT ${rowColumns} FROM conversation WHERE account = ? AND id IN (SELECT value FROM json_each(?))`

export const findRow = (reader: Reader, account: number, name: Uint8Array): Promise<StoredRow | undefined> =>
  reader.get<StoredRow>(byName, [account, name])
export const rowAt = (reader: Reader, account: number, local: number): Promise<StoredRow | undefined> =>
  reader.get<StoredRow>(byLocal, [account, local])
export const rowsAt = (reader: Reader, account: number, locals: readonly number[]): Promise<StoredRow[]> =>
  reader.all<StoredRow>(byLocals, [account, JSON.stringify(locals)])

export const sourceOf = (row: StoredRow): Source => sources[row.source] ?? 'vivim'

/** Decrypts a row's head. Undefined for a deleted conversation. */
export const headOf = (account: number, keys: AccountKeys, row: StoredRow): Head | undefined =>
  row.head ? openHead(account, keys, row.name, row.head) : undefined

/** Loads the full state. Undefined for a deleted conversation. */
export async function loadState(
  reader: Reader,
  account: number,
  keys: AccountKeys,
  row: StoredRow,
): Promise<ConversationState | undefined> {
  const head = headOf(account, keys, row)
  const tree = await reader.get<{ tree: Uint8Array }>(
    'SELECT tree FROM conversation_tree WHERE account = ? AND conversation = ?',
    [account, row.id],
  )
  return head && tree ? stateOf(row.source, head, openTree(account, keys, row.name, tree.tree)) : undefined
}

/** The `contribution` columns that make up a stamp. */
export interface StampRow {
  updated: number
  milliseconds: number
  counter: number
  device: string
  import: Uint8Array
}
export const stampOf = ({ updated, milliseconds, counter, device, import: importId }: StampRow): Stamp => ({
  updated,
  time: [milliseconds, counter],
  device,
  import: importId.toHex(),
})

/** Loads stamps, keyed by contribution number. */
export async function loadStamps(reader: Reader, account: number, local: number): Promise<Map<number, Stamp>> {
  const rows = await reader.all<StampRow & { n: number }>(
    'SELECT n, updated, milliseconds, counter, device, import FROM contribution WHERE account = ? AND conversation = ?',
    [account, local],
  )
  return new Map(rows.map((row) => [row.n, stampOf(row)]))
}

/** Returns a stamp lookup that throws for an unknown contribution. */
export const stampFrom =
  (stamps: ReadonlyMap<number, Stamp>) =>
  (n: number): Stamp => {
    const stamp = stamps.get(n)
    if (!stamp) throw new RangeError(`contribution ${n} has no row`)
    return stamp
  }
