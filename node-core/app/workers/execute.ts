/** Group commit for operational rows. Each call is atomic, and calls that arrive together share one disk sync. */
import { setImmediate } from 'node:timers/promises'
import { VivimError } from '../../contract/errors.ts'
import type { Statement, StatementResult, Transaction, Transactor, Value } from '../../ports/storage.ts'

interface Call extends PromiseWithResolvers<StatementResult[]> {
  statements: readonly Statement[]
}
const CALLS_PER_COMMIT = 128
const MAX_QUEUED_CALLS = 20_000

type Execute = (statements: readonly Statement[]) => Promise<StatementResult[]>

export const createExecutor = (storage: Transactor): Execute =>
  grouped((statements) => storage.transaction((tx) => run(tx, statements)))

/** Joins concurrent calls of an atomic `execute`. The sending thread uses it too, or an idle writer would commit each call alone. */
export function grouped(execute: Execute): Execute {
  const queue: Call[] = []
  let draining = false

  async function commit(calls: readonly Call[]): Promise<void> {
    try {
      const results = await execute(calls.flatMap(({ statements }) => statements))
      for (const call of calls) call.resolve(results.splice(0, call.statements.length))
    } catch (error) {
      // One failing call must not fail the others, so each is retried alone.
      if (calls.length === 1) calls[0]?.reject(error)
      else for (const call of calls) await commit([call])
    }
  }
  async function drain(): Promise<void> {
    draining = true
    while (queue.length > 0) {
      await setImmediate()
      await commit(queue.splice(0, CALLS_PER_COMMIT))
    }
    draining = false
  }
  return (statements) => {
    if (queue.length >= MAX_QUEUED_CALLS) return Promise.reject(new VivimError('storage-busy'))
    const call = { statements, ...Promise.withResolvers<StatementResult[]>() }
    queue.push(call)
    if (!draining) void drain()
    return call.promise
  }
}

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
