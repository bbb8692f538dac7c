/** Turns the edits and patches of coding agents into lines of a diff. Pure. */
// The package's index would put its other kinds of diff into the feed's script.
import { structuredPatch } from 'diff/lib/patch/create.js'
import { parsePatch } from 'diff/lib/patch/parse.js'

export interface FileChange {
  readonly path: string
  /** Each starts with `+`, `-`, a space, or `@` between hunks. */
  readonly lines: readonly string[]
  /** The whole content of a written file. */
  readonly written?: string
  readonly deleted?: boolean
}
export interface ChangedFile {
  readonly path: string
  readonly added: number
  readonly removed: number
  readonly deleted?: boolean | undefined
}

/** Diffing is quadratic in the number of changed lines. Beyond this, all old lines are shown as replaced. */
const MAX_EDIT_LENGTH = 600

const linesOf = (text: string): string[] => (text ? text.replace(/\r?\n$/, '').split(/\r?\n/) : [])
const ended = (text: string): string => (text === '' || text.endsWith('\n') ? text : `${text}\n`)
export const joinHunks = (hunks: readonly (readonly string[])[]): string[] =>
  hunks.flatMap((lines, index) => (index > 0 ? ['@', ...lines] : lines)).filter((line) => !line.startsWith('\\'))

/** The lines of one file's unified diff, whose counts need not be right. */
export function hunkLines(diff: string): string[] {
  const hunks = diff.replace(/^--- .*\n\+\+\+ .*\n/, '').split(/^@@.*\r?\n?/m)
  return joinHunks(hunks.map((hunk) => linesOf(hunk).filter((line) => /^[-+ ]/.test(line))).filter(({ length }) => length > 0))
}

export function replacementLines(before: string, after: string): string[] {
  const patch = structuredPatch('', '', ended(before), ended(after), '', '', { context: 3, maxEditLength: MAX_EDIT_LENGTH })
  if (patch) return joinHunks(patch.hunks.map(({ lines }) => lines))
  return [...linesOf(before).map((line) => `-${line}`), ...linesOf(after).map((line) => `+${line}`)]
}

export const writtenFile = (path: string, written: string): FileChange => ({
  path,
  written,
  lines: linesOf(written).map((line) => `+${line}`),
})

/** Reads OpenAI's `*** Begin Patch` format or a unified diff. Empty if `text` is neither. */
export function patchChanges(text: string): FileChange[] {
  if (/^\*\*\* (?:Add|Update|Delete) File: /m.test(text)) return agentPatch(text)
  try {
    return parsePatch(text)
      .filter(({ hunks }) => hunks.length > 0)
      .map(({ oldFileName = '', newFileName = '', hunks }) => ({
        path: (newFileName === '/dev/null' ? oldFileName : newFileName).replace(/^[ab]\//, ''),
        lines: joinHunks(hunks.map(({ lines }) => lines)),
        deleted: newFileName === '/dev/null',
      }))
  } catch {
    return []
  }
}

function agentPatch(text: string): FileChange[] {
  const [body = ''] = text.split(/^\*\*\* End Patch/m, 1)
  return body
    .split(/^\*\*\* (?=(?:Add|Update|Delete) File: )/m)
    .slice(1)
    .map((section) => {
      const [head = '', ...rest] = linesOf(section)
      const path = head.slice(head.indexOf(':') + 1).trim()
      if (head.startsWith('Add')) return writtenFile(path, rest.map((line) => line.slice(1)).join('\n'))
      const moved = rest.find((line) => line.startsWith('*** Move to: '))?.slice('*** Move to: '.length)
      const lines = rest
        .filter((line, index) => !line.startsWith('***') && !(index === 0 && line === '@@'))
        .map((line) => (line.startsWith('@@') ? line.slice(1) : /^[-+ ]/.test(line) ? line : ` ${line}`))
      return { path: moved ? `${path} → ${moved}` : path, lines, deleted: head.startsWith('Delete') }
    })
}

/** One entry per file, in the order of first change. */
export function totalChanges(changes: readonly FileChange[]): ChangedFile[] {
  return [...Map.groupBy(changes, ({ path }) => path)].map(([path, edits]) => {
    const count = (sign: string): number =>
      edits.reduce((sum, { lines }) => sum + lines.filter((line) => line[0] === sign).length, 0)
    return { path, added: count('+'), removed: count('-'), deleted: edits.at(-1)?.deleted }
  })
}
