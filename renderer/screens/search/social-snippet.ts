import type { Snippet } from '../../../node-core/text/strip-markdown.ts'
import { readableSnippet, replaced } from './readable-snippet.ts'

/** A break after a paragraph that has no closing punctuation, such as a title. */
const bareBreak = /(?<=[\p{L}\p{N}])\n{2,}(?=\S)/gu

/** A post's or message's snippet as one line. Its text starts with the title, which is left out unless it matched. */
export function socialSnippet(snippet: Snippet, title: string | null, formulaPlaceholder: string): Snippet {
  const lead = `${title}\n\n`
  const isRepeated = title && snippet.text.startsWith(lead) && snippet.marks.every(([from]) => from >= lead.length)
  const plain = readableSnippet(isRepeated ? replaced(snippet, 0, lead.length, '') : snippet, formulaPlaceholder)
  const breaks = [...plain.text.matchAll(bareBreak)]
  return breaks.reduceRight((line, { 0: gap, index }) => replaced(line, index, index + gap.length, ' · '), plain)
}
