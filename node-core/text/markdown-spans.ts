/**
 * Finds the formulas and inline code of Markdown before it is divided into blocks, because a formula's lines can look like a heading,
 * a list or table cells. Pure. Each pattern stops at the next opening delimiter, which keeps the search linear.
 */
import { codeBlocksIn } from './markdown-fences.ts'

export interface Span {
  kind: 'code' | 'formula' | 'display'
  start: number
  end: number
  /** Without the delimiters. */
  content: string
}

/** The scripts that put no space between a word and a mark, as the content of a character class. */
export const unspaced = String.raw`\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Hangul}\p{scx=Thai}`
/** A letter or a digit of any other script. Needs the flag `u`. */
export const spacedLetter = String.raw`(?:(?![${unspaced}])[\p{L}\p{N}])`

const candidates = new RegExp(
  [
    String.raw`(?<!\x60)(?<ticks>\x60+)(?!\x60)[^\n]*?(?<!\x60)\k<ticks>(?!\x60)`,
    String.raw`\\\((?:[^\\]|\\[^()])+\\\)`,
    String.raw`\\\[(?:[^\\]|\\[^[\]])+\\\]`,
    String.raw`(?<!\$)\$\$(?!\$)(?:[^$\\]|\\[\s\S]|\$(?!\$))+\$\$`,
    String.raw`(?<!\$|${spacedLetter})\$(?:[^$\\\n\x60]|\\.)+\$(?!\$|${spacedLetter})`,
    // A final answer is often boxed without any delimiters.
    String.raw`(?<boxed>\\boxed\{(?:[^{}\n]|\{[^{}\n]*\}){1,200}\})`,
    String.raw`(?<escape>\\.)`,
  ].join('|'),
  'gu',
)
const command = /\\[A-Za-z]{2}/
const price = new RegExp(String.raw`^\d[^\\]*[${unspaced}]`, 'u')
const containers = /^(?:[ \t>]|[-*+] |\d{1,9}[.)] )*/
/** How much of a line is read before a span. */
const LINE_START = 2000

function lineBefore(text: string, at: number): string {
  const near = text.slice(Math.max(0, at - LINE_START), at)
  return near.slice(near.lastIndexOf('\n') + 1)
}

export const isInTableRow = (text: string, at: number): boolean => lineBefore(text, at).replace(containers, '').startsWith('|')

/** Whether delimited text is a formula. A `$` can also start a price or a variable, and `\[` can be an escaped bracket. */
function isFormula(text: string, start: number, opening: string, content: string): boolean {
  if (opening === '$' && ((/^\s|\s$/.test(content) && !(/^ .* $/.test(content) && command.test(content))) || price.test(content)))
    return false
  if (opening === '\\[' && /^\d+$/.test(content)) return false
  if (!/[|\n]/.test(content)) return content.trim() !== ''
  const isTex = opening.startsWith('\\') || command.test(content)
  if (isInTableRow(text, start)) return !content.includes('\n') && (isTex || /^[^\d\s].*[(_^{]|^\|\S/.test(content))
  const startsLine = lineBefore(text, start).replace(containers, '') === ''
  if (/\n[ \t>]*\r?\n/.test(content)) return startsLine && opening !== '\\('
  return startsLine || isTex || !/\n\s*(?:[-*+#]|\d+[.)]) /.test(content)
}

/** In order. Code blocks have none. */
export function spansIn(text: string): Span[] {
  const spans: Span[] = []
  let from = 0
  for (const block of [...codeBlocksIn(text).blocks, undefined]) {
    const prose = text.slice(from, block?.open.start)
    candidates.lastIndex = 0
    for (let found = candidates.exec(prose); found; found = candidates.exec(prose)) {
      if (found.groups?.['escape']) continue
      const { 0: whole, index } = found
      const ticks = found.groups?.['ticks']
      const opening = ticks ?? /^(?:\\.|\$+)/.exec(whole)?.[0] ?? ''
      const content = whole.slice(opening.length, -opening.length)
      const place = { start: from + index, end: from + index + whole.length }
      if (ticks) spans.push({ kind: 'code', ...place, content })
      else if (found.groups?.['boxed']) spans.push({ kind: 'formula', ...place, content: whole })
      else if (!isFormula(prose, index, opening, content)) candidates.lastIndex = index + opening.length
      else {
        const isQuoted = content.includes('\n') && containers.exec(lineBefore(prose, index))?.[0].includes('>')
        const kind = opening === '$$' || opening === '\\[' ? 'display' : 'formula'
        spans.push({ kind, ...place, content: isQuoted ? content.replace(/\n[ \t]*>[ \t>]*/g, '\n') : content })
      }
    }
    from = block?.close?.end ?? text.length
  }
  return spans
}

/** The tags that are formatted, if they have no attributes. Those of lists count only in a table's cell. */
export const inlineTags = 'b|strong|i|em|u|s|del|sub|sup|small|mark|kbd'
export const listTags = 'ul|ol|li'
