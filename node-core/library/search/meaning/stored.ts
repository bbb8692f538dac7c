/** Encrypts conversations' vectors, and keeps those of recently searched accounts in memory. */
import { setImmediate } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import { isVivimError } from '../../../contract/errors.ts'
import { openCell, sealCell } from '../../../log/cells.ts'
import type { AccountKeys, KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import { createLocks } from '../../../util/lock.ts'
import { type Vector, vectorOf } from './closeness.ts'

export interface VectorCell {
  /** Of the text, to tell whether a changed conversation needs a new vector. */
  digest: string
  /** Empty if there was no text. */
  vector: Uint8Array
  /** The search document of the message that the text begins with. Null if there is only a title. */
  message: { ordinal: number; role: number } | null
}
export interface StoredVector extends Pick<VectorCell, 'message'> {
  conversation: number
  vector: Vector
}
export interface StoredVectors {
  /** `revision` differs after any change of the store or of a vector. */
  of(account: number, revision: string): Promise<StoredVector[]>
  release(): void
}

const placeOf = (account: number, conversation: number): string => `conversation_vector/${account}/${conversation}`

export const sealVector = (keys: AccountKeys, account: number, conversation: number, cell: VectorCell): Uint8Array =>
  new Uint8Array(sealCell(keys, placeOf(account, conversation), cell))

/** Undefined for a damaged row. */
export function openVector<Cell>(keys: AccountKeys, place: string, sealed: Uint8Array): Cell | undefined {
  try {
    return openCell<Cell>(keys, place, sealed)
  } catch (error) {
    if (isVivimError(error, 'seal-broken')) return undefined
    throw error
  }
}
export const cellOf = (keys: AccountKeys, account: number, conversation: number, sealed: Uint8Array): VectorCell | undefined =>
  openVector(keys, placeOf(account, conversation), sealed)

interface Loaded {
  revision: string
  rows: Map<number, { version: number; stored: StoredVector | undefined }>
  all: StoredVector[]
}

const ACCOUNTS_IN_MEMORY = 8
const BATCH = 500

export function createStoredVectors(reader: Reader, keysOf: KeysOf): StoredVectors {
  const loaded = new LRUCache<number, Loaded>({ max: ACCOUNTS_IN_MEMORY })
  const inTurn = createLocks()

  /** Decrypts only the rows that have changed. */
  async function load(account: number, revision: string, before: Loaded | undefined): Promise<Loaded> {
    const rows: Loaded['rows'] = new Map()
    const changed: number[] = []
    const versions = 'SELECT conversation, version FROM conversation_vector WHERE account = ?'
    for (const { conversation, version } of await reader.all<{ conversation: number; version: number }>(versions, [account])) {
      const known = before?.rows.get(conversation)
      if (known?.version === version) rows.set(conversation, known)
      else changed.push(conversation)
    }
    for (let at = 0; at < changed.length; at += BATCH) {
      await setImmediate()
      for (const { conversation, version, sealed } of await reader.all<{
        conversation: number
        version: number
        sealed: Uint8Array
      }>(
        'SELECT conversation, version, sealed FROM conversation_vector WHERE account = ? AND conversation IN (SELECT value FROM json_each(?))',
        [account, JSON.stringify(changed.slice(at, at + BATCH))],
      )) {
        const cell = cellOf(keysOf(account), account, conversation, sealed)
        const stored = cell?.vector.length ? { conversation, message: cell.message, vector: vectorOf(cell.vector) } : undefined
        rows.set(conversation, { version, stored })
      }
    }
    return { revision, rows, all: [...rows.values()].flatMap(({ stored }) => stored ?? []) }
  }

  return {
    of: (account, revision) =>
      inTurn(account, async () => {
        const before = loaded.get(account)
        const now = before?.revision === revision ? before : await load(account, revision, before)
        loaded.set(account, now)
        return now.all
      }),
    release: () => loaded.clear(),
  }
}
