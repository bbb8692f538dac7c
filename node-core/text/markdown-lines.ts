/** Splits Markdown into lines, and marks those inside code blocks. */

export interface MarkdownLine {
  line: string
  /** Whether the line is inside a fenced code block, where nothing is a heading. */
  fenced: boolean
}

export interface Fence {
  fence: string
  /** The index of its line. */
  at: number
  language: string
}

export const fencesIn = (lines: readonly string[]): Fence[] =>
  lines.flatMap((line, at) => {
    const fence = /^ {0,3}(`{3,}(?!.*`)|~{3,})/.exec(line.slice(0, 200))?.[1]
    return fence ? { fence, at, language: line.trim().slice(fence.length) } : []
  })

/**
 * A fence that is never closed, as in an interrupted answer, is ignored. `findsStray` also ignores one that only a later code
 * block would close: a block is stray if another opens inside it, unless it may be Markdown that quotes code.
 */
export function markdownLines(markdown: string, { findsStray = false } = {}): MarkdownLine[] {
  const lines = markdown.split(/\r\n?|\n/).map((line) => ({ line, fenced: false }))
  const fences = fencesIn(lines.map(({ line }) => line))
  const mayQuoteCode = (language: string): boolean => fences.length % 2 === 0 && /^\s*(?:markdown|mdx?|te?xt)?$/i.test(language)
  let open: Fence | undefined
  for (const next of fences) {
    if (!open || (findsStray && next.language && next.fence === open.fence && !mayQuoteCode(open.language))) open = next
    else if (next.fence.startsWith(open.fence) && !next.language) {
      for (const inside of lines.slice(open.at, next.at)) inside.fenced = true
      open = undefined
    }
  }
  return lines
}
