/**
 * Stores which posts and replies each scope holds. Hash trees stay in memory, because stored hashes would let someone who has the
 * database file test whether it holds a given post.
 */
import { setImmediate } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import type { Did } from '../../contract/ids.ts'
import type { Query } from '../../ports/storage.ts'
import { createLocks } from '../../util/lock.ts'
import { createTree, type Head, supersedes, type Tree } from './tree.ts'
import type { Item } from './types.ts'

const FLUSH_MS = 500
const ROWS_PER_STEP = 100
const ITEMS_IN_MEMORY = 300_000

interface Row {
  name: Uint8Array
  head: Uint8Array
  proof: Uint8Array | null
}
export type Ledger = ReturnType<typeof createLedger>

const toHead = ({ id, version, removed, epoch }: Item): Head => ({ id, version, removed, epoch })

export function createLedger(context: ContextWith<'accounts' | 'clock' | 'sharedRows' | 'storage'>, tasks: Scheduler) {
  const { reader, writer } = context
  const exclusive = createLocks()
  const unwritten = new Map<Did, Map<string, Item>>()
  const trees = new LRUCache<string, Tree>({
    maxSize: ITEMS_IN_MEMORY,
    sizeCalculation: (tree) => Math.min(ITEMS_IN_MEMORY / 2, tree.total(0).count + 10),
  })

  let loading = 0

  function rowsOf(account: Did, scope: string) {
    const { id } = context.accountOf(account)
    const { keyed, sealer } = context.keysOf(id)
    const place = (column: string, name: Uint8Array): string => `ledger/${account}/${name.toHex()}/${column}`
    return {
      parameters: [id, new Uint8Array(keyed('ledger-scope', scope))],
      nameOf: (item: string) => new Uint8Array(keyed('ledger-item', `${scope}\0${item}`)),
      seal: (column: string, name: Uint8Array, plain: Uint8Array) => new Uint8Array(sealer.seal(place(column, name), plain)),
      headOf: ({ name, head }: Row): Head => JSON.parse(Buffer.from(sealer.open(place('head', name), head)).toString()),
      proofOf: ({ name, proof }: Row) => (proof ? sealer.open(place('proof', name), proof) : undefined),
    }
  }

  async function read(account: Did, scope: string, id: string): Promise<Item | undefined> {
    const { parameters, nameOf, headOf, proofOf } = rowsOf(account, scope)
    const sql = 'SELECT name, head, proof FROM ledger WHERE account = ? AND scope = ? AND name = ?'
    const row = await reader.get<Row>(sql, [...parameters, nameOf(id)])
    return row && { ...headOf(row), scope, proof: proofOf(row) }
  }

  function upsert({ parameters, nameOf, seal }: ReturnType<typeof rowsOf>, item: Item): Query {
    const name = nameOf(item.id)
    const head = seal('head', name, Buffer.from(JSON.stringify(toHead(item))))
    return {
      sql: `INSERT INTO ledger (account, scope, name, expires, head, proof) VALUES (?, ?, ?, ?, ?, ?)
        ON CONFLICT (account, scope, name) DO UPDATE SET expires = excluded.expires, head = excluded.head, proof = excluded.proof`,
      parameters: [...parameters, name, item.expires ?? null, head, item.proof ? seal('proof', name, item.proof) : null],
    }
  }

  async function write(account: Did, items: readonly Item[], isOwnChange = true): Promise<void> {
    const statements: Query[] = []
    const written: [scope: string, head: Head][] = []
    let current: { scope: string; rows: ReturnType<typeof rowsOf> } | undefined
    for (const item of items) {
      const { scope, id } = item
      const tree = trees.peek(`${account} ${scope}`)
      if (!supersedes(item, tree ? tree.get(id) : await read(account, scope, id))) continue
      if (current?.scope !== scope) current = { scope, rows: rowsOf(account, scope) }
      statements.push(upsert(current.rows, item))
      written.push([scope, toHead(item)])
    }
    if (statements.length > 0) await writer.execute(statements)
    for (const [scope, head] of written) trees.peek(`${account} ${scope}`)?.put(head)
    for (const [scope, { id }] of isOwnChange ? written : []) await share(account, `${scope}\0${id}`)
  }
  /** The next home node must be able to supply what this one holds. */
  const share = context.sharedRows.define<Item>({
    name: 'reconcile.item',
    isMinor: true,
    async read(account, key) {
      const [scope = '', id = ''] = key.split('\0')
      const { parameters, nameOf } = rowsOf(account, scope)
      const sql = 'SELECT expires FROM ledger WHERE account = ? AND scope = ? AND name = ?'
      const { expires } = (await reader.get<{ expires: number | null }>(sql, [...parameters, nameOf(id)])) ?? {}
      const item = await read(account, scope, id)
      return item && { ...item, ...(expires && { expires }) }
    },
    write: (account, _, item) => exclusive(account, () => write(account, item ? [item] : [], false)),
  })

  const flush = (account: Did): Promise<void> =>
    exclusive(account, async () => {
      const items = [...(unwritten.get(account)?.values() ?? [])]
      unwritten.delete(account)
      if (!context.accounts().some(({ did }) => did === account)) return
      while (items.length > 0) await write(account, items.splice(0, ROWS_PER_STEP))
    })

  async function load(account: Did, scope: string): Promise<Tree> {
    const { parameters, headOf } = rowsOf(account, scope)
    const tree = createTree()
    const sql = `SELECT name, head FROM ledger WHERE account = ? AND scope = ? AND name > ? ORDER BY name LIMIT ${ROWS_PER_STEP}`
    for (let after: Uint8Array | undefined = Uint8Array.of(0); after;) {
      const rows: Row[] = await reader.all<Row>(sql, [...parameters, after])
      for (const row of rows) tree.put(headOf(row))
      after = rows[ROWS_PER_STEP - 1]?.name
      if (after) await setImmediate()
    }
    trees.set(`${account} ${scope}`, tree)
    return tree
  }

  function note(account: Did, item: Item): void {
    const items = unwritten.get(account) ?? new Map<string, Item>()
    const key = `${item.scope}\0${item.id}`
    if (supersedes(item, items.get(key))) unwritten.set(account, items.set(key, item))
    tasks.soon(`ledger ${account}`, FLUSH_MS, () => flush(account))
  }

  return {
    flush,
    note,
    async noteAhead(account: Did, item: Item): Promise<void> {
      note(account, { ...item, version: Math.max(0, item.version - 1) })
      await flush(account)
    },
    record(batch: RecordBatch, account: Did, item: Item): void {
      const treeOf = (): Tree | undefined => trees.peek(`${account} ${item.scope}`)
      if (!supersedes(item, treeOf()?.get(item.id))) return
      batch.execute(upsert(rowsOf(account, item.scope), item))
      batch.afterCommit(() => {
        tasks.run(`share ${account} ${item.scope} ${item.id}`, () => share(account, `${item.scope}\0${item.id}`))
        const tree = treeOf()
        if (tree) tree.put(toHead(item))
        // A tree that is being read from disk may miss the row.
        else if (loading > 0) note(account, item)
      })
    },
    async find(account: Did, scope: string, id: string): Promise<Item | undefined> {
      const noted = unwritten.get(account)?.get(`${scope}\0${id}`)
      const stored = await exclusive(account, () => read(account, scope, id))
      return noted && supersedes(noted, stored) ? noted : stored
    },
    /** A scope is read from disk once, and then kept up to date. */
    async tree(account: Did, scope: string): Promise<Tree> {
      await flush(account)
      loading++
      try {
        return await exclusive(account, async () => trees.get(`${account} ${scope}`) ?? (await load(account, scope)))
      } finally {
        loading--
      }
    },
    forgetScope: (account: Did, scope: string): void =>
      tasks.run(`forget ${account} ${scope}`, async () => {
        await flush(account)
        await exclusive(account, async () => {
          const { parameters } = rowsOf(account, scope)
          await writer.execute([{ sql: 'DELETE FROM ledger WHERE account = ? AND scope = ?', parameters }])
          trees.delete(`${account} ${scope}`)
        })
      }),
    async expire(account: Did): Promise<void> {
      const parameters = [context.accountOf(account).id, context.clock.now()]
      const expired = 'FROM ledger WHERE account = ? AND expires IS NOT NULL AND expires < ?'
      if (await reader.get(`SELECT 1 ${expired} LIMIT 1`, parameters))
        await writer.execute([{ sql: `DELETE ${expired}`, parameters }])
    },
    close(account: Did): void {
      unwritten.delete(account)
      for (const key of [...trees.keys()]) if (key.startsWith(account)) trees.delete(key)
    },
  }
}
