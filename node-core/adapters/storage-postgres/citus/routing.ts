/** Works out, without asking the database, where Citus sends a statement. */
import { replaceParameters } from '../statements.ts'

/** The index of the parameter that names the statement's account, `all` if none does, or `none` if it uses none of `tables`. */
export function accountParameter(sql: string, tables: ReadonlySet<string>): number | 'all' | 'none' {
  if (![...sql.matchAll(/\b(?:FROM|JOIN|INTO|UPDATE)\s+(\w+)/g)].some(([, name = '']) => tables.has(name))) return 'none'
  const named = /(?:\baccount = |\(account\b[^)]*\)\s+(?:VALUES \(|SELECT ))\?(\d+)/.exec(replaceParameters(sql, (n) => `?${n}`))
  return named ? Number(named[1]) : 'all'
}

/** PostgreSQL's `hashint8` for numbers below 2³¹. It decides where rows are stored, so no version can change it. */
export function hashOfAccount(account: number): number {
  const seed = 0x9e3779b9 + 4 + 3923095
  let [next, last, current] = [(seed + account) | 0, seed | 0, seed | 0]
  // The final mix of Bob Jenkins's lookup3.
  for (const bits of [14, 11, 25, 16, 4, 14, 24])
    [next, last, current] = [last, ((current ^ last) - ((last << bits) | (last >>> (32 - bits)))) | 0, next]
  return last
}
