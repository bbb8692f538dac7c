/**
 * Splits Markdown into contiguous top-level blocks in linear time, per CommonMark 0.31 and GFM. Quotes and list items are
 * not split further.
 * Invariant: the output for a given text must never change, because unit ids contain the block index.
 */
import { type HtmlEnd, htmlAt } from './markdown-html.ts'
import {
  closesFence,
  type Fence,
  fenceAt,
  type Item,
  isBlank,
  isHeading,
  isQuote,
  isRule,
  isTableHead,
  isUnderline,
  itemAt,
  type Line,
  quotedFenceAt,
  readLine,
} from './markdown-lines.ts'

export type BlockKind = 'prose' | 'heading' | 'list' | 'quote' | 'code' | 'table' | 'math' | 'image' | 'html'

/** The range [`start`, `end`), in UTF-16 code units. */
export interface Block {
  readonly kind: BlockKind
  readonly start: number
  readonly end: number
  /** For code blocks, the content between the fences without the final line break. */
  readonly code?: string
  readonly language?: string
}

/** Lists with more characters are split into items. */
const longList = 2000

/** Returns at least one block. Blank lines join the preceding block; leading ones join the first. */
export const blocksOf = (text: string): Block[] => new Scanner(text).blocks()

/** A scanned block without surrounding blank lines. `items` holds the offsets of list items. */
interface ScannedBlock {
  kind: BlockKind
  end: number
  code?: string
  language?: string
  items?: number[]
}

class Scanner {
  readonly #text: string
  /** Per closing delimiter, the offset before which formulas are known to be unterminated. */
  readonly #openEnded = new Map<string, number>()

  constructor(text: string) {
    this.#text = text
  }

  blocks(): Block[] {
    const text = this.#text
    const blocks: Block[] = []
    let start = 0
    let at = this.#pastBlank(0)
    while (at < text.length) {
      const { kind, end: stop, items, ...code } = this.#take(readLine(text, at))
      const end = this.#pastBlank(stop)
      if (items && end - start > longList) {
        const cuts = [start, ...items.slice(1), end]
        for (let i = 1; i < cuts.length; i++) blocks.push({ kind, start: cuts[i - 1] ?? start, end: cuts[i] ?? end })
      } else blocks.push({ kind, start, end, ...code })
      start = at = end
    }
    return blocks.length > 0 ? blocks : [{ kind: 'prose', start: 0, end: text.length }]
  }

