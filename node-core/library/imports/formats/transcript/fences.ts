/**
 * Decides which speaker labels are inside a code block. Exporters do not escape fences, so a quoted file or an interrupted answer
 * upsets their pairing. They are therefore paired turn by turn, and a block reaches past a label only if a later turn closes it.
 */
import { type Fence, fencesIn, type MarkdownLine } from '../../../../text/markdown-lines.ts'

/** The lines from one possible label to the next. */
interface Section {
  start: number
  end: number
  fences: Fence[]
}

/** How many sections with unpaired fences one block may span. */
const MAX_SPANNED = 50

/** Applies a fence to the open blocks. With `nests`, one that names a language opens a block inside another. */
function pair(open: Fence[], next: Fence, nests = true): void {
  const inner = open.at(-1)
  if (!inner || (nests && next.language && next.fence === inner.fence)) open.push(next)
  else if (!next.language && next.fence.startsWith(inner.fence)) open.pop()
}

export function leftOpen(fences: readonly Fence[], nests = true): Fence[] {
  const open: Fence[] = []
  for (const next of fences) pair(open, next, nests)
  return open
}

/** The section that closes the open blocks, and its fences after that. */
function findClosing(open: Fence[], later: readonly Section[]): { section: Section; rest: Fence[] } | undefined {
  for (const section of later) {
    const depth = open.length
    for (const [at, next] of section.fences.entries()) {
      pair(open, next)
      if (open.length === 0) return { section, rest: section.fences.slice(at + 1) }
    }
    if (open.length > depth) break
  }
  return undefined
}

/** `fenced` is exact only for labels. `doubts` counts the blocks whose end had to be guessed. */
export function markQuotedLabels(
  text: readonly string[],
  isLabel: (at: number) => boolean,
): { lines: MarkdownLine[]; doubts: number } {
  const lines = text.map((line) => ({ line, fenced: false }))
  const starts = text.flatMap((_, at) => (at === 0 || isLabel(at) ? at : []))
  const unpaired = starts
    .map(
      (start, n): Section => ({ start, end: starts[n + 1] ?? text.length, fences: fencesIn(text.slice(start, starts[n + 1])) }),
    )
    .filter(({ fences }) => leftOpen(fences).length > 0)
  let doubts = 0
  let resumeAt = 0
  for (const [n, { start, end, fences }] of unpaired.entries()) {
    const open = leftOpen(fences)
    const ending = text
      .slice(Math.max(start, end - 6), end)
      .filter((line) => line.trim())
      .join('\n')
    // Tool output with an odd fence in it still ends with its own, just before the rule between turns.
    if (start < resumeAt || open.length === 0 || end === text.length || /```\s*\n---\s*$/.test(ending)) continue
    const isPlain = open[0]?.fence === '```'
    const closing =
      leftOpen(fences, false).length > 0 || open.length > 1 || /^(?:markdown|md)$/.test(open[0]?.language ?? '')
        ? findClosing(open, unpaired.slice(n + 1, n + 1 + MAX_SPANNED))
        : undefined
    if (!closing || (isPlain && /\n---\s*$/.test(ending))) doubts++
    if (!closing) continue
    resumeAt = closing.section.start
    closing.section.fences = closing.rest
    for (const inside of lines.slice(end, resumeAt + 1)) inside.fenced = true
  }
  return { lines, doubts }
}
