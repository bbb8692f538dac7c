/**
 * Converts remote HTML to Markdown, so that no remote markup is stored or shown. Only text, basic formatting and HTTP(S)
 * links survive. Input length and tag count are capped, which bounds the time taken.
 */

import { Parser } from 'htmlparser2'
import { MarkdownConverter } from '../../../text/html-to-markdown.ts'
import { webUrl } from '../vocabulary.ts'

interface Element {
  name: string
  attributes: Record<string, string>
  children: (Element | string)[]
}

export const MAX_HTML_LENGTH = 100_000
const MAX_TAGS = 4000
const MAX_IMAGES = 16
const MAX_DEPTH = 12
const dropped = new Set(['script', 'style', 'template', 'iframe', 'object', 'svg', 'head', 'title', 'textarea', 'noscript', 'rp'])
const blocks = /^(?:p|div|h[1-6]|li|table|section|article|details|summary|figure|hr|dt|dd)$/
const allowed = /^(?:strong|b|em|i|del|s|br|ul|ol|li|blockquote)$/

export function remoteHtmlToMarkdown(html: string): string {
  const converter = new MarkdownConverter({ strict: true })
  convert(parse(html), converter)
  return converter.finish()
}

export function htmlToText(html: string): string {
  return plain(parse(html))
    .replace(/\n{3,}/g, '\n\n')
    .trim()
}

/** The pictures in the text, without emoji. */
export function imagesIn(html: string): { url: string; alt: string }[] {
  const collect = (node: Element | string): { url: string; alt: string }[] => {
    if (typeof node === 'string') return []
    const { src, alt = '', class: classes = '' } = node.attributes
    const url = node.name === 'img' && !/emoji|smil/i.test(classes) && !/^:\w+:$/.test(alt) && webUrl(src)
    return url ? [{ url, alt }] : node.children.flatMap(collect)
  }
  return /<img/i.test(html) ? collect(parse(html)).slice(0, MAX_IMAGES) : []
}

function parse(html: string): Element {
  let end = -1
  for (let tags = 0; tags <= MAX_TAGS; tags++) {
    end = html.indexOf('<', end + 1)
    if (end < 0) break
  }
  const length = Math.min(end < 0 ? html.length : end, MAX_HTML_LENGTH - 1)
  const root: Element = { name: '', attributes: {}, children: [] }
  const open = [root]
  new Parser({
    onopentag(name, attributes) {
      const parent = open.at(-1) ?? root
      const element: Element = { name: name === 'strike' ? 's' : name, attributes, children: [] }
      if (dropped.has(name)) open.push(element)
      else if (open.length > MAX_DEPTH) open.push(parent)
      else {
        parent.children.push(element)
        open.push(element)
      }
    },
    ontext(text) {
      const { children } = open.at(-1) ?? root
      const before = typeof children.at(-1) === 'string' ? children.pop() : ''
      children.push(before + text.replace(/[^\P{Cc}\n\t]/gu, ''))
    },
    onclosetag() {
      if (open.length > 1) open.pop()
    },
  }).end(html.slice(0, length))
  if (length < html.length) root.children.push('…')
  return root
}

function plain(node: Element | string): string {
  if (typeof node === 'string') return node
  if (node.name === 'rt') return node.children.map(plain).join('').trim().replace(/.+/s, '($&)')
  return node.name === 'br' ? '\n' : node.children.map(plain).join('') + (blocks.test(node.name) ? '\n\n' : '')
}

const SCRIPT_CHARACTERS = '0123456789+-−=()n'
const scripts = { sup: { mark: '^', forms: '⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼⁽⁾ⁿ' }, sub: { mark: '_', forms: '₀₁₂₃₄₅₆₇₈₉₊₋₋₌₍₎ₙ' } } as const

