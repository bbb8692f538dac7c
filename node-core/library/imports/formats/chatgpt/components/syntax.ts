/** Parses an answer in ChatGPT's component language: Markdown with JSX-like tags, `{…}` expressions and `{#each}` blocks. */
import { type Expression, parseExpressionAt, tokenizer, tokTypes } from 'acorn'
import { attempt } from '../../../../../contract/attempt.ts'
import { codePattern } from '../../shared/markdown-lines.ts'

export interface Element {
  type: 'element'
  /** A tag's name, or `#each`, `#if`, `:else` or `@body`. */
  name: string
  /** What follows a block's name. */
  script: string
  attributes: Map<string, string | Expression | undefined>
  children: Piece[]
}
export type Piece = Element | { type: 'text' | 'code'; text: string } | { type: 'expression'; script: string }

const options = { ecmaVersion: 'latest' } as const
const MAX_DEPTH = 60
const MAX_SCRIPT_LENGTH = 50_000
/** Each brace that is never closed costs a scan of the text after it. */
const MAX_UNCLOSED = 50

export const expressionOf = (script: string): Expression | undefined =>
  attempt(() => parseExpressionAt(`(${script}\n)`, 0, options))

/** The offset of the brace that ends the script at `from`. */
function scriptEnd(source: string, from: number): number | undefined {
  const script = source.slice(from, from + MAX_SCRIPT_LENGTH)
  const byTokens = attempt(() => {
    let depth = 0
    for (const { type, start } of tokenizer(script, options))
      if (type === tokTypes.braceL || type === tokTypes.dollarBraceL) depth++
      else if (type === tokTypes.braceR && depth-- === 0) return from + start
    return undefined
  })
  if (byTokens !== undefined) return byTokens
  // A script that holds tags is not JavaScript.
  let depth = 0
  for (const { 0: brace, index } of script.matchAll(/[{}]/g))
    if (brace === '{') depth++
    else if (depth-- === 0) return from + index
  return undefined
}

const elementOf = (name: string, script = ''): Element => ({ type: 'element', name, script, attributes: new Map(), children: [] })
const formula = String.raw`\$\$[^$]{1,2000}\$\$|\\\([^\n]{1,500}?\\\)|\\\[[\s\S]{1,2000}?\\\]`
const marker = String.raw`\ue200[^\ue200\ue201]*\ue201`

export function parseComponents(source: string): Piece[] {
  const root = elementOf('')
  const open = [root]
  const closed = new Set(source.match(/(?<=<\/)[\w.-]+(?=>)/g))
  const next = new RegExp(
    String.raw`(?<code>${codePattern}|${formula}|${marker})|<\/(?<endTag>[\w.-]+)>|<(?<tag>[A-Za-z][\w.-]*)(?=[\s/>])|\{\/(?<endBlock>\w+)\}|\{(?<block>[#:@]\w+)?`,
    'gm',
  )
  let unclosed = 0
  let from = 0

  function endOf(start: number): number | undefined {
    const end = unclosed < MAX_UNCLOSED ? scriptEnd(source, start) : undefined
    if (end === undefined) unclosed++
    return end
  }

  /** Adds the text before `start` and the piece, and continues at `end`. */
  function take(start: number, end: number, piece?: Piece, opens = false): void {
    const { children } = open.at(-1) ?? root
    if (start > from) children.push({ type: 'text', text: source.slice(from, start) })
    if (piece) children.push(piece)
    if (opens && piece?.type === 'element' && open.length < MAX_DEPTH) open.push(piece)
    from = end
    next.lastIndex = end
  }

  function readTag(start: number, element: Element): void {
    const attribute = /\s*(?:(\/?>)|([\w:-]+)(?:=(?:"([^"]*)"|'([^']*)'|(\{)|([\w.%#-]+)))?)/y
    attribute.lastIndex = next.lastIndex
    for (let found = attribute.exec(source); found; found = attribute.exec(source)) {
      const [, ending, name = '', double, single, brace, bare] = found
      if (ending) {
        // `List<String>` in a sentence is text.
        const isTag = ending === '/>' || closed.has(element.name) || [...element.attributes.values()].some(Boolean)
        if (isTag) take(start, attribute.lastIndex, element, ending === '>')
        return
      }
      element.attributes.set(name, double ?? single ?? bare)
      if (!brace) continue
      const end = endOf(attribute.lastIndex)
      if (end === undefined) return
      element.attributes.set(name, expressionOf(source.slice(attribute.lastIndex, end)))
      attribute.lastIndex = end + 1
    }
  }

  function readScript(start: number, block: string | undefined): void {
    // Braces in a draft or a formula are text.
    if (!block && open.some(({ name }) => /^(?:WritingBlock|math)$/.test(name))) return
    const end = endOf(next.lastIndex)
    if (end === undefined) return
    const script = source.slice(next.lastIndex, end)
    take(start, end + 1, block ? elementOf(block, script.trim()) : { type: 'expression', script }, block?.startsWith('#'))
  }

  for (let found = next.exec(source); found; found = next.exec(source)) {
    const { code, tag, endTag, block, endBlock } = found.groups ?? {}
    if (code) take(found.index, next.lastIndex, { type: 'code', text: code })
    else if (tag) readTag(found.index, elementOf(tag))
    else if (endTag || endBlock) {
      const depth = open.findLastIndex(({ name }) => name === (endTag ?? `#${endBlock}`))
      if (depth < 1) continue
      take(found.index, next.lastIndex)
      open.length = depth
    } else readScript(found.index, block)
  }
  take(source.length, source.length)
  return root.children
}
