/** The rows that say which values of a collection are indexed, in one tier: the log or the cache. */

import { openCached } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { type Collection, type Entry, groupName, loadRecord } from '../../base/records/index.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { openCell, sealCell } from '../../log/cells.ts'
import type { Query } from '../../ports/storage.ts'

const ROWS_PER_STEP = 100
const ROWS_PER_LOAD = 150

export type RowKey = number | Uint8Array
export interface ValueRow {
  key: RowKey
  name: Uint8Array
  sort: number
  sealed?: Uint8Array
}
interface Cells<Head> {
  /** The part that searches keep in memory. */
  head: Head
  body?: string
  /** The number in the index of posts. */
  number?: number
  partial?: boolean | undefined
}
export interface Rows<Head> {
  /** The table of the values, and its key column. */
  readonly table: 'record' | 'cached'
  readonly key: 'chunk' | 'name'
  /** How many values have no row. */
  missing(account: Did): Promise<number>
  /** Some of `missing` values, the newest up to the sort value `from`. */
  unindexed(account: Did, missing: number, from?: number): Promise<ValueRow[]>
  /** The newest values whose text had not all arrived. */
  partial(account: Did): Promise<ValueRow[]>
  /** The records of one group, such as the messages of a chat. */
  inGroup(account: Did, group: string): Promise<Set<RowKey>>
  valueAt(account: Did, key: RowKey): Promise<ValueRow | undefined>
  entryOf(account: Did, value: ValueRow): Promise<Entry<unknown> | undefined>
  /** Without `cells`, the row marks a value that has nothing to find. */
  insertion(account: Did, value: ValueRow, cells?: Cells<Head>): Query
  /** Has the value indexed again. */
  delete(account: Did, key: RowKey): Promise<void>
  /** Undefined if it is damaged. */
  openHead(account: Did, sealed: Uint8Array): Head | undefined
  /** Newest first. */
  load(account: Did): AsyncGenerator<(Head & { row: RowKey })[]>
  /** Undefined once the value was deleted or replaced. */
  body(account: Did, document: { row: RowKey; id: string }): Promise<string | undefined>
}

