/** Reads and writes the index rows of one source in one tier: the log or the cache. */

import { setImmediate } from 'node:timers/promises'
import { openCached } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { type Entry, loadRecord } from '../../base/records/index.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { openCell, sealCell } from '../../log/cells.ts'
import type { Statement } from '../../ports/storage.ts'
import type { SearchSource } from './source.ts'
import { termsOf } from './terms.ts'

/** Only this many characters of a document are searched. */
const MAX_TEXT = 500_000
const ROWS_PER_STEP = 100
/** Ends a step early, so that long posts do not hold up the main thread. */
const TEXT_PER_STEP = 200_000
const ROWS_PER_LOAD = 150
const ROWS_BETWEEN_PAUSES = 20

type RowKey = number | Uint8Array
export interface Indexed {
  part: IndexPart
  row: RowKey
  id: string
  time: number
  terms: string
}
interface SourceRow {
  key: RowKey
  name: Uint8Array
  sort: number
  sealed?: Uint8Array
}
export interface IndexPart {
  readonly source: SearchSource
  /** The table of the values, and its key column. */
  readonly table: 'record' | 'cached'
  readonly key: 'chunk' | 'name'
  /** Decrypts a row of the index. Undefined if it is damaged. */
  documentOf(account: Did, row: { key: RowKey; terms: Uint8Array }): Indexed | undefined
  /** How many values have no index row. */
  missing(account: Did): Promise<number>
  /** Indexes some of `missing` values, the newest up to the sort value `from`. `next` continues; undefined at the end. */
  add(account: Did, missing: number, from?: number): Promise<{ added: Indexed[]; rows: number; next: number | undefined }>
  /** Indexes long posts again whose text has arrived since. */
  complete(account: Did): Promise<Indexed[]>
  /** Newest first. */
  load(account: Did): AsyncGenerator<Indexed[]>
  /** Undefined once the value was deleted or replaced. */
  text(account: Did, document: Indexed): Promise<string | undefined>
}