  /** The block that begins with `line`, which is not blank. */
  #take(line: Line): ScannedBlock {
    const text = this.#text
    if (line.indent > 3) return this.#indented(line)
    const fence = fenceAt(text, line)
    if (fence) return this.#fenced(line, fence)
    if (isHeading(text, line)) return { kind: 'heading', end: line.end }
    if (isQuote(text, line)) return this.#quote(line)
    if (isRule(text, line)) return { kind: 'prose', end: line.end }
    const item = itemAt(text, line)
    if (item) return this.#list(line, item)
    const html = htmlAt(text, line, false)
    if (html) return this.#html(line, html)
    const formula = this.#formulaEnd(line)
    if (formula !== undefined) return { kind: 'math', end: formula }
    if (isTableHead(text, line)) return this.#table(line)
    return this.#paragraph(line)
  }

  /** Whether `line` ends a paragraph that comes right before it. */
  #interrupts(line: Line): boolean {
    if (line.indent > 3) return false
    const text = this.#text
    // Nearly every line of a paragraph begins with a letter.
    if (!/[`~#>*+\-_0-9<$\\]/.test(text.charAt(line.content))) return false
    return (
      fenceAt(text, line) !== undefined ||
      isHeading(text, line) ||
      isQuote(text, line) ||
      isRule(text, line) ||
      itemAt(text, line)?.interrupts === true ||
      htmlAt(text, line, true) !== undefined ||
      this.#formulaEnd(line) !== undefined
    )
  }

  #paragraph(first: Line): ScannedBlock {
    const text = this.#text
    let last = first
    while (last.end < text.length) {
      const line = readLine(text, last.end)
      if (isBlank(line)) break
      if (isUnderline(text, line)) return { kind: 'heading', end: line.end }
      if (this.#interrupts(line) || isTableHead(text, line)) break
      last = line
    }
    return { kind: isImage(text, first.content, last.stop) ? 'image' : 'prose', end: last.end }
  }

  #fenced(opening: Line, fence: Fence): ScannedBlock {
    const text = this.#text
    const language = fence.language ? { language: fence.language } : {}
    let at = opening.end
    while (at < text.length) {
      const line = readLine(text, at)
      if (line.indent <= 3 && closesFence(text, line, fence)) {
        return { kind: 'code', end: line.end, code: codeOf(text.slice(opening.end, line.start), fence.indent), ...language }
      }
      at = line.end
    }
    return { kind: 'code', end: at, code: codeOf(text.slice(opening.end, at), fence.indent), ...language }
  }

  #indented(first: Line): ScannedBlock {
    const text = this.#text
    let end = first.end
    for (let at = end; at < text.length;) {
      const line = readLine(text, at)
      if (!isBlank(line) && line.indent < 4) break
      at = line.end
      if (!isBlank(line)) end = at
    }
    return { kind: 'code', end, code: codeOf(text.slice(first.start, end), 4) }
  }

  #quote(first: Line): ScannedBlock {
    const text = this.#text
    let last = first
    let fence = quotedFenceAt(text, first)
    while (last.end < text.length) {
      const line = readLine(text, last.end)
      if (isBlank(line)) break
      if (line.indent <= 3 && isQuote(text, line)) {
        const inner = quotedFenceAt(text, line)
        if (!fence) fence = inner
        else if (inner && inner.mark === fence.mark && inner.length >= fence.length) fence = undefined
      } else if (fence || this.#interrupts(line)) break
      last = line
    }
    return { kind: 'quote', end: last.end }
  }

  #list(first: Line, firstItem: Item): ScannedBlock {
    const text = this.#text
    const items = [first.start]
    let item = firstItem
    let fence = fenceAt(text, first, item.content)
    let end = first.end
    let blank = false
    for (let at = end; at < text.length;) {
      const line = readLine(text, at)
      at = line.end
      if (isBlank(line)) {
        blank = true
        continue
      }
      if (line.indent >= item.inside) {
        if (!fence) fence = fenceAt(text, line)
        else if (closesFence(text, line, fence)) fence = undefined
      } else {
        const next = isRule(text, line) ? undefined : itemAt(text, line)
        if (next && !(blank && next.mark !== item.mark)) {
          items.push(line.start)
          item = next
          fence = fenceAt(text, line, item.content)
        } else if (blank || next || fence || this.#interrupts(line)) break
      }
      blank = false
      end = at
    }
    return { kind: 'list', end, items }
  }

  #html(first: Line, ending: HtmlEnd): ScannedBlock {
    const text = this.#text
    if (ending !== 'blank') {
      ending.lastIndex = first.content
      const match = ending.exec(text)
      return { kind: 'html', end: match ? readLine(text, match.index).end : text.length }
    }
    let end = first.end
    while (end < text.length) {
      const line = readLine(text, end)
      if (isBlank(line)) break
      end = line.end
    }
    return { kind: 'html', end }
  }

  #table(head: Line): ScannedBlock {
    const text = this.#text
    let end = readLine(text, head.end).end
    while (end < text.length) {
      const line = readLine(text, end)
      if (isBlank(line) || this.#interrupts(line)) break
      end = line.end
    }
    return { kind: 'table', end }
  }

  /** End offset of a display formula (`$$ … $$` or `\[ … \]`) starting on this line, if it occupies whole lines. */
  #formulaEnd(line: Line): number | undefined {
    const text = this.#text
    const closing = text.startsWith('$$', line.content) ? '$$' : text.startsWith('\\[', line.content) ? '\\]' : undefined
    if (closing === undefined || line.content < (this.#openEnded.get(closing) ?? 0)) return undefined
    const found = text.indexOf(closing, line.content + 2)
    if (found >= 0) {
      const last = readLine(text, found + 2)
      if (isBlank(last)) return last.end
    }
    this.#openEnded.set(closing, found < 0 ? text.length : found)
    return undefined
  }

  #pastBlank(from: number): number {
    let at = from
    while (at < this.#text.length) {
      const line = readLine(this.#text, at)
      if (!isBlank(line)) break
      at = line.end
    }
    return at
  }
}

/** Strips the final line break and the fence's indentation. */
function codeOf(lines: string, indent: number): string {
  const code = lines.replace(/\r?\n$/, '')
  return indent === 0 ? code : code.replace(indent > 3 ? /^(?: {1,4}|\t)/gm : new RegExp(`^ {1,${indent}}`, 'gm'), '')
}

/** Whether a paragraph is one image, maybe itself a link, and nothing else. */
function isImage(text: string, from: number, to: number): boolean {
  const linked = text.startsWith('[![', from)
  if (!linked && !text.startsWith('![', from)) return false
  const image = text.slice(from, to).trimEnd()
  const middle = image.indexOf('](')
  if (middle < 0 || !image.endsWith(')')) return false
  let rest = image.slice(middle + 1)
  if (linked) {
    const outer = rest.indexOf(')](')
    if (outer < 0 || !isBracketed(rest.slice(0, outer + 1))) return false
    rest = rest.slice(outer + 2)
  }
  return isBracketed(rest)
}

/** Whether `text` is enclosed in one matching pair of parentheses. */
function isBracketed(text: string): boolean {
  let depth = 0
  for (let i = 0; i < text.length; i++) {
    const character = text.charAt(i)
    if (character === '(') depth++
    else if (character === ')' && --depth === 0) return i === text.length - 1
  }
  return false
}
