/** Looks up many keyed hashes with one statement. */
import type { Reader } from '../ports/storage.ts'

const NAMES_PER_STATEMENT = 1024
const NO_NAME = new Uint8Array()
const tables = new Map<number, string>()

function tableOf(size: number): string {
  const rows = (): string => Array.from({ length: size }, (_, n) => `(${n}, ?)`).join(', ')
  return tables.getOrInsertComputed(size, () => `(SELECT column1 AS n, column2 AS name FROM (VALUES ${rows()}) given)`)
}

/**
 * Returns one row of `columns` for each name, in order. Each column is a subquery on `account = ?` and `v.name`. That keeps both
 * databases on their indexes: with a join or an IN list, either may choose to read all of the account's rows.
 */
export async function selectEach<Row>(
  reader: Reader,
  account: number,
  names: readonly Uint8Array[],
  columns: string,
): Promise<Row[]> {
  const accounts = (columns.match(/\?/g) ?? []).map(() => account)
  const found: Row[] = []
  for (let start = 0; start < names.length; start += NAMES_PER_STATEMENT) {
    const some = names.slice(start, start + NAMES_PER_STATEMENT)
    const { length } = some
    // Lists are padded to a power of two, so that few statements are prepared.
    while (some.length & (some.length - 1)) some.push(NO_NAME)
    const sql = `SELECT ${columns} FROM ${tableOf(some.length)} v WHERE v.n < ? ORDER BY v.n`
    found.push(...(await reader.all<Row>(sql, [...accounts, ...some, length])))
  }
  return found
}
