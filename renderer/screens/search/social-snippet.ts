import { type Snippet, stripMarkdown } from '../../components/format/strip-markdown.ts'

/** A break after a paragraph that has no closing punctuation, such as a title. */
const bareBreak = /(?<=[\p{L}\p{N}])\n{2,}(?=\S)/gu

function replaced({ text, marks }: Snippet, from: number, to: number, insert: string): Snippet {
  const moved = (at: number): number => (at <= from ? at : Math.max(at, to) - to + from + insert.length)
  return { text: text.slice(0, from) + insert + text.slice(to), marks: marks.map(([start, end]) => [moved(start), moved(end)]) }
}

/** A post's or message's snippet as one line. Its text starts with the title, which is left out unless it matched. */
export function socialSnippet(snippet: Snippet, title: string | null): Snippet {
  const lead = `${title}\n\n`
  const isRepeated = title && snippet.text.startsWith(lead) && snippet.marks.every(([from]) => from >= lead.length)
  const plain = stripMarkdown(isRepeated ? replaced(snippet, 0, lead.length, '') : snippet)
  const breaks = [...plain.text.matchAll(bareBreak)]
  return breaks.reduceRight((line, { 0: gap, index }) => replaced(line, index, index + gap.length, ' · '), plain)
}
