/** Edits TOML as text, a table at a time. Comments belong to the user, and stay. */
import { parse } from 'smol-toml'
import { attempt } from '../../contract/attempt.ts'
import { isObject } from '../../util/is-object.ts'

export interface Table {
  /** The keys of its header. Empty for the text before the first header. */
  path: string[]
  /** The header, and then each pair, comment and empty line. */
  statements: string[]
}

export function readToml(text = ''): Record<string, unknown> {
  try {
    return parse(text.replace(/^\ufeff/, ''), { integersAsBigInt: 'asNeeded' })
  } catch {
    throw new Error('is not valid TOML')
  }
}

function pathOf(header: unknown): string[] {
  const [first] = isObject(header) ? Object.entries(header) : []
  return first ? [first[0], ...pathOf(first[1])] : []
}

/** Splits valid TOML. A statement is the fewest lines that parse alone, so a line inside a value is never a header. */
export function tablesOf(text: string): Table[] {
  const tables: Table[] = [{ path: [], statements: [] }]
  let statement = ''
  for (const line of text.split(/(?<=\n)/)) {
    statement += line
    const parsed = attempt(() => readToml(statement))
    if (!parsed) continue
    if (/^\s*\[/.test(statement)) tables.push({ path: pathOf(parsed), statements: [] })
    tables.at(-1)?.statements.push(statement)
    statement = ''
  }
  return tables
}

export const pairsOf = ({ statements }: Table): Record<string, unknown> => readToml(statements.slice(1).join(''))

/** Puts `content` in the place of the `old` tables, or at the end. Removing what was appended gives back the original. */
export function replaceTables(tables: readonly Table[], old: readonly Table[], content = ''): string {
  let text = ''
  for (const table of tables) {
    if (table === old[0] && content) text += content
    else if (old.includes(table)) text = text.replace(/(?<=\n)\r?\n$/, '')
    text += table.statements.filter((statement) => !old.includes(table) || /^\s*(?:#|$)/.test(statement)).join('')
  }
  if (old.length > 0 || !content) return text
  return `${text}${text === '' ? '' : text.endsWith('\n') ? '\n' : '\n\n'}${content}`
}