export function createRows<Head extends { id: string }>(
  { reader, writer, keysOf, accountOf }: ContextWith<'storage'>,
  collection: Collection<unknown>,
  table: 'record' | 'cached',
): Rows<Head> {
  const key = table === 'record' ? 'chunk' : 'name'
  const columns = `s.${key} AS key, s.name, s.sort${table === 'cached' ? ', s.sealed' : ''}`
  const scope = (account: Did) => [accountOf(account).id, collection.name]
  // A row's head names its document, and its body is bound to that document.
  const placeOf = (account: Did, column: string): string => `${table}_text/${account}/${collection.name}/${column}`

  function open<T>(account: Did, column: string, sealed: Uint8Array): T | undefined {
    try {
      return openCell<T>(keysOf(accountOf(account).id), placeOf(account, column), sealed)
    } catch (error) {
      if (isVivimError(error, 'seal-broken')) return undefined
      throw error
    }
  }
  const openHead = (account: Did, sealed: Uint8Array): Head | undefined => open(account, 'terms', sealed)

  return {
    table,
    key,
    openHead,
    async missing(account) {
      const count = (from: string) => `(SELECT count(*) FROM ${from} WHERE account = ? AND collection = ?)`
      const sql = `SELECT ${count(table)} - ${count(`${table}_text`)} AS missing`
      return (await reader.get<{ missing: number }>(sql, [...scope(account), ...scope(account)]))?.missing ?? 0
    },
    // New values are usually the newest, so the exact limit ends the scan early.
    unindexed: (account, missing, from = Number.MAX_SAFE_INTEGER) =>
      reader.all(
        `SELECT ${columns} FROM ${table} s WHERE s.account = ? AND s.collection = ? AND s.sort <= ?
         AND NOT EXISTS (SELECT 1 FROM ${table}_text t WHERE t.account = s.account AND t.${key} = s.${key})
         ORDER BY s.sort DESC LIMIT ?`,
        [...scope(account), from, Math.min(missing, ROWS_PER_STEP)],
      ),
    async partial(account) {
      if (table === 'cached') return []
      return await reader.all(
        `SELECT ${columns} FROM record_text t JOIN record s ON s.account = t.account AND s.chunk = t.chunk
         WHERE t.account = ? AND t.collection = ? AND t.partial = 1 ORDER BY t.sort DESC LIMIT ${ROWS_PER_STEP}`,
        scope(account),
      )
    },
    async inGroup(account, group) {
      const { id } = accountOf(account)
      const sql = 'SELECT chunk FROM record WHERE account = ? AND grouped = ?'
      const rows = await reader.all<{ chunk: number }>(sql, [id, groupName(keysOf(id), collection.name, group)])
      return new Set(rows.map(({ chunk }) => chunk))
    },
    valueAt: (account, row) =>
      reader.get(`SELECT ${columns} FROM ${table} s WHERE s.account = ? AND s.${key} = ?`, [accountOf(account).id, row]),
    async entryOf(account, { name, sealed }) {
      const { id } = accountOf(account)
      if (sealed) return openCached(keysOf(id), account, { name, sealed }).map((value) => ({ key: '', value }))[0]
      return (await loadRecord({ reader, account: id, keys: () => keysOf(id) }, collection, name)).entry
    },
    insertion(account, value, cells) {
      const { id } = accountOf(account)
      const seal = (column: string, plain: unknown): Uint8Array | null =>
        plain ? new Uint8Array(sealCell(keysOf(id), placeOf(account, column), plain)) : null
      const sealed = [seal('terms', cells?.head), seal(`body/${cells?.head.id}`, cells?.body)]
      // The value may have been replaced since it was read. Its successor is then indexed in a later step.
      return {
        sql: `INSERT INTO ${table}_text (account, ${key}, collection, sort, partial, number, terms, body)
          SELECT account, ${key}, collection, sort, ?, ?, ?, ? FROM ${table} WHERE account = ? AND ${key} = ? ${value.sealed ? 'AND sealed = ?' : ''}
          ON CONFLICT (account, ${key}) DO UPDATE
          SET partial = excluded.partial, number = excluded.number, terms = excluded.terms, body = excluded.body`,
        parameters: [
          cells?.partial ? 1 : 0,
          cells?.number ?? null,
          ...sealed,
          id,
          value.key,
          ...(value.sealed ? [value.sealed] : []),
        ],
      }
    },
    async delete(account, row) {
      const sql = `DELETE FROM ${table}_text WHERE account = ? AND ${key} = ?`
      await writer.execute([{ sql, parameters: [accountOf(account).id, row] }])
    },
    async *load(account) {
      for (let after: RowKey[] | undefined; ;) {
        const rows = await reader.all<{ key: RowKey; sort: number; terms: Uint8Array }>(
          `SELECT ${key} AS key, sort, terms FROM ${table}_text WHERE account = ? AND collection = ? AND terms IS NOT NULL
           ${after ? `AND (sort, ${key}) < (?, ?)` : ''} ORDER BY sort DESC, ${key} DESC LIMIT ${ROWS_PER_LOAD}`,
          [...scope(account), ...(after ?? [])],
        )
        yield rows.flatMap((row) => {
          const head = openHead(account, row.terms)
          return head ? [{ ...head, row: row.key }] : []
        })
        const last = rows[ROWS_PER_LOAD - 1]
        if (!last) return
        after = [last.sort, last.key]
      }
    },
    async body(account, { row, id }) {
      const sql = `SELECT body FROM ${table}_text WHERE account = ? AND ${key} = ?`
      const found = await reader.get<{ body: Uint8Array | null }>(sql, [accountOf(account).id, row])
      return found?.body ? open<string>(account, `body/${id}`, found.body) : undefined
    },
  }
}
