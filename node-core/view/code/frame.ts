/** The box around code and diffs, and the colouring of their text. */
import { createElement as h, type ReactNode } from 'react'
import type { Run } from './runs.ts'

/** Blocks with more lines start collapsed. */
export const LONG_CODE_LINES = 40
/** Longer code stays plain. In UTF-16 code units. */
export const LONGEST_HIGHLIGHTED = 200_000

export const CodeFrame = ({ label, tools, children }: { label: string; tools?: ReactNode; children?: ReactNode }): ReactNode =>
  h(
    'figure',
    { className: 'v-block' },
    h('figcaption', { className: 'v-bar' }, h('span', { className: 'v-label', dir: 'auto' }, label), tools),
    children,
  )

/** Colours `code`, which starts at `offset` in the text that `runs` describe. */
export function coloured(code: string, runs: readonly Run[] | undefined, offset = 0): ReactNode {
  if (!runs) return code
  const pieces: ReactNode[] = []
  let start = 0
  for (let index = runAt(runs, offset); start < code.length; index++) {
    const { end, kind } = runs[index] ?? { end: Number.POSITIVE_INFINITY, kind: '' }
    const piece = code.slice(start, end - offset)
    pieces.push(kind ? h('span', { key: start, className: `t-${kind.replace(/[^a-z]/g, '')}` }, piece) : piece)
    start = end - offset
  }
  return pieces
}

/** The index of the first run that ends after `offset`. */
function runAt(runs: readonly Run[], offset: number): number {
  let [low, high] = [0, runs.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((runs[middle]?.end ?? 0) <= offset) low = middle + 1
    else high = middle
  }
  return low
}

export function countLines(text: string): number {
  let count = 1
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++
  return count
}

/** The highlighter knows languages by their file extensions too. */
export const languageOfPath = (path: string): string | undefined => /(?:\.(\w{1,10})|makefile)$/i.exec(path)?.[0].replace('.', '')
