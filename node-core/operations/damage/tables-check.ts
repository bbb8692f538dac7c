/** Checks the tables beside the log, and decides when the projections are rebuilt. It runs on the writer's thread. */
import { attempt } from '../../contract/attempt.ts'
import { managementTypes } from '../../contract/events.ts'
import { libraryTables } from '../../library/conversations/index.ts'
import { allDamage, type DamageRow, listQuery, openDamage, runQuery, unlistQuery } from '../../log/damage/rows.ts'
import { updateDigestIndex } from '../../log/digest-index.ts'
import type { Sealer } from '../../ports/sealer.ts'
import { neverCopied, type Transaction, type Transactor, type Value } from '../../ports/storage.ts'

const logTables = ['event', 'chunk']
/** A rebuild fills these again. */
const derived: readonly string[] = [
  ...libraryTables,
  ...['search_state', 'search_segment', 'search_block', 'search_deleted', 'blob_awaited', 'record', 'blob_ref'],
  ...['projection', 'authority', 'event_name', 'event_seq', 'chunk_name', 'chunk_awaited'],
]
/** The node does without lost rows of these, or finds out by itself what is missing. */
const dispensable = [...neverCopied, 'data_check', 'problem', 'follower', 'blob_orphan', 'small_blob', 'watched_file', 'session']
/** Losing rows of these gives nobody access. */
const harmless = ['import', 'watched_folder', 'api_token']

interface SealedColumn {
  table: string
  /** Selects `sealed`, and `a` and `b` for the associated data. */
  sql: string
  place(account: number, a: string, b: string): string
}
const column = (table: string, key: string, name = 'sealed', prefix = table): SealedColumn => ({
  table,
  sql: `SELECT ${key} AS a, ${name} AS sealed FROM ${table} WHERE account = ?`,
  place: (account, a) => `${prefix}/${account}/${a}/${name}`,
})
/** The associated data is a part of the stored format, so it never changes. */
const sealedColumns: readonly SealedColumn[] = [
  column('conversation', 'name', 'head'),
  {
    ...column('conversation', 'name', 'tree'),
    sql: `SELECT c.name AS a, t.tree AS sealed FROM conversation_tree t
      LEFT JOIN conversation c ON c.account = t.account AND c.id = t.conversation WHERE t.account = ?`,
  },
  column('facet', 'conversation', 'imported'),
  column('facet', 'conversation', 'own'),
  column('note', 'name'),
  column('blob', 'name'),
  column('blob_ref', 'name', 'sealed', 'blob'),
  column('blob_orphan', 'name', 'sealed', 'blob'),
  column('blob_use', 'conversation'),
  column('blob_awaited', 'name'),
  column('import', 'name'),
  column('imported_session', 'name'),
  column('watched_folder', 'name'),
  {
    table: 'search_block',
    sql: 'SELECT segment AS a, n AS b, sealed FROM search_block WHERE account = ?',
    place: (account, a, b) => `search_block/${account}/${a}/${b}`,
  },
]
const BYTES_PER_STEP = 4 * 2 ** 20
const textOf = (value: Value | undefined): string => (value instanceof Uint8Array ? value.toHex() : String(value))

async function listLostRows(tx: Transaction, account: number, table: string): Promise<void> {
  if (logTables.includes(table) || dispensable.includes(table)) return
  // Without a name, an index disagreed with its table, and either may have been wrong.
  const isDerived = table === '' || derived.includes(table)
  const row = isDerived ? ({ kind: 'index' } as const) : ({ kind: 'table', name: table } as const)
  // An earlier answer does not cover this loss.
  await runQuery(tx, unlistQuery(account, row))
  await runQuery(tx, listQuery(account, { ...row, pauses: Number(!harmless.includes(table)) }))
}

/** Call it after `scanLog`, which finds what the log lost with damaged pages. Unreadable operational rows are deleted. */
export async function checkTables(
  storage: Transactor,
  account: number,
  sealers: Record<'store' | 'search', Sealer>,
  rest: () => Promise<void>,
): Promise<void> {
  let bytes = 0
  for (const { table, sql, place } of sealedColumns) {
    const sealer = table === 'search_block' ? sealers.search : sealers.store
    const broken: Value[] = []
    for await (const { a, b, sealed } of storage.iterate<{ a: Value; b?: Value; sealed: Uint8Array | null }>(sql, [account])) {
      if (sealed && !attempt(() => sealer.open(place(account, textOf(a), textOf(b)), sealed))) broken.push(a)
      bytes += sealed?.length ?? 0
      if (bytes < BYTES_PER_STEP) continue
      bytes = 0
      await rest()
    }
    if (broken.length > 0)
      await storage.transaction(async (tx) => {
        if (!derived.includes(table))
          for (const name of broken) await tx.run(`DELETE FROM ${table} WHERE account = ? AND name = ?`, [account, name])
        await listLostRows(tx, account, table)
      })
  }
  await storage.transaction(async (tx) => {
    for (const row of await allDamage(tx, account)) {
      if (row.kind !== 'pages') continue
      await listLostRows(tx, account, row.name)
      await runQuery(tx, unlistQuery(account, row))
    }
  })
}

/** Whether the projections hold the last trace of the part. Of imported content that is only a title, which a broken index outweighs. */
const isLostByRebuild = ({ kind, content, applied }: DamageRow, index: DamageRow): boolean =>
  applied === 1 &&
  (content === 'library.conversations-imported'
    ? !index.pauses
    : kind === 'event' || /^(library\.|imports\.(undone|vouched))/.test(content))

/** Marks the projections as outdated if they need a rebuild, unless that would leave less readable. Returns whether it did. */
export async function planRebuild(tx: Transaction, account: number): Promise<boolean> {
  const damage = await openDamage(tx, account)
  const index = damage.find(({ kind }) => kind === 'index')
  if (!index || damage.some((row) => isLostByRebuild(row, index))) return false
  await tx.run('UPDATE projection SET version = 0, position = NULL WHERE account = ?', [account])
  for (const table of ['authority', 'chunk_name', 'event_seq', 'blob_awaited', 'blob_ref'])
    await tx.run(`DELETE FROM ${table} WHERE account = ?`, [account])
  await tx.run(
    `INSERT INTO authority (account, position) SELECT account, position FROM event
     WHERE account = ? AND type IN (${managementTypes.map((type) => `'${type}'`)})`,
    [account],
  )
  await tx.run('UPDATE account SET named = 0 WHERE id = ?', [account])
  await updateDigestIndex(tx, account)
  return await runQuery(tx, unlistQuery(account, index))
}
