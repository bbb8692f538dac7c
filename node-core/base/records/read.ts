/** Reads one account's records. */

import { VivimError } from '../../contract/errors.ts'
import { tagOf } from '../../crypto/seal.ts'
import type { Reader, Value } from '../../ports/storage.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { selectEach } from '../../util/select-each.ts'
import { type Collection, DELETIONS, groupName, recordName } from './collection.ts'
import { isOverruled } from './history.ts'
import {
  type Entry,
  type Merged,
  mergedEntry,
  mergeVersions,
  openVersions,
  type VersionRow,
  type VersionSource,
} from './versions.ts'

export interface ListOptions {
  group?: string | undefined
  /** The `next` of the previous page. */
  cursor?: string | undefined
  /** Defaults to 50. */
  limit?: number | undefined
  /** Lowest sort value first. */
  ascending?: boolean
}
interface ScanOptions extends ListOptions {
  /** Lists only this record. */
  key?: string
}
/** An item of a list that has not been decrypted yet. */
export interface Listed<T> {
  sort: number
  /** Continues the list after this item. */
  cursor: string
  /** Differs for every stored value, so what `open` returns can be kept under it. */
  version: string
  /** Undefined if the item cannot be read. */
  open(): T | undefined
}
export interface ListedPage<T> {
  rows: Listed<T>[]
  more: boolean
}
export interface RecordReader {
  get<T>(collection: Collection<T>, key: string): Promise<T | undefined>
  /** One query, and one more for each key with concurrent versions. Like `list`, it sees committed records only. */
  getMany<T>(collection: Collection<T>, keys: readonly string[]): Promise<(T | undefined)[]>
  /** Error: `bad-request` for a malformed cursor. */
  list<T>(collection: Collection<T>, options?: ListOptions): Promise<{ items: Entry<T>[]; next: string | null }>
  /** Like `list`, for a caller that may not need every item. */
  scan<T>(collection: Collection<T>, options?: ScanOptions): Promise<ListedPage<Entry<T>>>
  /** Every entry. Only for collections or groups of bounded size. */
  all<T>(collection: Collection<T>, group?: string): Promise<Entry<T>[]>
  count<T>(collection: Collection<T>, group?: string): Promise<number>
  countMany<T>(collection: Collection<T>, groups: readonly string[]): Promise<number[]>
}
export interface RecordSource extends VersionSource {
  reader: Reader
}

/** Decrypting this many takes a few milliseconds. */
const ROWS_PER_STEP = 50

const selectVersions = `SELECT k.digest, k.sealed FROM record r JOIN chunk k ON k.account = r.account AND k.id = r.chunk
  WHERE r.account = ? AND r.name = ? ORDER BY r.version`
const isLastWriter = `NOT EXISTS (SELECT 1 FROM record o WHERE o.account = r.account AND o.name = r.name
  AND o.version > r.version AND o.collection <> '${DELETIONS}')`
/** Always true. Without a range to use, SQLite counts by scanning all of the account's records until the store has statistics. */
const inSortRange = `r.sort >= ${Number.MIN_SAFE_INTEGER}`

const ofName = 'WHERE r.account = ? AND r.name = v.name'
const onlyVersion = `(SELECT count(*) FROM record r ${ofName}) AS versions,
  (SELECT k.digest FROM record r JOIN chunk k ON k.account = r.account AND k.id = r.chunk ${ofName} LIMIT 1) AS digest,
  (SELECT k.sealed FROM record r JOIN chunk k ON k.account = r.account AND k.id = r.chunk ${ofName} LIMIT 1) AS sealed`
const groupCount = `(SELECT count(*) FROM record r WHERE r.account = ? AND r.grouped = v.name
  AND ${inSortRange} AND ${isLastWriter}) AS count`

export const loadRecord = async <T>(source: RecordSource, collection: Collection<T>, name: Uint8Array): Promise<Merged<T>> =>
  mergeVersions(source, collection, await source.reader.all<VersionRow>(selectVersions, [source.account, name]))

/** A version that lost to a deletion. `isGone`: nobody has written the record again. */
export interface Overruled extends Entry<unknown> {
  collection: string
  digest: Uint8Array
  isGone: boolean
}
const selectContested = `SELECT DISTINCT r.name FROM record r WHERE r.account = ? AND r.collection = '${DELETIONS}'
  AND EXISTS (SELECT 1 FROM record o WHERE o.account = r.account AND o.name = r.name AND o.collection <> '${DELETIONS}')`

export async function overruledVersions(source: RecordSource): Promise<Overruled[]> {
  const { reader, account } = source
  const found: Overruled[] = []
  for (const { name } of await reader.all<{ name: Uint8Array }>(selectContested, [account])) {
    const versions = openVersions(source, await reader.all<VersionRow>(selectVersions, [account, name]))
    const written = versions.filter(({ isDeletion }) => !isDeletion)
    const lost = written.filter((version) => isOverruled(versions, versions.indexOf(version)))
    for (const { digest, part } of lost)
      found.push({
        collection: part.collection,
        key: part.key,
        value: part.value,
        digest,
        isGone: lost.length === written.length,
      })
  }
  return found
}

