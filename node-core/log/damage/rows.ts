/**
 * The list of damaged data. Reading damage that is not listed yet throws. A check lists it, and from then on it reads as absent.
 * Invariant: while a listed part may have restricted access, only the owner reads the account.
 */
import { attempt } from '../../contract/attempt.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { BlobId } from '../../contract/ids.ts'
import type { AccountKeys } from '../../ports/sealer.ts'
import type { Query, Reader, Transaction } from '../../ports/storage.ts'
import { openCell, sealCell } from '../cells.ts'

/**
 * `index`: the projections need a rebuild. `table`: operational rows were lost. `log`: the chains do not verify. `pages`: the
 * database was rewritten without its damaged pages, and the next check works out what that cost.
 */
type DamageKind = 'chunk' | 'event' | 'file' | 'index' | 'table' | 'log' | 'pages'

/** What the projections knew about a damaged part. A rebuild forgets it. */
export interface Held {
  conversation?: string
  title?: string
  /** The ids of its messages. */
  messages?: string[]
  /** The imports that read the conversation. */
  imports?: Uint8Array[]
  /** The conversation's newest chunk at that time. */
  newest?: number
  file?: BlobId
}

export const settlements = { accepted: 1, replaced: 2 } as const

export interface DamageRow {
  kind: DamageKind
  place: number
  name: string
  content: string
  pauses: number
  applied: number
  settled: number
  conversation: Uint8Array | null
  held: Uint8Array | null
}
type DamageKey = Pick<DamageRow, 'kind'> & Partial<Pick<DamageRow, 'place' | 'name'>>
/** What a projection can say about a chunk that no longer opens. */
export type LostPart = Partial<Pick<DamageRow, 'content' | 'pauses' | 'conversation' | 'held'>>

export const isDamage = (error: unknown): error is VivimError => isVivimError(error, 'seal-broken', 'storage-corrupt')

export const sealHeld = (account: number, keys: AccountKeys, held: Held): Uint8Array => sealCell(keys, `damage/${account}`, held)
export const heldBy = (account: number, keys: AccountKeys, { held }: Pick<DamageRow, 'held'>): Held =>
  (held && attempt(() => openCell<Held>(keys, `damage/${account}`, held))) ?? {}

const columns = 'kind, place, name, content, pauses, applied, settled, conversation, held'

export const allDamage = (reader: Reader, account: number): Promise<DamageRow[]> =>
  reader.all(`SELECT ${columns} FROM damage WHERE account = ? ORDER BY pauses DESC, kind, place, name`, [account])

/** The damage that waits for a repair or an answer. */
export const openDamage = async (reader: Reader, account: number): Promise<DamageRow[]> =>
  (await allDamage(reader, account)).filter(({ settled }) => !settled)

export const damagedFiles = async (reader: Reader, account: number, keys: AccountKeys): Promise<Set<BlobId>> =>
  new Set((await allDamage(reader, account)).flatMap((row) => heldBy(account, keys, row).file ?? []))

/** Damage pauses the account unless it says otherwise. Listing it again can only add the pause. */
export function listQuery(account: number, row: DamageKey & Partial<DamageRow>, bytes: Uint8Array | null = null): Query {
  const { kind, place = 0, name = '', content = '', pauses = 1, applied = 0, conversation = null, held = null } = row
  return {
    sql: `INSERT INTO damage (account, ${columns}, bytes) VALUES (?, ?, ?, ?, ?, ?, ?, 0, ?, ?, ?)
      ON CONFLICT (account, kind, place, name) DO UPDATE SET pauses = 1 WHERE excluded.pauses > damage.pauses`,
    parameters: [account, kind, place, name, content, pauses, applied, conversation, held, bytes],
  }
}

export const unlistQuery = (account: number, { kind, place = 0, name = '' }: DamageKey): Query => ({
  sql: 'DELETE FROM damage WHERE account = ? AND kind = ? AND place = ? AND name = ?',
  parameters: [account, kind, place, name],
})

/** Whether the query changed a row. */
export const runQuery = async (tx: Transaction, { sql, parameters }: Query): Promise<boolean> =>
  (await tx.run(sql, parameters)).changes > 0

/** SQL condition: the chunk with this key is listed. Its parameter is the account. */
export const isListedChunk = (key: string): string =>
  `EXISTS (SELECT 1 FROM damage g WHERE g.account = ? AND g.kind = 'chunk' AND g.place = ${key})`

export const selectPausing = 'SELECT 1 AS paused FROM damage WHERE account = ? AND pauses = 1 AND settled = 0'

export const isPaused = async (reader: Reader, account: number): Promise<boolean> =>
  (await reader.get(selectPausing, [account])) !== undefined

/** Error: `repair-needed`. */
export async function assertNotPaused(reader: Reader, account: number): Promise<void> {
  if (await isPaused(reader, account)) throw new VivimError('repair-needed')
}

/** When all of the account's data was last checked. */
export const lastCheck = async (reader: Reader, account: number): Promise<number | undefined> =>
  (await reader.get<{ finished: number }>('SELECT finished FROM data_check WHERE account = ?', [account]))?.finished
