/** One collection of cached values. The oldest are evicted when it exceeds its limits, which are per account. */

import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import { MAX_SUBJECTS } from '../../contract/subjects.ts'
import { tagOf } from '../../crypto/seal.ts'
import type { AccountKeys, KeysOf } from '../../ports/sealer.ts'
import type { Reader, Statement, Value } from '../../ports/storage.ts'
import { createLocks } from '../../util/lock.ts'
import { selectEach } from '../../util/select-each.ts'
import { decodeStored, encodeStored } from '../../util/stored-value.ts'
import { erasingTime } from '../clock-check.ts'
import type { ContextWith } from '../feature.ts'
import { type ListedPage, openPage } from '../records/index.ts'
import type { SourceRule } from '../source-rule.ts'
import { needsValue, type SubjectRule, subjectsOf } from '../subjects.ts'
import type { Cache, ChangeListener, ListOptions } from './types.ts'

interface Limits {
  items: number
  bytes: number
  /** Milliseconds. */
  age?: number
}
export interface CacheOptions<T> {
  /** Stored permanently. Values are not validated on read, so an incompatible type needs a new name. */
  name: string
  /** What a value is about. A change reloads the screens that show this subject. */
  subject: SubjectRule<T>
  /** Which conversation a value's text comes from. If the rule has `withoutText`, the sweep applies it. */
  source: SourceRule<NoInfer<T>>
  /** Orders lists and eviction. Stored unencrypted. */
  time(value: T): number
  groups?(value: T): readonly string[]
  limits(account: Did): Limits | Promise<Limits>
}
interface Row {
  name: Uint8Array
  sort: number
  sealed: Uint8Array
}

/** Trimming scans an index, so it runs only after this fraction of a limit was written. */
const SLACK = 0.05
const EVICTIONS_PER_COMMIT = 2000
const VALUES_PER_REWRITE = 200

const sealedValue = '(SELECT c.sealed FROM cached c WHERE c.account = ? AND c.name = v.name) AS sealed'
const groupCount = '(SELECT count(*) FROM cached_group g WHERE g.account = ? AND g.grouped = v.name) AS count'

