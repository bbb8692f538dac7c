/** Strips Markdown syntax from snippets. */
import { inlineTags, spacedLetter, unspaced } from './markdown-spans.ts'

export interface Snippet {
  readonly text: string
  /** [from, to) in UTF-16 code units, in order. */
  readonly marks: readonly (readonly [number, number])[]
}

/** Patterns to remove, keeping any capture group. Conservative: ambiguous text such as `2**3` and `__init__` stays. */
const syntaxPatterns: readonly RegExp[] = [
  // Fences, headings, quotes and table separators
  /^[ \t]*(?:```|~~~)[\w+-]*[ \t]*\n?/gm,
  /^ {0,3}#{1,6}[ \t]+/gm,
  /^ {0,3}(?:>[ \t]?)+/gm,
  /^[ \t]*\|?(?:[ \t]*:?-+:?[ \t]*\|)+(?:[ \t]*:?-+:?)?[ \t]*\n?/gm,
  // Rules
  /^ {0,3}(?:-{3,}|\*{3,}|_{3,})[ \t]*$/gm,
  // The boxes of a task list
  /(?<=^[ \t]{0,8}[-*+] )\[[ xX]\] /gm,
  // Links and pictures
  /!?\[([^[\]\n]{1,200})\]\((?:[^()\s]|\([^()\s]{0,200}\)){0,2000}(?:[ \t]+"[^"\n]{0,200}")?\)/g,
  // Links that the snippet's end or start cuts
  /!?\[([^[\]\n]{1,200})\]\((?:http[^()\s]*)?$/g,
  /(?<=^[^[\]\n]{0,200})\]\(http[^()\s]*\)/g,
  // Bold, strikethrough and emphasis at word boundaries
  /(?<![\p{L}\p{N}*~])(?:\*\*\*|\*\*|~~)(?=[\p{L}\p{N}"'“„«([`¿¡])/gu,
  /(?<=[\p{L}\p{N}"'”“»)\]`.,:;!?…%])(?:\*\*\*|\*\*|~~)(?![\p{L}\p{N}*~])/gu,
  /(?<![\p{L}\p{N}*\\])\*(?=[\p{L}\p{N}"'“([][^*\n]*[\p{L}\p{N}"'”)\].,:;!?]\*(?![\p{L}\p{N}*]))|(?<=(?<![\p{L}\p{N}*\\])\*[\p{L}\p{N}"'“([][^*\n]*[\p{L}\p{N}"'”)\].,:;!?])\*(?![\p{L}\p{N}*])/gu,
  // The same beside a script without spaces, and bold text with any marks at its ends
  new RegExp(String.raw`(?<=[${unspaced}])(?:\*{2,3}|~~)(?![*~])|(?<![*~])(?:\*{2,3}|~~)(?=[${unspaced}])`, 'gu'),
  new RegExp(String.raw`(?<!${spacedLetter}|\*)\*\*([^\s*](?:[^*\n]{0,300}[^\s*])?)\*\*(?!\*)`, 'gu'),
  // Formatting tags
  new RegExp(`<(?:${inlineTags})>([^<>\\n]{1,300})</(?:${inlineTags})>`, 'gi'),
  // Inline code
  /(?<!`)`([^`\n]{1,200})`(?!`)/g,
]

/** A row of a table, of which the start or the end may be cut off, or the end of one row and the start of the next. */
const tableRow = /^[ \t]*\|.*\|[ \t]*$|^\| .* \| | \| .* \|[ \t]*$|\|[ \t]*\n[ \t]*\|/m
const cellBorder = /(?<=^|[ \t])\|(?=$|[ \t])/gm

/** Strips syntax, preserving matched text and adjusting its ranges. */
export function stripMarkdown({ text, marks }: Snippet): Snippet {
  const out = new Uint8Array(text.length)
  const take = (from: number, to: number) => {
    if (!marks.some(([start, end]) => start < to && end > from)) out.fill(1, from, to)
  }
  for (const sign of syntaxPatterns)
    for (const { 0: whole, 1: kept, index } of text.matchAll(sign)) {
      const from = kept === undefined ? -1 : index + whole.indexOf(kept, whole.startsWith('<') ? whole.indexOf('>') : 0)
      if (kept === undefined) take(index, index + whole.length)
      // Remove both delimiters or neither.
      else if (
        !marks.some(([start, end]) => (start < from && end > index) || (end > from + kept.length && start < index + whole.length))
      ) {
        take(index, from)
        take(from + kept.length, index + whole.length)
      }
    }
  const cellEnds = new Set<number>()
  if (tableRow.test(text))
    for (const { index } of text.matchAll(cellBorder)) {
      const isFirst = /(?:^|\n)[ \t]*$/.test(text.slice(Math.max(0, index - 8), index))
      if (isFirst) take(index, index + (text[index + 1] === ' ' ? 2 : 1))
      else if (/^\|[ \t]*(?:$|\n(?![ \t]*\|))/.test(text.slice(index, index + 12))) take(index - 1, index + 1)
      else if (!marks.some(([start, end]) => start <= index && end > index)) cellEnds.add(index)
    }
  const places = new Uint32Array(text.length + 1)
  let plain = ''
  for (let at = 0; at < text.length; at++) {
    places[at] = plain.length
    if (!out[at]) plain += cellEnds.has(at) ? '·' : text[at]
  }
  places[text.length] = plain.length
  return { text: plain, marks: marks.map(([from, to]) => [places[from] ?? 0, places[to] ?? 0] as const) }
}

/** The start of `markdown` as one line without syntax, of at most `length` characters. */
export function plainLine(markdown: string, length: number): string {
  const { text } = stripMarkdown({ text: markdown.slice(0, 4 * length), marks: [] })
  const line = text.replace(/[\s\p{Cc}\ufffc]+/gu, ' ').trim()
  return (
    line.length <= length ? line : `${line.slice(0, length - 1).replace(/ \S{0,20}$|[\ud800-\udbff]$/, '')}…`
  ).toWellFormed()
}
