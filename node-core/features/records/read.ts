/** Reads one account's records. */
import { VivimError } from '../../contract/errors.ts'
import type { PartOf } from '../../contract/events.ts'
import { decodeChunk, openChunk } from '../../log/chunk.ts'
import type { AccountKeys } from '../../ports/sealer.ts'
import type { Reader, Value } from '../../ports/storage.ts'
import { type Collection, groupName, recordName } from './collection.ts'

export interface Entry<T> {
  key: string
  value: T
}
export interface ListOptions {
  group?: string | undefined
  /** The `next` of the previous page. */
  cursor?: string | undefined
  /** Defaults to 50. */
  limit?: number | undefined
  /** Lowest sort value first. */
  ascending?: boolean
}
export interface RecordReader {
  get<T>(collection: Collection<T>, key: string): Promise<T | undefined>
  /** Error: `bad-request` for a malformed cursor. */
  list<T>(collection: Collection<T>, options?: ListOptions): Promise<{ items: Entry<T>[]; next: string | null }>
  /** Every entry. Only for collections or groups of bounded size. */
  all<T>(collection: Collection<T>, group?: string): Promise<Entry<T>[]>
  count<T>(collection: Collection<T>, group?: string): Promise<number>
}
export interface RecordSource {
  reader: Reader
  account: number
  keys(): AccountKeys
}

interface VersionRow {
  digest: Uint8Array
  sealed: Uint8Array
}
const selectVersions = `SELECT k.digest, k.sealed FROM record r JOIN chunk k ON k.id = r.chunk
  WHERE r.account = ? AND r.name = ? AND k.sealed IS NOT NULL ORDER BY r.version`
const isLastWriter =
  'NOT EXISTS (SELECT 1 FROM record o WHERE o.account = r.account AND o.name = r.name AND o.version > r.version)'

/** The merged value of a record, and the digests of the versions that it was merged from. */
export async function loadRecord<T>(
  { reader, account, keys }: RecordSource,
  collection: Collection<T>,
  name: Uint8Array,
): Promise<{ entry: Entry<T> | undefined; digests: Uint8Array[] }> {
  const rows = await reader.all<VersionRow>(selectVersions, [account, name])
  let entry: Entry<T> | undefined
  for (const { digest, sealed } of rows) {
    // The part was validated before it was stored.
    const { key, value } = decodeChunk(openChunk(account, digest, sealed, keys().sealer)) as PartOf<'social.recorded'>
    const parsed = collection.schema.safeParse(value)
    if (parsed.success)
      entry = { key, value: entry && collection.merge ? collection.merge(entry.value, parsed.data) : parsed.data }
  }
  return { entry, digests: rows.map(({ digest }) => digest) }
}

export function recordReader(source: RecordSource): RecordReader {
  const { reader, account, keys } = source
  const scope = (collection: string, group: string | undefined): [sql: string, parameters: Value[]] =>
    group === undefined
      ? ['r.account = ? AND r.collection = ?', [account, collection]]
      : ['r.account = ? AND r.grouped = ?', [account, groupName(keys(), collection, group)]]

  async function list<T>(collection: Collection<T>, { group, cursor, limit = 50, ascending = false }: ListOptions = {}) {
    const [where, parameters] = scope(collection.name, group)
    const [beyond, order] = ascending ? ['>', 'ASC'] : ['<', 'DESC']
    const rows = await reader.all<{ name: Uint8Array; sort: number }>(
      `SELECT r.name, r.sort FROM record r WHERE ${where} ${cursor ? `AND (r.sort, r.name) ${beyond} (?, ?)` : ''}
       AND ${isLastWriter} ORDER BY r.sort ${order}, r.name ${order} LIMIT ?`,
      [...parameters, ...(cursor ? parseCursor(cursor) : []), limit + 1],
    )
    const items: Entry<T>[] = []
    for (const { name } of rows.slice(0, limit)) {
      const { entry } = await loadRecord(source, collection, name)
      if (entry) items.push(entry)
    }
    const last = rows.length > limit ? rows[limit - 1] : undefined
    return { items, next: last ? `${last.sort}_${Buffer.from(last.name).toString('hex')}` : null }
  }

  return {
    list,
    get: async (collection, key) => (await loadRecord(source, collection, recordName(keys(), collection.name, key))).entry?.value,
    all: async (collection, group) => (await list(collection, { group, limit: 2 ** 30 })).items,
    async count(collection, group) {
      const [where, parameters] = scope(collection.name, group)
      const sql = `SELECT count(*) AS count FROM record r WHERE ${where} AND ${isLastWriter}`
      return (await reader.get<{ count: number }>(sql, parameters))?.count ?? 0
    },
  }
}

function parseCursor(cursor: string): Value[] {
  const [, sort, name] = /^(-?\d{1,16})_([0-9a-f]{32})$/.exec(cursor) ?? []
  if (!sort || !name) throw new VivimError('bad-request', 'The cursor is not valid.')
  return [Number(sort), Buffer.from(name, 'hex')]
}
