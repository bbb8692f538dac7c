/** Group commit for operational rows. Each call is atomic, and calls that arrive together share one disk sync. */
import { VivimError } from '../../contract/errors.ts'
import type { Statement, StatementResult, Transaction, Transactor, Value } from '../../ports/storage.ts'
import { groupCalls } from '../../util/group-calls.ts'

const CALLS_PER_COMMIT = 128

type Execute = (statements: readonly Statement[]) => Promise<StatementResult[]>

export const createExecutor = (storage: Transactor): Execute =>
  grouped((statements) => storage.transaction((tx) => run(tx, statements)))

/** Joins concurrent calls of an atomic `execute`. The sending thread uses it too, or an idle writer would commit each call alone. */
export const grouped = (execute: Execute): Execute =>
  groupCalls(CALLS_PER_COMMIT, async (calls: readonly (readonly Statement[])[]) => {
    const results = await execute(calls.flat())
    return calls.map(({ length }) => results.splice(0, length))
  })

async function run(tx: Transaction, statements: readonly Statement[]): Promise<StatementResult[]> {
  const results: StatementResult[] = []
  for (const { sql, parameters, required } of statements) {
    const rows = /^\s*SELECT\b|\bRETURNING\b/.test(sql) ? await tx.all<Record<string, Value>>(sql, parameters) : undefined
    const count = rows?.length ?? (await tx.run(sql, parameters)).changes
    if (required && count === 0) throw new VivimError('conflict')
    results.push({ count, rows: rows ?? [] })
  }
  return results
}
