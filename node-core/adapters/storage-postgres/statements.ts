/** Rewrites the storage port's statements for PostgreSQL. */
import type { QueryConfig } from 'pg'
import { VivimError } from '../../contract/errors.ts'
import type { Value } from '../../ports/storage.ts'

/** Statements that each connection keeps prepared. Further ones are parsed at every call. */
const MAX_PREPARED = 2000
const prepared = new Map<string, { name: string; text: string }>()

/** Replaces each `?` outside strings and comments. */
export function replaceParameters(sql: string, replacement: (index: number) => string): string {
  let index = 0
  return sql.replaceAll(/'[^']*'|"[^"]*"|--.*|\?/g, (token) => (token === '?' ? replacement(index++) : token))
}

function typeOf(value: Value): string {
  if (value === null) return 'NULL'
  if (typeof value === 'string') return 'text'
  if (value instanceof Uint8Array) return 'bytea'
  return typeof value === 'bigint' || Number.isSafeInteger(value) ? 'bigint' : 'float8'
}

/**
 * Gives each parameter the type of its value, as SQLite does. PostgreSQL would infer types from the statement, and fail on
 * expressions such as `? IS NULL` or `? + ?`.
 */
export function toQuery(sql: string, parameters: readonly Value[] = []): QueryConfig {
  const types = parameters.map(typeOf)
  const key = `${types.join()} ${sql}`
  const values = parameters.flatMap((value): unknown[] => {
    if (value instanceof Uint8Array) return [Buffer.from(value.buffer, value.byteOffset, value.length)]
    return value === null ? [] : [value]
  })
  const known = prepared.get(key)
  if (known) return { ...known, values }
  let number = 0
  // SQLite accepts an empty list.
  const lists = sql.replaceAll('NOT IN ()', "<> ALL ('{}')").replaceAll('IN ()', "= ANY ('{}')")
  const text = replaceParameters(lists, (index) => {
    const type = types[index]
    if (!type) throw new VivimError('internal', 'A statement has too few parameters.')
    return type === 'NULL' ? type : `$${++number}::${type}`
  })
  if (prepared.size >= MAX_PREPARED) return { text, values }
  const statement = { name: `s${prepared.size}`, text }
  prepared.set(key, statement)
  return { ...statement, values }
}

/** Whether a statement either writes exactly one row or fails, so that its result is known in advance. */
export const writesOneRow = (sql: string): boolean =>
  /^\s*INSERT INTO \w+ \([^)]*\)\s+VALUES \([^()]*\)\s*($|ON CONFLICT \([^)]*\) DO UPDATE (?![\s\S]*\bWHERE\b))/.test(sql)

/** The statements of a script, without its comments. */
export const splitStatements = (script: string): string[] =>
  (
    script.replaceAll(/'[^']*'|--.*/g, (token) => (token.startsWith('--') ? '' : token)).match(/('[^']*'|\$\$.*?\$\$|[^;])+/gs) ??
    []
  ).filter((statement) => statement.trim() !== '')
