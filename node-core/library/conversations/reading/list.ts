/** Filtered, paginated conversation queries. */

import { type Source, sources } from '../../../contract/content.ts'
import { VivimError } from '../../../contract/errors.ts'
import { type Cursor, fromBase32, type ImportId } from '../../../contract/ids.ts'
import type { Query, Value } from '../../../ports/storage.ts'
import { type Store, statesOf } from '../deletion/deleted.ts'
import type { FacetLookup } from '../facets/facet-index.ts'
import { facetKinds } from '../facets/facets.ts'
import { type ScopedAccount, whereOpen } from '../reading/scoped.ts'
import type { StoredRow } from '../store/load.ts'
import { states } from '../store/tables.ts'

/** Filters shared by list, search and export. */
export interface Filters {
  source?: readonly Source[] | undefined
  model?: readonly string[] | undefined
  project?: readonly string[] | undefined
  projectLimit?: readonly string[] | undefined
  /** True selects private conversations. False is the scope's job. */
  private?: boolean | undefined
  tag?: readonly string[] | undefined
  made?: readonly string[] | undefined
  minQuestions?: number | undefined
  maxQuestions?: number | undefined
  lastBefore?: number | undefined
  from?: number | undefined
  to?: number | undefined
  archived?: boolean | undefined
  starred?: boolean | undefined
  inferred?: boolean | undefined
  import?: Uint8Array | undefined
  unchanged?: boolean | undefined
}

/** Builds the FROM and WHERE clauses. */
async function filtered(
  facets: Pick<FacetLookup, 'having' | 'asking'>,
  account: ScopedAccount,
  filters: Filters,
): Promise<Query> {
  const conditions = ['c.account = ?', 'c.state = ?', 'c.document = 0']
  const parameters: Value[] = [account.id, states.shown]
  /** `condition` must be trusted SQL. Pass user input in `values`. */
  const and = (condition: string, ...values: readonly Value[]): void => {
    conditions.push(condition)
    parameters.push(...values)
  }
  const { source, from, to, lastBefore, minQuestions, maxQuestions, import: importId } = filters
  if (source) and(`c.source IN (${source.map(() => '?').join(', ')})`, ...source.map((one) => sources.indexOf(one)))
  if (from !== undefined) and('c.updated >= ?', from)
  if (to !== undefined) and('c.created < ?', to)
  if (lastBefore !== undefined) and('c.updated < ?', lastBefore)
  for (const name of ['archived', 'starred', 'inferred'] as const) {
    const wanted = filters[name]
    if (wanted !== undefined) and(`c.${name} = ?`, Number(wanted))
  }
  // These values are encrypted, so they are resolved in memory.
  for (const kind of [...facetKinds, 'projectLimit', 'private'] as const) {
    const names = kind === 'private' ? filters.private && [] : filters[kind]
    if (names)
      and('c.id IN (SELECT value FROM json_each(?))', JSON.stringify([...(await facets.having(account.id, kind, names))]))
  }
  if (minQuestions !== undefined || maxQuestions !== undefined)
    and('c.id IN (SELECT value FROM json_each(?))', JSON.stringify(await facets.asking(account.id, minQuestions, maxQuestions)))
  const open = await whereOpen(account, 'c.id')
  and(open.sql, ...open.parameters)
  if (importId)
    and(
      'c.id IN (SELECT conversation FROM import_item WHERE account = ? AND import = ? AND outcome < ?)',
      account.id,
      importId,
      filters.unchanged ? 3 : 2,
    )
  return { sql: `FROM conversation c WHERE ${conditions.join(' AND ')}`, parameters }
}

/** Query for one page, newest first. Fetches one extra row to detect a next page. */
export async function listQuery(
  facets: Pick<FacetLookup, 'having' | 'asking'>,
  account: ScopedAccount,
  filters: Filters,
  order: 'updated' | 'created',
  cursor: Cursor | undefined,
  limit: number,
): Promise<Query> {
  const { sql, parameters } = await filtered(facets, account, filters)
  const [behind, place] = cursor ? [` AND (c.${order}, c.id) < (?, ?)`, parseCursor(cursor)] : ['', []]
  return {
    sql: `SELECT c.* ${sql}${behind} ORDER BY c.${order} DESC, c.id DESC LIMIT ?`,
    parameters: [...parameters, ...place, limit + 1],
  }
}

/** Query for the local ids of all matching conversations. */
export async function matchingIdsQuery(
  facets: Pick<FacetLookup, 'having' | 'asking'>,
  account: ScopedAccount,
  filters: Filters,
): Promise<Query> {
  const { sql, parameters } = await filtered(facets, account, filters)
  return { sql: `SELECT c.id ${sql}`, parameters }
}

/** Those of `ids` that an import read, whether or not it changed them. */
export async function importedAmong(
  store: Store,
  account: ScopedAccount,
  run: ImportId,
  ids: Iterable<string>,
): Promise<string[]> {
  const known = [...(await statesOf(store, account.id, ids))]
  const open = await whereOpen(account, 'c.id')
  const rows = await store.reader.all<{ id: number }>(
    `SELECT c.id FROM conversation c WHERE c.account = ? AND c.id IN (SELECT value FROM json_each(?))
      AND c.state = ${states.shown} AND c.document = 0 AND ${open.sql} AND EXISTS (
        SELECT 1 FROM import_item i WHERE i.account = c.account AND i.import = ? AND i.conversation = c.id AND i.outcome < 3)`,
    [account.id, JSON.stringify(known.map(([, { id }]) => id)), ...open.parameters, fromBase32(run)],
  )
  const imported = new Set(rows.map(({ id }) => id))
  return known.flatMap(([id, row]) => (imported.has(row.id) ? id : []))
}

export const cursorOf = (row: StoredRow, order: 'updated' | 'created'): Cursor =>
  Buffer.from(`${row[order]}.${row.id}`).toString('base64url') as Cursor

function parseCursor(cursor: Cursor): [time: number, id: number] {
  const [time, id] = Buffer.from(cursor, 'base64url').toString().split('.').map(Number)
  if (!Number.isSafeInteger(time) || !Number.isSafeInteger(id))
    throw new VivimError('bad-request', 'cursor: not valid for this list.')
  return [time as number, id as number]
}