/** With `GROUP BY name`, SQLite may choose the index by name, and read the records of every collection. */
const selectConcurrent = `SELECT r.name FROM record r WHERE r.account = ? AND r.collection = ? AND EXISTS (SELECT 1 FROM record o
  WHERE o.account = r.account AND o.name = r.name AND o.collection = r.collection AND o.version > r.version)`

export async function concurrentKeys<T>(source: RecordSource, collection: Collection<T>): Promise<string[]> {
  const keys = new Set<string>()
  for (const { name } of await source.reader.all<{ name: Uint8Array }>(selectConcurrent, [source.account, collection.name])) {
    const { entry } = await loadRecord(source, collection, name)
    if (entry) keys.add(entry.key)
  }
  return [...keys]
}

/** Decrypts a whole page. */
export const openPage = <T>({ rows, more }: ListedPage<T>): { items: T[]; next: string | null } => ({
  items: rows.map(({ open }) => open()).filter((item) => item !== undefined),
  next: more ? (rows.at(-1)?.cursor ?? null) : null,
})

export function recordReader(source: RecordSource): RecordReader {
  const { reader, account, keys } = source
  const scope = (collection: string, group: string | undefined): [sql: string, parameters: Value[]] =>
    group === undefined
      ? ['r.account = ? AND r.collection = ?', [account, collection]]
      : ['r.account = ? AND r.grouped = ?', [account, groupName(keys(), collection, group)]]
  const named = (collection: string, key: string): [sql: string, parameters: Value[]] => [
    `r.account = ? AND r.name = ? AND r.collection <> '${DELETIONS}'`,
    [account, recordName(keys(), collection, key)],
  ]

  async function scan<T>(
    collection: Collection<T>,
    { group, key, cursor, limit = 50, ascending = false }: ScanOptions = {},
  ): Promise<ListedPage<Entry<T>>> {
    const [where, parameters] = key === undefined ? scope(collection.name, group) : named(collection.name, key)
    const [beyond, order] = ascending ? ['>', 'ASC'] : ['<', 'DESC']
    const versions = await reader.all<VersionRow & { name: Uint8Array; sort: number }>(
      `SELECT p.name, p.sort, k.digest, k.sealed FROM (
         SELECT r.name, r.sort FROM record r WHERE ${where} ${cursor ? `AND (r.sort, r.name) ${beyond} (?, ?)` : ''}
         AND ${isLastWriter} ORDER BY r.sort ${order}, r.name ${order} LIMIT ?
       ) p CROSS JOIN record v CROSS JOIN chunk k WHERE v.account = ? AND v.name = p.name AND k.account = v.account AND k.id = v.chunk
       ORDER BY p.sort ${order}, p.name ${order}, v.version`,
      [...parameters, ...(cursor ? parseCursor(cursor) : []), limit + 1, account],
    )
    const records = Map.groupBy(versions, ({ sort, name }) => `${sort}_${name.toHex()}`)
    const rows = [...records].slice(0, limit).map(([position, own]) => ({
      sort: own[0]?.sort ?? 0,
      cursor: position,
      version: own.map(({ sealed }) => (sealed ? tagOf(sealed) : '')).join(),
      open: () => mergedEntry(source, collection, own),
    }))
    return { rows, more: records.size > limit }
  }
  const get: RecordReader['get'] = async (collection, key) => {
    const rows = await reader.all<VersionRow>(selectVersions, [account, recordName(keys(), collection.name, key)])
    return mergedEntry(source, collection, rows)?.value
  }
  const list: RecordReader['list'] = async (collection, options) => openPage(await scan(collection, options))

  return {
    scan,
    list,
    async getMany(collection, wanted) {
      const names = wanted.map((key) => recordName(keys(), collection.name, key))
      const rows = await selectEach<VersionRow & { versions: number }>(reader, account, names, onlyVersion)
      return await Promise.all(
        rows.map(async (row, n) =>
          row.versions > 1 ? await get(collection, wanted[n] ?? '') : mergedEntry(source, collection, [row])?.value,
        ),
      )
    },
    async countMany(collection, groups) {
      const names = groups.map((group) => groupName(keys(), collection.name, group))
      return (await selectEach<{ count: number }>(reader, account, names, groupCount)).map(({ count }) => count)
    },
    get,
    async all(collection, group) {
      const { rows } = await scan(collection, { group, limit: 2 ** 30 })
      return await mapInSteps(rows, ROWS_PER_STEP, (some) => openPage({ rows: some, more: false }).items)
    },
    async count(collection, group) {
      const [where, parameters] = scope(collection.name, group)
      const sql = `SELECT count(*) AS count FROM record r WHERE ${where} AND ${inSortRange} AND ${isLastWriter}`
      return (await reader.get<{ count: number }>(sql, parameters))?.count ?? 0
    },
  }
}

function parseCursor(cursor: string): Value[] {
  const [, sort, name] = /^(-?\d{1,16})_([0-9a-f]{32})$/.exec(cursor) ?? []
  if (!sort || !name) throw new VivimError('bad-request', 'The cursor is not valid.')
  return [Number(sort), Buffer.from(name, 'hex')]
}
