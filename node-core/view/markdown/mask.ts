/**
 * Hides from the parser what it would misread. Each character is replaced by one Unicode noncharacter, so that the positions in the
 * tree are those of the source. Pure.
 */
import { standInLikeLink } from '../../contract/social/stand-ins.ts'
import { linksBeforeText } from '../../text/links.ts'
import { codeBlocksIn, type FenceLine } from '../../text/markdown-fences.ts'
import { isInTableRow, type Span, spacedLetter, spansIn } from '../../text/markdown-spans.ts'

/** A formula or an address, which the parser takes as a whole. */
export interface Piece extends Omit<Span, 'kind'> {
  kind: 'formula' | 'display' | 'address'
}

/** In the masked text, a piece becomes {@link PIECE}, a character for its number, and {@link FILLER} up to its length. */
export const PIECE = 0xfdd2
export const FILLER = 0xfdd3
export const FIRST_NUMBER = 0x4e00
const MAX_PIECES = 20_000
/** Each of these has a noncharacter of its own, which the parser takes for a letter. */
const maskable = '|`~ :.,;!?)%"”*_[]'
const FIRST_MASK = 0xfdd4
const reserved = /[\ufdd2-\ufdef]/g
const masks = /\ufdd2(.)\ufdd3+|[\ufdd4-\ufdef]/g

/**
 * Parsing takes quadratic time in a paragraph's emphasis marks and brackets, so those beyond `paragraph` become plain text. Each
 * list item or table row counts as a paragraph. The parser may not agree, so `lines` also limits such lines together.
 */
const MAX_DELIMITERS = { paragraph: 400, lines: 3000 } as const
const delimiter = /\*+|_+|~+|[[\]]|\n[ \t>]*(?:\r?\n|\|(?=.*\|)|[-*+] (?=\S)|\d{1,9}[.)] (?=\S))/g

/** At each word after an open bracket, the parser looks back to it. A bracket that stays open for more characters is text. */
const MAX_LABEL = 2000

function longOpenBrackets(prose: string): number[] {
  const open: number[] = []
  const long: number[] = []
  for (const { 0: found, index } of prose.matchAll(/\\.|[[\]]/g)) {
    if (found === '[') open.push(index)
    const start = found === ']' ? open.pop() : undefined
    if (start !== undefined && index - start > MAX_LABEL) long.push(start)
  }
  return [...long, ...open.filter((start) => prose.length - start > MAX_LABEL)]
}

/** Bold text that CommonMark refuses, because it ends with a space, or with a mark right before a letter. */
const looseEnd = new RegExp(String.raw`^(?: \*\*(?![\p{L}\p{N}*])|[:.,;!?)%"”]\*\*${spacedLetter})`, 'u')

export interface Masked {
  text: string
  pieces: readonly Piece[]
  /** Restores what was hidden in a value of the tree. */
  unmask(value: string): string
}

export function mask(source: string): Masked {
  const characters = source.replace(reserved, '\ufffd').split('')
  const pieces: Piece[] = []
  const hide = (start: number, end: number, only = maskable): void => {
    for (let at = start; at < end; at++) {
      const character = characters[at] ?? ''
      if (only.includes(character)) characters[at] = String.fromCharCode(FIRST_MASK + maskable.indexOf(character))
    }
  }
  const add = (piece: Piece): void => {
    if (pieces.length >= MAX_PIECES) return
    characters.fill(String.fromCharCode(FILLER), piece.start, piece.end)
    characters[piece.start] = String.fromCharCode(PIECE)
    characters[piece.start + 1] = String.fromCharCode(FIRST_NUMBER + pieces.push(piece) - 1)
  }
  const hideFence = (fence: FenceLine | undefined): void => fence && hide(fence.start, fence.start + 1)

  const { blocks, strays } = codeBlocksIn(source)
  for (const { open, close } of blocks.flatMap(({ nested }) => nested)) [open, close].forEach(hideFence)
  for (const { start, end } of strays) characters.fill(' ', start, end)
  const code: { start: number; end: number }[] = blocks.map(({ open, close }) => ({
    start: open.start,
    end: close?.end ?? source.length,
  }))
  for (const span of spansIn(source)) {
    if (span.kind !== 'code') add({ ...span, kind: span.kind })
    else code.push(span)
    if (span.kind === 'code' && span.content.includes('|') && isInTableRow(source, span.start))
      for (const { index } of source.slice(span.start, span.end).matchAll(/(?<!\\)\|/g))
        hide(span.start + index, span.start + index + 1)
  }

  // The remaining rules look only at prose.
  const withoutCode = [...characters]
  for (const { start, end } of code) withoutCode.fill('`', start, end)
  const prose = withoutCode.join('')
  for (const { start, end } of linksBeforeText(prose)) add({ kind: 'address', start, end, content: prose.slice(start, end) })
  for (const { 0: found, index } of prose.matchAll(standInLikeLink)) hide(index, index + found.length, '[]')
  for (const { 0: found, index } of prose.matchAll(/“[^“”\n]{1,200}”/g))
    if (found.includes('|') && !found.includes('\\|') && isInTableRow(prose, index)) hide(index, index + found.length, '|')
  for (const { 0: found, index } of prose.matchAll(/\*\*[^\s*][^*\n]*\*\*/g)) {
    const last = index + found.length - 3
    if (looseEnd.test(prose.slice(last, last + 5)) && !/[A-Za-z\d]/.test(prose[index - 1] ?? '')) hide(last, last + 1)
  }
  const counts = { paragraph: 0, lines: 0 }
  for (const { 0: found, index } of prose.matchAll(delimiter)) {
    if (found.startsWith('\n')) counts.paragraph = 0
    else if (++counts.paragraph + found.length > MAX_DELIMITERS.paragraph || ++counts.lines > MAX_DELIMITERS.lines)
      hide(index, index + found.length)
    if (found.endsWith('\n')) counts.lines = 0
  }
  const unhidden = prose.replace(/[[\]]/g, (bracket, at: number) => characters[at] ?? bracket)
  for (const at of longOpenBrackets(unhidden)) hide(at, at + 1)

  const original = (found: string, number: string | undefined): string => {
    const piece = number && pieces[number.charCodeAt(0) - FIRST_NUMBER]
    return piece ? source.slice(piece.start, piece.end) : maskable.charAt(found.charCodeAt(0) - FIRST_MASK)
  }
  return { text: characters.join(''), pieces, unmask: (value) => value.replace(masks, original) }
}