export function createCache<T>(
  { accountOf, caches, changes, keysOf, reader, writer, clock }: ContextWith<'clock' | 'storage'>,
  options: CacheOptions<T>,
): Cache<T> {
  const collection = options.name
  const untilTrim = new Map<Did, Limits>()
  const idOf = (account: Did): number => accountOf(account).id
  const nameOf = (id: number, key: string): Uint8Array => cachedName(keysOf(id), collection, key)
  const groupOf = (id: number, group: string): Uint8Array => keysOf(id).keyed('cached-group', `${collection}\0${group}`)
  const scope = (id: number, group: string | undefined): [sql: string, parameters: Value[]] =>
    group === undefined
      ? ['cached WHERE account = ? AND collection = ?', [id, collection]]
      : ['cached_group WHERE account = ? AND grouped = ?', [id, groupOf(id, group)]]
  const removal = (id: number, name: Uint8Array): Statement => ({
    sql: 'DELETE FROM cached WHERE account = ? AND name = ?',
    parameters: [id, name],
  })

  const open = (account: Did, row: Omit<Row, 'sort'>): T[] => openCached(keysOf(idOf(account)), account, row)

  const get = async (account: Did, key: string): Promise<T | undefined> =>
    await readCached<T>({ reader, keysOf }, accountOf(account), collection, key)

  const listeners: ChangeListener<T>[] = []
  /** `about` are the values that the change's subjects come from. An undefined one is unknown. */
  async function write(account: Did, statements: readonly Statement[], key?: string, value?: T, about = [value]): Promise<void> {
    const id = idOf(account)
    const results = await writer.execute(statements)
    if (results.every(({ count }) => count === 0)) return
    for (const listener of listeners) listener(id, key, value)
    changes.announce(
      account,
      about.flatMap((one) => subjectsOf(options.subject, key, one)),
    )
  }

  /** Returns one row more than `limit` if there is another page. */
  async function rowsOf(account: Did, { group, cursor, limit }: ListOptions): Promise<Row[]> {
    const [from, parameters] = scope(idOf(account), group)
    return await reader.all<Row>(
      `SELECT c.name, c.sort, c.sealed FROM (
         SELECT name FROM ${from} ${cursor ? 'AND (sort, name) < (?, ?)' : ''} ORDER BY sort DESC, name DESC LIMIT ?
       ) p CROSS JOIN cached c WHERE c.account = ? AND c.name = p.name ORDER BY c.sort DESC, c.name DESC`,
      [...parameters, ...(cursor ? parseCursor(cursor) : []), limit + 1, idOf(account)],
    )
  }

  async function scan(account: Did, page: ListOptions): Promise<ListedPage<T>> {
    const found = await rowsOf(account, page)
    const rows = found.slice(0, page.limit).map((row) => ({
      sort: row.sort,
      cursor: cursorOf(row),
      version: tagOf(row.sealed),
      open: () => open(account, row)[0],
    }))
    return { rows, more: found.length > page.limit }
  }

  async function rewrite(account: Did, change: (values: T[]) => Promise<T[]>): Promise<void> {
    const id = idOf(account)
    for (let cursor: string | undefined; ;) {
      const rows = await rowsOf(account, { cursor, limit: VALUES_PER_REWRITE - 1 })
      const opened = rows.flatMap((row) => open(account, row).map((value) => ({ row, value })))
      const results = await change(opened.map(({ value }) => value))
      const changed = opened.flatMap(({ row, value }, n) => (results[n] === value ? [] : { row, result: results[n] }))
      const updates = changed.map(({ row, result }) => {
        const sealed = new Uint8Array(keysOf(id).sealer.seal(associatedData(account, row.name), encodeStored(result)))
        const sql = 'UPDATE cached SET size = ?, sealed = ? WHERE account = ? AND name = ? AND sealed = ?'
        return { sql, parameters: [sealed.length, sealed, id, row.name, row.sealed] }
      })
      const about = changed.map(({ result }) => result)
      if (updates.length > 0) await write(account, updates, undefined, undefined, about)
      const last = rows[VALUES_PER_REWRITE - 1]
      if (!last) return
      cursor = cursorOf(last)
    }
  }

  async function trim(account: Did): Promise<void> {
    const id = idOf(account)
    const limits = await options.limits(account)
    untilTrim.set(account, { items: limits.items * SLACK, bytes: limits.bytes * SLACK })
    const [from, parameters] = scope(id, undefined)
    const used = await reader.get<Limits>(`SELECT count(*) AS items, coalesce(sum(size), 0) AS bytes FROM ${from}`, parameters)
    const oldest = limits.age === undefined ? 0 : erasingTime(clock) - limits.age
    while (used?.items) {
      const sql = `SELECT name, sort, size FROM ${from} ORDER BY sort, name LIMIT ${EVICTIONS_PER_COMMIT}`
      const evictions: Statement[] = []
      for (const { name, sort, size } of await reader.all<Row & { size: number }>(sql, parameters)) {
        if (used.items <= limits.items && used.bytes <= limits.bytes && sort >= oldest) break
        evictions.push(removal(id, name))
        used.items--
        used.bytes -= size
      }
      if (evictions.length > 0) await write(account, evictions)
      if (evictions.length < EVICTIONS_PER_COMMIT) return
    }
  }

  const exclusive = createLocks()
  const cache: Cache<T> = {
    name: collection,
    source: options.source,
    rewrite,
    trim: (account) => exclusive(account, () => trim(account)),
    get,
    async put(account, key, value) {
      const id = idOf(account)
      const name = nameOf(id, key)
      const sort = options.time(value)
      const sealed = keysOf(id).sealer.seal(associatedData(account, name), encodeStored(value))
      // The copies keep pooled buffers from being cloned whole into the writer thread.
      const statements = [
        removal(id, name),
        {
          sql: 'INSERT INTO cached (account, name, collection, sort, size, sealed) VALUES (?, ?, ?, ?, ?, ?)',
          parameters: [id, name, collection, sort, sealed.length, new Uint8Array(sealed)],
        },
        ...[...new Set(options.groups?.(value))].map((group) => ({
          sql: 'INSERT INTO cached_group (account, name, grouped, sort) VALUES (?, ?, ?, ?)',
          parameters: [id, name, new Uint8Array(groupOf(id, group)), sort],
        })),
      ]
      await write(account, statements, key, value)
      const left = untilTrim.get(account) ?? { items: 0, bytes: 0 }
      untilTrim.set(account, { items: left.items - 1, bytes: left.bytes - sealed.length })
      if (left.items > 1 && left.bytes > sealed.length) return
      untilTrim.set(account, { items: EVICTIONS_PER_COMMIT, bytes: Infinity })
      await this.trim(account)
    },
    async delete(account, key) {
      const id = idOf(account)
      const before = needsValue(options.subject) ? await get(account, key) : undefined
      await write(account, [removal(id, nameOf(id, key))], key, undefined, [before])
    },
    async deleteGroup(account, group) {
      const [from, parameters] = scope(idOf(account), group)
      const sql = `DELETE FROM cached WHERE account = ? AND name IN (SELECT name FROM ${from})`
      const held = needsValue(options.subject) ? await scan(account, { group, limit: MAX_SUBJECTS }) : undefined
      const about = held?.rows.length && !held.more ? held.rows.map((row) => row.open()) : [undefined]
      await write(account, [{ sql, parameters: [idOf(account), ...parameters] }], undefined, undefined, about)
    },
    scan,
    async list(account, page) {
      const { items, next } = openPage(await scan(account, page))
      return { items, next: next as Cursor | null }
    },
    onChange: (listener) => void listeners.push(listener),
    async getMany(account, keys) {
      const id = idOf(account)
      const names = keys.map((key) => nameOf(id, key))
      const rows = await selectEach<{ sealed: Uint8Array | null }>(reader, id, names, sealedValue)
      return names.map((name, n) => {
        const sealed = rows[n]?.sealed
        return sealed ? open(account, { name, sealed })[0] : undefined
      })
    },
    async countMany(account, groups) {
      const id = idOf(account)
      const names = groups.map((group) => groupOf(id, group))
      return (await selectEach<{ count: number }>(reader, id, names, groupCount)).map(({ count }) => count)
    },
    async times(account) {
      const [from, parameters] = scope(idOf(account), undefined)
      return (await reader.all<Pick<Row, 'sort'>>(`SELECT DISTINCT sort FROM ${from}`, parameters)).map(({ sort }) => sort)
    },
    async withTime(account, time) {
      const [from, parameters] = scope(idOf(account), undefined)
      const rows = await reader.all<Row>(`SELECT name, sealed FROM ${from} AND sort = ?`, [...parameters, time])
      return rows.flatMap((row) => open(account, row))
    },
    async isEmpty(account) {
      const [from, parameters] = scope(idOf(account), undefined)
      return !(await reader.get(`SELECT sort FROM ${from} ORDER BY sort LIMIT 1`, parameters))
    },
    async count(account, { group, after = -1 } = {}) {
      const [from, parameters] = scope(idOf(account), group)
      const sql = `SELECT count(*) AS count FROM ${from} AND sort > ?`
      return (await reader.get<{ count: number }>(sql, [...parameters, after]))?.count ?? 0
    },
  }
  caches.set(collection, cache)
  return cache
}

