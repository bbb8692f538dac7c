/** On Citus, a statement that does not name its account asks every worker, and fails while any of them is stopped. */
import Database from 'better-sqlite3'
import { expect, it } from 'vitest'
import { accountParameter } from '../../node-core/adapters/storage-postgres/citus/routing.ts'
import { coordinatorTables } from '../../node-core/app/cluster/tables.ts'
import { migrations } from '../../node-core/app/migrations.ts'
import { routingFault } from '../kit/store/routing-fault.ts'
import { sourceStatements } from '../kit/store/source-statements.ts'

type Listed = readonly [file: string, part: string]

/** `docs/operating/citus.md` lists these for the operator. */
const askEveryWorker: readonly Listed[] = [
  // When metrics are read.
  ['network/delivery/metrics.ts', 'SELECT count(*) AS count FROM delivery_queue'],
  // When a process starts.
  ['app/cluster/cluster.ts', 'SELECT staged FROM import'],
  // For an activity at the shared inbox, which a cluster does not advertise.
  ['base/records/records.ts', "SELECT account FROM projection WHERE name = 'records'"],
  // After a restore, while the nodes are stopped.
  ['app/cluster/restored.ts', 'max(milliseconds)'],
  ['app/cluster/restored.ts', 'DELETE FROM'],
  ['social/reconcile/tables.ts', ' restored'],
]
const neverRunOnCitus: readonly Listed[] = [
  ['log/chunk-place.ts', 'INSERT INTO chunk (id,'],
  ['network/delivery/outbound/due.ts', 'FROM delivery_queue WHERE due IS NOT NULL'],
  ['network/delivery/outbound/status.ts', 'min(due) AS next'],
  ['app/restore/restore.ts', 'DELETE FROM'],
  ['app/restore/restore-server.ts', 'UPDATE restored'],
  ['app/restore/roll-back.ts', 'DELETE FROM'],
  ['app/restore/roll-back.ts', 'FROM event WHERE type'],
  ['app/pairing/replace-account.ts', 'SELECT DISTINCT'],
]
/** Its conditions are collected in an array, of which the first names the account. */
const builtAtRunTime: readonly Listed[] = [['library/conversations/reading/list.ts', 'FROM conversation c WHERE']]
const listed = [...askEveryWorker, ...neverRunOnCitus, ...builtAtRunTime]

const database = new Database(':memory:')
for (const step of migrations) if ('sql' in step) database.exec(step.sql)
const names = (sql: string): string[] => database.prepare<[], string>(sql).pluck().all()
const distributed = names("SELECT name FROM sqlite_schema WHERE type = 'table'").filter(
  (name) => !coordinatorTables.includes(name),
)
const faultOf = (sql: string) => routingFault(sql, { distributed, coordinator: [...coordinatorTables, 'account_lease'] })
const statements = sourceStatements().map((statement) => ({ ...statement, fault: faultOf(statement.sql) }))
const faulty = statements.filter(({ fault }) => fault)
const isListed = ({ file, sql }: { file: string; sql: string }, entry: Listed): boolean =>
  file === entry[0] && sql.includes(entry[1])

it('gives every table an account, unless it is declared to stay on the coordinator', () => {
  expect(distributed.filter((table) => !names(`SELECT name FROM pragma_table_xinfo('${table}')`).includes('account'))).toEqual([])
})

it('starts every unique key of an account’s table with the account', () => {
  const without = names(`SELECT t.name FROM sqlite_schema t, pragma_index_list(t.name) i, pragma_index_info(i.name) c
    WHERE i."unique" AND c.seqno = 0 AND c.name <> 'account'`)
  expect(without.filter((table) => distributed.includes(table))).toEqual([])
})

it('names the account in every statement that is not listed', () => {
  expect(statements.length).toBeGreaterThan(600)
  expect(faulty.filter((statement) => !listed.some((entry) => isListed(statement, entry)))).toEqual([])
})

it('lists no statement that names its account', () => {
  expect(listed.filter((entry) => !faulty.some((statement) => isListed(statement, entry)))).toEqual([])
})

it('lets the adapter find the account of every statement that names it', () => {
  expect(statements.filter(({ sql, fault }) => !fault && accountParameter(sql, new Set(distributed)) === 'all')).toEqual([])
})

it.each([
  'SELECT sealed FROM note WHERE name = ?',
  'SELECT sealed FROM note WHERE account = ? OR name = ?',
  'SELECT sealed FROM note WHERE (account = ? OR name = ?) AND deleted = 0',
  'SELECT k.sealed FROM record r JOIN chunk k ON k.id = r.chunk WHERE r.account = ?',
  'SELECT 1 FROM event e, chunk k WHERE e.account = ? AND k.id = ?',
  'SELECT a.did FROM note n JOIN account a ON a.id = n.account WHERE n.account = ?',
  'SELECT (SELECT count(*) FROM vouch v WHERE v.account = n.account) FROM note n WHERE n.account = ?',
  'SELECT 1 FROM note n WHERE account = ? AND NOT EXISTS (SELECT 1 FROM said_chunk s WHERE s.name = n.name)',
  'SELECT name FROM blob WHERE account = ? UNION SELECT name FROM blob_ref',
  'INSERT INTO chunk_left (account, chunk) VALUES (?, (SELECT max(id) FROM chunk WHERE account = ?))',
  'UPDATE note SET deleted = 1',
])('finds the fault in %s', (sql) => {
  expect(faultOf(sql)).toBeDefined()
})
