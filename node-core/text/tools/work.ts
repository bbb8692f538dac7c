/** `file:PATH` and `commit:HASH` in a query, and the tool calls that satisfy them. Pure. */
import { summaryNames } from './shared-summary.ts'
import { pairResults, stepOf, type ToolUnit } from './steps.ts'

export interface WorkCondition {
  kind: 'file' | 'commit'
  value: string
}

/** Git prints at least this much of a hash. */
const SHORT_HASH = 7
const MAX_CONDITIONS = 4
const operator = /(?<!\S)(file|commit):(?!\/\/)(?:"([^"]+)"|([^\s"]+))/gi
const withSlashes = (path: string): string => path.replaceAll('\\', '/').replace(/^\.\//, '')

/** Splits the conditions from the other words. `commit:` with anything but a hash stays a word. */
export function splitWorkQuery(query: string): { conditions: WorkCondition[]; rest: string } {
  const conditions: WorkCondition[] = []
  const rest = query.replace(operator, (whole, name: string, quoted?: string, bare?: string) => {
    const value = quoted ?? bare ?? ''
    const isFile = name.toLowerCase() === 'file'
    if (conditions.length === MAX_CONDITIONS || !(isFile ? /[\p{L}\p{N}]/u : /^[\da-f]{7,64}$/i).test(value)) return whole
    conditions.push(isFile ? { kind: 'file', value: withSlashes(value) } : { kind: 'commit', value: value.toLowerCase() })
    return ''
  })
  return { conditions, rest: rest.trim() }
}

/** Words that the text of a matching session must have, as a query for the index. A call may give less of a path than the user. */
export const wordsOf = ({ kind, value }: WorkCondition): string =>
  kind === 'file' ? `"${value.split('/').findLast(Boolean)}"` : `${value.slice(0, SHORT_HASH)}*`

const committing = /\bgit\b[^\n|;&]{0,300}?\s(?:commit|cherry-pick|revert|merge)\b/
/** Some agents return a command's output inside JSON, where a line break is `\n`. */
const commitLine = /(?:^|\\n|"output": ?")(\[[^\]\n]{1,300} ([\da-f]{7,64})\](?:(?!\\n)[^\n]){0,200})/gm
/** After `git commit -q`, the first hash that `git log` or `git rev-parse` prints. */
const printedHash = /(?:^|\\n)(?:commit )?(([\da-f]{7,64}))(?=\s|\\n|$)/m

/** The commits that a command made, each with git's line about it. */
export function commitsIn(command: string, output: string): { hash: string; subject: string; line: string }[] {
  const at = command.search(committing)
  if (at < 0) return []
  const lines: RegExpExecArray[] = [...output.matchAll(commitLine)]
  const isQuiet = /\s(?:-q\w*|--quiet)\b[\s\S]*\bgit (?:log|rev-parse)\b/.test(command.slice(at))
  const printed = lines.length === 0 && isQuiet && printedHash.exec(output)
  return (printed ? [printed] : lines).map(([, line = '', hash = '']) => ({
    hash,
    subject: printed ? '' : line.slice(line.indexOf(']') + 1).trim(),
    line,
  }))
}

const commitIn = (command: string, output: string, wanted: string): string | undefined =>
  commitsIn(command, output).find(({ hash }) => hash.startsWith(wanted) || wanted.startsWith(hash))?.line

/** Whole names must match, from the end. A relative path in a call matches any longer one. */
function isSameFile(changed: string, wanted: string): boolean {
  const path = withSlashes(changed)
  return path === wanted || path.endsWith(`/${wanted}`) || wanted.endsWith(`/${path}`)
}

/** The first call that changed the file or made the commit, with the path or git's line about the commit. A post's summary counts too. */
export function findWork<T extends ToolUnit>(
  units: readonly T[],
  { kind, value }: WorkCondition,
): { unit: T; text: string } | undefined {
  const results = pairResults(units)
  for (const unit of units) {
    const step = unit.kind === 'tool-call' ? stepOf(unit) : undefined
    const result = results.get(unit)
    let text: string | undefined
    if (kind === 'commit' && step?.kind === 'shell') text = commitIn(step.command, result?.text ?? '', value)
    else if (kind === 'file' && step?.kind === 'edit' && !result?.error)
      text = step.changes.flatMap(({ path }) => path.split(' → ')).find((path) => isSameFile(path, value))
    else if (unit.name === summaryNames[kind])
      text = unit.text.split('\n').find((line) => {
        const [hash = ''] = line.split(' ', 1)
        return kind === 'file'
          ? isSameFile(line.replace(/ \+\d+ −\d+$/, ''), value)
          : hash.length >= SHORT_HASH && (hash.startsWith(value) || value.startsWith(hash))
      })
    if (text) return { unit, text }
  }
  return undefined
}