const cursorOf = ({ sort, name }: Row): string => `${sort}_${name.toHex()}`

const cachedName = (keys: AccountKeys, collection: string, key: string): Uint8Array =>
  keys.keyed('cached', `${collection}\0${key}`)

/** `Cache.get` for a thread that only reads. */
export async function readCached<T>(
  { reader, keysOf }: { reader: Reader; keysOf: KeysOf },
  { id, did }: { id: number; did: Did },
  collection: string,
  key: string,
): Promise<T | undefined> {
  const name = cachedName(keysOf(id), collection, key)
  const row = await reader.get<Row>('SELECT name, sealed FROM cached WHERE account = ? AND name = ?', [id, name])
  return row && openCached<T>(keysOf(id), did, row)[0]
}

/** A damaged row is a cache miss, and gives no value. An intact row of an unknown format throws: it may be the only copy. */
export function openCached<T>({ sealer }: AccountKeys, account: Did, { name, sealed }: Omit<Row, 'sort'>): T[] {
  try {
    return [decodeStored<T>(sealer.open(associatedData(account, name), sealed))]
  } catch (error) {
    if (isVivimError(error, 'seal-broken')) return []
    throw error
  }
}

const associatedData = (account: Did, name: Uint8Array): string => `cached/${account}/${name.toHex()}`

function parseCursor(cursor: string): Value[] {
  const [, sort, name] = /^(\d{1,16})_([0-9a-f]{32})$/.exec(cursor) ?? []
  if (!sort || !name) throw new VivimError('bad-request', 'The cursor is not valid.')
  return [Number(sort), Buffer.from(name, 'hex')]
}
