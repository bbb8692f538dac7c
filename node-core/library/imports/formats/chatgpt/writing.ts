/** ChatGPT wraps a draft in a `:::writing{…}` directive, which it shows as a card. */
import { markdownLines } from '../../../../text/markdown-lines.ts'

/** Replaces each directive with its subject or title, if it has one, and its text. */
export function withoutWritingBlocks(markdown: string): string {
  if (!markdown.includes(':::writing')) return markdown
  const lines: string[] = []
  let open = false
  for (const { line, fenced } of markdownLines(markdown)) {
    const start = fenced ? null : /^\s*:::writing(\{(?:"[^"]*"|[^"}])*\}|\s*$)(.*)/.exec(line)
    if (start) {
      const heading = /\b(?:subject|title)="([^"]+)"/.exec(start[1] ?? '')?.[1]
      if (heading) lines.push(`**${heading}**`, '')
      open = true
    }
    const rest = start ? (start[2] ?? '').trim() : line
    const closes = open && !fenced && rest.trimEnd().endsWith(':::')
    const kept = closes ? rest.trimEnd().slice(0, -3) : rest
    if (kept !== '' || !(start || closes)) lines.push(kept)
    if (closes) open = false
  }
  return lines.join('\n')
}
