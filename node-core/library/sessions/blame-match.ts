/** Decides which edit wrote a line. Lines are compared as tokens, so indentation, quotes and line breaks do not count. Pure. */
import type { FileChange } from '../../text/tools/changes.ts'

/** The lines of a file's change as they stood afterwards. */
export interface Written {
  path: string
  /** Undefined stands between two hunks. */
  lines: ({ text: string; isNew: boolean; isSecret?: boolean } | undefined)[]
}
export interface Candidate<T> extends Written {
  source: T
  time: number
  isUndone: boolean
}
export type Verdict<T> = { source: T; path: string } | 'unknown' | 'common'

/** The weight that a line and its matching neighbours need together. The next three multiply it. */
const NEEDED = 18
const OTHER_NAME = 3
/** Plans and notes quote code that is written elsewhere. */
const OTHER_EXTENSION = 3
/** By the number of sides on which the edit has another line than the file. */
const DIFFERING_SIDES = [1, 3, 6]
/** A line counts for more when its neighbours are given, because they can then speak against a match. */
const AMONG_NEIGHBOURS = 1.5
/** A line that was written in this many places is called common. */
const COMMON = 3
const MAX_PLACES = 100
const NEIGHBOURS = 4

/** Formatters add and remove the punctuation that is left out here. Each token is followed by a space. */
export const tokensOf = (line: string): string =>
  (line.match(/[\p{L}\p{N}_]+|[^\s\p{L}\p{N}_,;'"`()]/gu) ?? []).map((token) => `${token} `).join('')
const sizeOf = (tokens: string): number => tokens.replaceAll(' ', '').length

/** `before` is the file that a write replaced. What it already had, or what an edit only moved or indented, is not new. */
export function writtenBy({ path, lines }: FileChange, before = ''): Written {
  const removed = lines.flatMap((line) => (line[0] === '-' ? line.slice(1) : []))
  const old = new Set([...removed, ...before.split('\n')].map(tokensOf))
  const kept = lines.filter((line) => line[0] !== '-')
  return {
    path: path.split(' → ').at(-1) ?? path,
    lines: kept.map((line) =>
      line[0] === '@' ? undefined : { text: line.slice(1), isNew: line[0] === '+' && !old.has(tokensOf(line.slice(1))) },
    ),
  }
}

/** A change's tokens as one text, with the line of each character. */
function flatten({ lines }: Written): { text: string; lineAt: number[] } {
  const lineAt = [-1]
  let text = ' '
  for (const [at, line] of lines.entries()) {
    // No line has a comma among its tokens, so nothing matches a secret one.
    text += line ? (line.isSecret ? ', ' : tokensOf(line.text)) : '\n '
    while (lineAt.length < text.length) lineAt.push(at)
  }
  return { text, lineAt }
}

function* occurrences(text: string, tokens: string): Generator<number> {
  if (tokens === '') return
  for (let at = text.indexOf(` ${tokens}`); at >= 0; at = text.indexOf(` ${tokens}`, at + 1)) yield at + 1
}

/** The numbers of the change's lines in which any of `wanted` occurs. */
export function touchedLines(written: Written, wanted: readonly string[]): number[] {
  const { text, lineAt } = flatten(written)
  const touched = new Set<number>()
  for (const tokens of new Set(wanted.map(tokensOf)))
    for (const at of occurrences(text, tokens))
      for (let line = lineAt[at] ?? 0; line <= (lineAt[at + tokens.length - 1] ?? 0); line++) touched.add(line)
  return [...touched]
}

/** How many of the two paths' last names agree. */
export function sharedNames(a: string, b: string): number {
  const [first = [], second = []] = [a, b].map((path) => path.split(/[\\/]/).reverse())
  const differs = first.findIndex((name, at) => name !== second[at])
  return differs < 0 ? first.length : differs
}

const extensionOf = (path: string): string | undefined => /\.\w+$/.exec(path)?.[0]

interface Wanted {
  tokens: string
  /** Its characters, divided among the places where it was written. */
  weight: number
}

/** The weight of the neighbours on one side that match too, and whether the edit then has another line than the file. */
function extend(text: string, from: number, neighbours: readonly Wanted[], step: 1 | -1): { weight: number; differs: boolean } {
  let [at, total] = [from, 0]
  for (const { tokens, weight } of neighbours) {
    const isEdge = step === 1 ? at >= text.length || text[at] === '\n' : at <= 1 || text[at - 2] === '\n'
    if (step === 1 ? !text.startsWith(tokens, at) : !text.endsWith(` ${tokens}`, at)) return { weight: total, differs: !isEdge }
    at += step * tokens.length
    total += weight
  }
  return { weight: total, differs: false }
}

/** One verdict for each of `lines`, which follow each other in the file at `path`. */
export function attribute<T>(path: string, lines: readonly string[], candidates: readonly Candidate<T>[]): Verdict<T>[] {
  const flat = candidates.map((one) => ({ ...one, ...flatten(one), names: Math.min(2, sharedNames(one.path, path)) }))
  const wanted = lines.map(tokensOf).map((tokens) => {
    const found = flat.flatMap((one) =>
      [...occurrences(one.text, tokens).take(MAX_PLACES)].flatMap((at) => {
        const end = at + tokens.length
        const [first = 0, last = 0] = [one.lineAt[at], one.lineAt[end - 1]]
        const isWhole = one.lineAt[at - 1] !== first && one.lineAt[end] !== last
        return one.lines.slice(first, last + 1).some((line) => line?.isNew) ? { one, at, end, isWhole } : []
      }),
    )
    // A fork of a session repeats its edits.
    const places = new Set(found.map(({ one, at }) => `${one.time} ${at}`)).size
    return { tokens, found, places, weight: sizeOf(tokens) / Math.max(1, places) }
  })
  return wanted.map(({ tokens, found, places, weight }, line) => {
    const above = wanted
      .slice(0, line)
      .filter((one) => one.tokens)
      .slice(-NEIGHBOURS)
      .reverse()
    const below = wanted
      .slice(line + 1)
      .filter((one) => one.tokens)
      .slice(0, NEIGHBOURS)
    const own = above.length + below.length > 0 ? AMONG_NEIGHBOURS * weight : weight
    const matches = found.map(({ one, at, end, isWhole }) => {
      const sides = [extend(one.text, at, above, -1), extend(one.text, end, below, 1)]
      const support = sides.reduce((total, side) => total + side.weight, 0)
      const doubt =
        (one.names === 0 ? OTHER_NAME : 1) *
        (extensionOf(one.path) === extensionOf(path) ? 1 : OTHER_EXTENSION) *
        (DIFFERING_SIDES[sides.filter(({ differs }) => differs).length] ?? 1)
      return { one, support, isEnough: support + (isWhole || support > 0 ? own : own / 2) >= NEEDED * doubt }
    })
    const [best] = matches
      .filter(({ isEnough }) => isEnough)
      .sort(
        (a, b) =>
          Number(a.one.isUndone) - Number(b.one.isUndone) ||
          b.one.names - a.one.names ||
          b.support - a.support ||
          a.one.time - b.one.time,
      )
    if (best) return { source: best.one.source, path: best.one.path }
    return places >= COMMON || sizeOf(tokens) < NEEDED ? 'common' : 'unknown'
  })
}
