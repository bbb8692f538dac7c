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

/** A fence that is never closed, as in an interrupted answer, is ignored. */
export function markdownLines(markdown: string): MarkdownLine[] {
  const lines = markdown.split(/\r\n?|\n/).map((line) => ({ line, fenced: false }))
  let open: { fence: string; at: number } | undefined
  for (const [at, { line }] of lines.entries()) {
    const fence = /^ {0,3}(`{3,}(?!.*`)|~{3,})/.exec(line.slice(0, 200))?.[1]
    if (!fence) continue
    if (!open) open = { fence, at }
    else if (fence.startsWith(open.fence) && line.trim() === fence) {
      for (const inside of lines.slice(open.at, at)) inside.fenced = true
      open = undefined
    }
  }
  return lines
}
