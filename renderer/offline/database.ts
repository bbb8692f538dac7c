/** The offline IndexedDB database. As on the node, ids, times and sizes are plaintext and all text is encrypted. */
import { Dexie, type Table } from 'dexie'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { newSealingKey, type Sealer, sealerOf } from './seal.ts'

/** An encrypted record, keyed `c/<conversation>/<part>`, `g/<name>` if global, or `s/<hash>` for a social copy. */
export interface PieceRow {
  readonly id: string
  readonly conversation: string
  readonly sealed: Uint8Array
}
/** A cached conversation. */
export interface CacheRow {
  readonly id: ConversationId
  /** Last read or change (Unix ms), for LRU eviction. */
  readonly used: number
  /** Starred conversations are evicted last. */
  readonly pinned: 0 | 1
  /** Total size in bytes. */
  readonly size: number
  /** Number of invalidations since caching. 0 means up to date. */
  readonly stale: number
  /** The node's version of the copy. Undefined once it was changed here. */
  readonly version?: string | undefined
}
/** One event of this browser's own chain. */
export interface ChainRow {
  readonly seq: number
  /** 1 once the node has accepted the event. */
  readonly taken: 0 | 1
  readonly sealed: Uint8Array
}
/** A change that the node rejected. */
export interface RefusedRow {
  readonly id?: number
  readonly sealed: Uint8Array
}
/** Describes a copy of a social answer. Its content is the piece with the same id. */
export interface CopyRow {
  readonly id: string
  readonly size: number
  /** The highest rank is evicted first. */
  readonly rank: number
  /** Ids, times and counts that change when the copy is out of date. */
  readonly version?: string
  /** The post that it belongs to. */
  readonly post?: string
  readonly expires?: number | undefined
  /** For a list: when the first of its items expires. */
  readonly itemExpires?: number
}
/** An API call that waits for the node. */
interface ActionRow {
  readonly seq?: number
  readonly id: string
  readonly sealed: Uint8Array
}

export interface Database {
  readonly pieces: Table<PieceRow, string>
  readonly held: Table<CacheRow, ConversationId>
  readonly chain: Table<ChainRow, number>
  readonly refused: Table<RefusedRow, number>
  readonly copies: Table<CopyRow, string>
  readonly actions: Table<ActionRow, number>
  readonly sealer: Sealer
  /** True if the database was just created. */
  readonly fresh: boolean
  /** Runs `work` in a transaction. */
  write(work: () => Promise<unknown>): Promise<void>
  close(): void
}

const databaseName = 'vivim-held'

const REOPEN_AFTER_MS = 1000

/**
 * iOS closes the connection while the app is in the background, and may refuse to open it again right after the app resumes.
 * Dexie then fails every later request. This lets the next request after a pause open the connection again.
 */
function reopenAfterFailures(database: Dexie, onFailure: (error: unknown) => void): void {
  const open = database.open.bind(database)
  const allowReopening = (): void => {
    if (database.hasFailed() && !database.hasBeenClosed()) database.close({ disableAutoOpen: false })
  }
  database.open = () => {
    const opening = open()
    opening.catch((error: unknown) => {
      setTimeout(allowReopening, REOPEN_AFTER_MS)
      onFailure(error)
    })
    return opening
  }
}

/**
 * WebKit keeps a page that the user has left, for the Back button, and suspends its transactions without releasing their locks.
 * The next page could then not read the database. This aborts them, as unloading the page would.
 */
function abortWhenLeft(database: Dexie, signal: AbortSignal): void {
  const running = new Set<IDBTransaction>()
  database.use({
    stack: 'dbcore',
    create: (core) => ({
      ...core,
      transaction(...parameters) {
        const transaction = core.transaction(...parameters) as IDBTransaction
        running.add(transaction)
        for (const end of ['complete', 'abort']) transaction.addEventListener(end, () => running.delete(transaction))
        return transaction
      },
    }),
  })
  const abort = (event: Event): void => {
    if (!('persisted' in event && event.persisted)) return
    for (const transaction of running) {
      try {
        transaction.abort()
      } catch {
        // It is already committing.
      }
    }
  }
  globalThis.addEventListener?.('pagehide', abort, { signal })
}

/** Opens the database, creating it and its encryption key if needed. `onOpenFailure` also hears of later attempts to reopen it. */
export async function openDatabase(
  random: (length: number) => Uint8Array<ArrayBuffer>,
  onOpenFailure: (error: unknown) => void = () => {},
): Promise<Database> {
  // By default Chromium acknowledges writes before flushing. Saved changes must survive a power cut.
  const database = new Dexie(databaseName, { chromeTransactionDurability: 'strict' })
  reopenAfterFailures(database, onOpenFailure)
  const closing = new AbortController()
  abortWhenLeft(database, closing.signal)
  database.version(1).stores({
    pieces: 'id, conversation',
    held: 'id, used',
    chain: 'seq, taken',
    refused: '++id',
    keys: 'id',
  })
  database.version(2).stores({ copies: 'id', actions: '++seq, &id' })
  await database.open()
  const keys: Table<{ id: string; key: CryptoKey }, string> = database.table('keys')
  const made = await newSealingKey()
  // Two tabs may open it at once: the first key stays.
  const { key, fresh } = await database.transaction('rw', keys, async () => {
    const kept = await keys.get('seal')
    if (kept) return { key: kept.key, fresh: false }
    await keys.put({ id: 'seal', key: made })
    return { key: made, fresh: true }
  })
  const tables = ['pieces', 'held', 'chain', 'refused', 'copies', 'actions'] as const
  return {
    pieces: database.table('pieces'),
    held: database.table('held'),
    chain: database.table('chain'),
    refused: database.table('refused'),
    copies: database.table('copies'),
    actions: database.table('actions'),
    sealer: sealerOf(key, random),
    fresh,
    write: (work) => database.transaction('rw', [...tables], async () => void (await work())),
    close() {
      closing.abort()
      database.close()
    },
  }
}

/** Whether a write failed because the browser's storage is full. */
export const isFull = (error: unknown): boolean =>
  error instanceof Error && /QuotaExceeded/.test(`${error.name} ${error.message}`)

/** Deletes the database, including its key. */
export const removeDatabase = (): Promise<void> => Dexie.delete(databaseName)
