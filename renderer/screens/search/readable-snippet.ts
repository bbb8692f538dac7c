import { type Snippet, stripMarkdown } from '../../../node-core/text/strip-markdown.ts'

/** The end of a formula whose start was cut off, a display formula that may be cut off, or an inline formula. */
const formula =
  /^(?=[^$\n]*\\[a-z]{2})[^$\n]*(?:\s?\$\$(?=\n\n|$)|[^$\s]\$(?=[\s.,]|$))|\$\$[^$]+(?:\$\$|$)|\\\[[\s\S]+?(?:\\\]|$)|\\\(.+?\\\)|\$(?! )[^$\n]*[^$\s]\$(?![\w{(])/g
/** A formula with one of these needs typesetting to be read. */
const command = /\\[a-z]{2}|[\^_]\{/i
/** A formula that can be read without its delimiters, such as `$n$` or `\(5\%\)`. */
const simple = /^(?:\$\$?|\\[([])((?:[^$\\]|\\%)+)(?:\$\$?|\\[)\]])$/

/** A list item's mark, with the line break before it. */
const listMark = /(?:^|\s*\n)[ \t]*(?:[-*+•]|\d{1,2}[.)])(?:[ \t]+|$)/g
const address = /\bhttps?:\/\/(?:www\.)?([\w.:-]*\w)(?:[/?#](?:[^\s<>"'`]*[^\s<>"'`.,;:!?)\]])?)?/g

export function replaced({ text, marks }: Snippet, from: number, to: number, insert: string): Snippet {
  const moved = (at: number): number => (at <= from ? at : Math.max(at, to) - to + from + insert.length)
  return { text: text.slice(0, from) + insert + text.slice(to), marks: marks.map(([start, end]) => [moved(start), moved(end)]) }
}

/** Replaces what `pattern` finds, except where the search matched. */
function replacedAll(snippet: Snippet, pattern: RegExp, insert: (found: RegExpExecArray) => string): Snippet {
  return [...snippet.text.matchAll(pattern)].reduceRight((readable, found) => {
    const end = found.index + found[0].length
    const isMatched = snippet.marks.some(([from, to]) => from < end && to > found.index)
    return isMatched ? readable : replaced(readable, found.index, end, insert(found))
  }, snippet)
}

/** A snippet without Markdown syntax, formulas' source or the paths of addresses. What the search matched is kept as it is. */
export function readableSnippet(snippet: Snippet, placeholder: string): Snippet {
  const spoken = replacedAll(snippet, formula, ([source]) =>
    command.test(source) ? placeholder : (simple.exec(source)?.[1]?.replaceAll('\\%', '%').trim() ?? source),
  )
  const plain = replacedAll(stripMarkdown(spoken), address, ([, host = '']) => host)
  // A snippet is shown as one line, so items need something between them.
  return replacedAll(plain, listMark, ({ index, input }) =>
    index === 0 ? '' : /[:.!?]/.test(input[index - 1] ?? '') ? ' ' : ' · ',
  )
}
