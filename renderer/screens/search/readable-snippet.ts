import { type Snippet, stripMarkdown } from '../../components/format/strip-markdown.ts'

/** The end of a formula whose start was cut off, a display formula that may be cut off, or an inline formula. */
const formula =
  /^(?=[^$\n]*\\[a-z]{2})[^$\n]*(?:\s?\$\$(?=\n\n|$)|[^$\s]\$(?=[\s.,]|$))|\$\$[^$]+(?:\$\$|$)|\\\[[\s\S]+?(?:\\\]|$)|\\\(.+?\\\)|\$(?! )[^$\n]*[^$\s]\$(?![\w{(])/g
/** A formula with one of these needs typesetting to be read. */
const command = /\\[a-z]{2}|[\^_]\{/i
/** A formula that can be read without its dollar signs, such as `$n$`. */
const simple = /^(\$\$?)([^$\\]+)\1$/

export function replaced({ text, marks }: Snippet, from: number, to: number, insert: string): Snippet {
  const moved = (at: number): number => (at <= from ? at : Math.max(at, to) - to + from + insert.length)
  return { text: text.slice(0, from) + insert + text.slice(to), marks: marks.map(([start, end]) => [moved(start), moved(end)]) }
}

/** A snippet without Markdown syntax or formulas' source. A formula in which the search matched is kept as it is. */
export function readableSnippet(snippet: Snippet, placeholder: string): Snippet {
  let readable = snippet
  for (const { 0: source, index } of [...snippet.text.matchAll(formula)].reverse()) {
    const end = index + source.length
    if (snippet.marks.some(([from, to]) => from < end && to > index)) continue
    readable = replaced(readable, index, end, command.test(source) ? placeholder : (simple.exec(source)?.[2]?.trim() ?? source))
  }
  return stripMarkdown(readable)
}
