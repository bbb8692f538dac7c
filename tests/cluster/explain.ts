/** Asks the database for the plan of a statement from the source. */
import type pg from 'pg'
import { replaceParameters } from '../../node-core/adapters/storage-postgres/statements.ts'
import { UNKNOWN } from '../kit/store/source-statements.ts'

/** The plan for account 1, or the planner's error. Undefined if no guess at the unknown parts makes the statement valid. */
export async function explain(client: pg.Client, sql: string): Promise<string | undefined> {
  for (const guess of new Set(['', "'1'", '1', 'record', 'cached'].map((part) => sql.replaceAll(UNKNOWN, part)))) {
    // Citus runs such a SELECT on its own, and cannot explain it as a part of the INSERT.
    const query = guess.replace(/^INSERT INTO \w+ \([^)]*\) (SELECT \?.*) ON CONFLICT.*/, '$1')
    const text = replaceParameters(query, (n) => `$${n + 1}`)
    if (!(await client.query(`DEALLOCATE ALL; PREPARE s AS ${text}`).catch(() => undefined))) continue
    const { rows } = await client.query('SELECT unnest(parameter_types)::text AS type FROM pg_prepared_statements')
    const values = rows.map(({ type }) => (type === 'text' ? "'[1]'" : "'1'"))
    return await client.query(`EXPLAIN (COSTS off) EXECUTE s${values.length > 0 ? `(${values})` : ''}`).then(
      (plan) => plan.rows.flatMap(Object.values).join('\n'),
      (error: Error) => `Error: ${error.message}`,
    )
  }
  return undefined
}