export function createIndexPart(context: ContextWith<'storage'>, source: SearchSource, table: 'record' | 'cached'): IndexPart {
  const { reader, writer, keysOf, accountOf } = context
  const collection = source.collection.name
  const key = table === 'record' ? 'chunk' : 'name'
  const columns = `s.${key} AS key, s.name, s.sort${table === 'cached' ? ', s.sealed' : ''}`
  const scope = (account: Did) => [accountOf(account).id, collection]
  // A row's terms name their document, and its body is bound to that document.
  const placeOf = (account: Did, column: string): string => `${table}_text/${account}/${collection}/${column}`

  function open<T>(account: Did, column: string, sealed: Uint8Array): T | undefined {
    try {
      return openCell<T>(keysOf(accountOf(account).id), placeOf(account, column), sealed)
    } catch (error) {
      if (isVivimError(error, 'seal-broken')) return undefined
      throw error
    }
  }

  async function entryOf(account: Did, { name, sealed }: SourceRow): Promise<Entry<unknown> | undefined> {
    const { id } = accountOf(account)
    if (sealed) return openCached(keysOf(id), account, { name, sealed }).map((value) => ({ key: '', value }))[0]
    const loading = loadRecord({ reader, account: id, keys: () => keysOf(id) }, source.collection, name)
    return (await loading).entry
  }

  /** Returns the rows that were handled. With `onlyComplete`, partial documents are left as they are. */
  async function write(account: Did, rows: readonly SourceRow[], onlyComplete: boolean) {
    const { id: local } = accountOf(account)
    const seal = (column: string, value: unknown) => new Uint8Array(sealCell(keysOf(local), placeOf(account, column), value))
    const statements: Statement[] = []
    const added: Indexed[] = []
    let length = 0
    let handled = 0
    for (const row of rows) {
      if (length > TEXT_PER_STEP) break
      if (++handled % ROWS_BETWEEN_PAUSES === 0) await setImmediate()
      const entry = await entryOf(account, row)
      const document = entry && (await source.document(account, entry))
      if (onlyComplete && document?.partial) continue
      let cells: (Uint8Array | null)[] = [null, null]
      if (document?.text) {
        const { id, time } = document
        const text = document.text.slice(0, MAX_TEXT).toWellFormed()
        const terms = termsOf(text)
        length += text.length
        cells = [seal('terms', { id, time, terms }), seal(`body/${id}`, text)]
        added.push({ part, row: row.key, id, time, terms })
      }
      // The value may have been replaced since it was read. Its successor is then indexed in a later step.
      statements.push({
        sql: `INSERT INTO ${table}_text (account, ${key}, collection, sort, partial, terms, body)
          SELECT account, ${key}, collection, sort, ?, ?, ? FROM ${table} WHERE account = ? AND ${key} = ? ${row.sealed ? 'AND sealed = ?' : ''}
          ON CONFLICT (account, ${key}) DO UPDATE SET partial = excluded.partial, terms = excluded.terms, body = excluded.body`,
        parameters: [document?.partial ? 1 : 0, ...cells, local, row.key, ...(row.sealed ? [row.sealed] : [])],
      })
    }
    if (statements.length > 0) await writer.execute(statements)
    return { added, rows: handled }
  }

  const part: IndexPart = {
    source,
    table,
    key,
    documentOf(account, { key: row, terms }) {
      const opened = open<Pick<Indexed, 'id' | 'time' | 'terms'>>(account, 'terms', terms)
      return opened && { part, row, ...opened }
    },
    async missing(account) {
      const count = (from: string) => `(SELECT count(*) FROM ${from} WHERE account = ? AND collection = ?)`
      const sql = `SELECT ${count(table)} - ${count(`${table}_text`)} AS missing`
      return (await reader.get<{ missing: number }>(sql, [...scope(account), ...scope(account)]))?.missing ?? 0
    },
    async add(account, missing, from = Number.MAX_SAFE_INTEGER) {
      // New values are usually the newest, so the exact limit ends the scan early.
      const rows = await reader.all<SourceRow>(
        `SELECT ${columns} FROM ${table} s WHERE s.account = ? AND s.collection = ? AND s.sort <= ?
         AND NOT EXISTS (SELECT 1 FROM ${table}_text t WHERE t.account = s.account AND t.${key} = s.${key})
         ORDER BY s.sort DESC LIMIT ?`,
        [...scope(account), from, Math.min(missing, ROWS_PER_STEP)],
      )
      const written = await write(account, rows, false)
      return { ...written, next: rows[written.rows - 1]?.sort }
    },
    async complete(account) {
      if (table === 'cached') return []
      const rows = await reader.all<SourceRow>(
        `SELECT ${columns} FROM record_text t JOIN record s ON s.account = t.account AND s.chunk = t.chunk
         WHERE t.account = ? AND t.collection = ? AND t.partial = 1 ORDER BY t.sort DESC LIMIT ${ROWS_PER_STEP}`,
        scope(account),
      )
      return (await write(account, rows, true)).added
    },
    async *load(account) {
      for (let after: RowKey[] | undefined; ; ) {
        const rows = await reader.all<{ key: RowKey; sort: number; terms: Uint8Array }>(
          `SELECT ${key} AS key, sort, terms FROM ${table}_text WHERE account = ? AND collection = ? AND terms IS NOT NULL
           ${after ? `AND (sort, ${key}) < (?, ?)` : ''} ORDER BY sort DESC, ${key} DESC LIMIT ${ROWS_PER_LOAD}`,
          [...scope(account), ...(after ?? [])],
        )
        yield rows.flatMap((row) => part.documentOf(account, row) ?? [])
        const last = rows[ROWS_PER_LOAD - 1]
        if (!last) return
        after = [last.sort, last.key]
      }
    },
    async text(account, { row, id }) {
      const sql = `SELECT body FROM ${table}_text WHERE account = ? AND ${key} = ?`
      const found = await reader.get<{ body: Uint8Array | null }>(sql, [accountOf(account).id, row])
      return found?.body ? open<string>(account, `body/${id}`, found.body) : undefined
    },
  }
  return part
}