/** Markdown has no superscript or subscript: `x<sup>2</sup>` becomes `x²`, and `e<sup>ix</sup>` becomes `e^(ix)`. */
function script(text: string, tag: keyof typeof scripts): string {
  const { mark, forms } = scripts[tag]
  const converted = [...text].map((character) => forms[SCRIPT_CHARACTERS.indexOf(character)])
  return converted.every(Boolean) ? converted.join('') : converted.length === 1 ? mark + text : `${mark}(${text})`
}

/** The TeX source that comes with a MathML formula. The formula's own text would read `x2` for `x^2`. */
function texOf(node: Element | string): string | undefined {
  if (typeof node === 'string') return undefined
  const isTex = node.name === 'annotation' && /tex$/i.test(node.attributes['encoding'] ?? '')
  return isTex ? plain(node) : node.children.map(texOf).find(Boolean)
}

/** Markdown can only count up by one from zero or more. Any other list becomes paragraphs that start with their numbers. */
function withLiteralNumbers({ attributes, children }: Element): Element | undefined {
  const integer = (text = ''): number | undefined => (/^\s*[+-]?\d{1,9}\s*$/.test(text) ? Number(text) : undefined)
  const isItem = (child: Element | string): child is Element => typeof child === 'object' && child.name === 'li'
  const items = children.filter(isItem)
  const step = 'reversed' in attributes ? -1 : 1
  let next = integer(attributes['start']) ?? (step < 0 ? items.length : 1)
  if (step > 0 && next >= 0 && items.every((item, n) => (integer(item.attributes['value']) ?? next + n) === next + n))
    return undefined
  const paragraphs = children.map((child) => {
    if (!isItem(child)) return child
    const number = integer(child.attributes['value']) ?? next
    next = number + step
    return { name: 'p', attributes: {}, children: [`${number}. `, ...child.children] }
  })
  return { name: 'div', attributes: {}, children: paragraphs }
}

/** Passes only the allowed tags to the converter, and escapes all text. */
function convert(node: Element | string, to: MarkdownConverter): void {
  if (typeof node === 'string' || node.name === 'img') {
    to.write(escapeText(typeof node === 'string' ? node : (node.attributes['alt'] ?? '')))
    return
  }
  const { name, attributes, children } = node
  const url = name === 'a' && webUrl(attributes['href'])
  const tex = name === 'math' && texOf(node)
  const replacement = name === 'rt' ? plain(node) : name === 'ol' && withLiteralNumbers(node)
  if (replacement) convert(replacement, to)
  else if (tex) convert({ name: 'code', attributes: {}, children: [tex] }, to)
  else if (url) {
    to.open('a', new Map([['href', url.replaceAll('`', '%60')]]))
    to.write(escapeText(plain(node).trim() || url).replaceAll('[', '&#91;'))
    to.close('a')
  } else if ((name === 'sup' || name === 'sub') && !children.some((child) => typeof child === 'object' && child.name === 'a')) {
    to.write(escapeText(script(plain(node).trim(), name)))
  } else if (name === 'pre' || name === 'code') {
    const [code] = children
    to.open(name, new Map([['class', (typeof code === 'object' && code.attributes['class']) || '']]))
    to.write(name === 'pre' ? plain(node).trimEnd() : plain(node).replace(/\s+/g, ' ').trim())
    to.close(name)
  } else {
    const tag = allowed.test(name) ? name : /^h[1-6]$/.test(name) ? 'h3' : blocks.test(name) ? 'p' : 'span'
    to.open(tag, tag === 'ol' ? new Map([['start', attributes['start'] ?? '']]) : undefined)
    for (const child of children) convert(child, to)
    to.close(tag)
    if (name === 'td' || name === 'th') to.write(' ')
    else if (name === 'tr') to.open('br')
  }
}

/** Escapes `]` rather than `[`, because the reader takes `\[` as the start of a formula. */
const escapeText = (text: string): string =>
  text.replace(/\s{2,}|[^\S ]/g, ' ').replace(/[\\`*\]<~|$]|&(?=#?\w{1,32};)|_(?<![\p{L}\p{N}]_)|_(?![\p{L}\p{N}])/gu, '\\$&')
