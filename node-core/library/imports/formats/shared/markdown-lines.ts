/** Reads Markdown transcripts by line. */

import { elementLimit } from '../../reading/limits.ts'
import { decode } from '../../reading/text.ts'
import type { ExportFile } from '../format.ts'

export interface MarkdownLine {
  line: string
  /** Whether the line is inside a fenced code block, where nothing is a heading. */
  fenced: boolean
}

/** Error: `import-too-large`. */
export const markdownText = async (file: ExportFile, signal: AbortSignal): Promise<string> =>
  decode(await file.bytes(elementLimit, signal)).replace(/\r\n?/g, '\n')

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

/** Matches a fenced block or inline code. It needs the `m` flag. */
export const codePattern = String.raw`^[ \t>]*(?:(?:[-*]|\d+\.) )?(?<fence>\x60{3,20}|~{3,20})[^\x60\n]*\n[\s\S]*?(?:^[ \t>]*\k<fence>[\x60~]*(?=[ \t\r]*$|<)|(?![\s\S]))|\x60\x60[^\n]{1,500}?\x60\x60|\x60[^\x60\n]+\x60`
const code = new RegExp(codePattern, 'gm')

/** Whether the pattern matches outside code. */
export const proseMatches = (markdown: string, pattern: RegExp): boolean =>
  pattern.test(markdown) && pattern.test(markdown.replace(code, ''))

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
