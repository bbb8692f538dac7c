/**
 * Converts remote HTML to Markdown, so that no remote markup is stored or shown. Only text, basic formatting and HTTP(S)
 * links survive. Input length and tag count are capped, which bounds the time taken.
 */
import { Parser } from 'htmlparser2'
import { webUrl } from '../vocabulary.ts'

interface Element {
  name: string
  attributes: Record<string, string>
  children: (Element | string)[]
}

export const MAX_HTML_LENGTH = 100_000
const MAX_TAGS = 4000
const MAX_DEPTH = 12
const dropped = new Set(['script', 'style', 'template', 'iframe', 'object', 'svg', 'head', 'title', 'textarea', 'noscript'])
const blocks = /^(?:p|div|h[1-6]|li|table|section|article|details|summary|figure|hr|dt|dd)$/
const marks = new Map(Object.entries({ strong: '**', b: '**', em: '*', i: '*', del: '~~', s: '~~' }))

export function htmlToMarkdown(html: string): string {
  return flow(parse(html))
}

export function htmlToText(html: string): string {
  return plain(parse(html))
    .replace(/\n{3,}/g, '\n\n')
    .trim()
}

function parse(html: string): Element {
  let end = -1
  for (let tags = 0; tags <= MAX_TAGS; tags++) {
    end = html.indexOf('<', end + 1)
    if (end < 0) break
  }
  const root: Element = { name: '', attributes: {}, children: [] }
  const open = [root]
  new Parser({
    onopentag(name, attributes) {
      const parent = open.at(-1) ?? root
      const element: Element = { name, attributes, children: [] }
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
  }).end(html.slice(0, Math.min(end < 0 ? html.length : end, MAX_HTML_LENGTH)))
  return root
}

function plain(node: Element | string): string {
  if (typeof node === 'string') return node
  return node.name === 'br' ? '\n' : node.children.map(plain).join('') + (blocks.test(node.name) ? '\n\n' : '')
}

/** Renders children as blocks. Consecutive inline children form a paragraph. */
function flow({ children }: Element): string {
  const result: string[] = []
  let run: Element['children'] = []
  const flush = (): void => {
    result.push(inline(run).split('\n').map(escapeLineStart).join('\n').trim())
    run = []
  }
  for (const child of children) {
    const text = typeof child === 'string' ? undefined : block(child)
    if (text === undefined) run.push(child)
    else {
      flush()
      result.push(text)
    }
  }
  flush()
  return result.filter(Boolean).join('\n\n')
}

function block(element: Element): string | undefined {
  const { name, children } = element
  if (name === 'pre') {
    const [code] = children
    const language = typeof code === 'object' ? /language-([\w+#-]{1,30})/.exec(code.attributes['class'] ?? '')?.[1] : ''
    const text = plain(element).trimEnd()
    const fence = fenceFor(text, 3)
    return `${fence}${language ?? ''}\n${text}\n${fence}`
  }
  if (name === 'blockquote') return `> ${flow(element).replaceAll('\n', '\n> ')}`
  if (name === 'ul' || name === 'ol') {
    const items = children.map((child) => flow({ ...element, children: [child] })).filter(Boolean)
    return items
      .map((item, index) => {
        const marker = name === 'ul' ? '- ' : `${index + 1}. `
        return marker + item.replace(/\n(?!\n)/g, `\n${' '.repeat(marker.length)}`)
      })
      .join('\n')
  }
  if (/^h[1-6]$/.test(name)) return `### ${inline(children).replaceAll('\n', ' ').trim()}`
  return blocks.test(name) ? flow(element) : undefined
}

function inline(nodes: Element['children']): string {
  const pieces = nodes.map(span).filter(Boolean)
  return pieces
    .map((piece, index) => {
      // Neighbours must not join into an image or a longer code fence.
      const seam = `${piece.at(-1)}${pieces[index + 1]?.[0]}`
      return seam === '![' ? `${piece.slice(0, -1)}&#33;` : seam === '``' ? `${piece} ` : piece
    })
    .join('')
}

function span(node: Element | string): string {
  if (typeof node === 'string') return escapeText(node)
  const { name, attributes, children } = node
  if (name === 'br') return '\n'
  if (name === 'img') return escapeText(attributes['alt'] ?? '')
  if (name === 'code') {
    const text = plain(node).replace(/\s+/g, ' ').trim()
    const fence = fenceFor(text, 1)
    return text && (fence === '`' ? `\`${text}\`` : `${fence} ${text} ${fence}`)
  }
  const url = name === 'a' && webUrl(attributes['href'])
  if (url) {
    const target = url.replace(/[()<>`]/g, (character) => `%${character.charCodeAt(0).toString(16)}`)
    return `[${escapeText(plain(node).trim() || url).replaceAll('[', '&#91;')}](${target})`
  }
  const text = inline(children)
  const mark = marks.get(name)
  const core = text.trim()
  if (mark && core) return text.replace(core, () => mark + core + mark)
  return text + (name === 'td' || name === 'th' ? ' ' : name === 'tr' || blocks.test(name) ? '\n' : '')
}

/** Escapes `]` rather than `[`, because the reader takes `\[` as the start of a formula. */
const escapeText = (text: string): string =>
  text.replace(/\s+/g, ' ').replace(/[\\`*\]<~|$]|&(?=#?\w{1,32};)|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])/gu, '\\$&')

const escapeLineStart = (line: string): string =>
  line
    .trim()
    .replace(/^(?:[>+=-]|#(?=#{0,5}(?: |$)))/, '\\$&')
    .replace(/^(\d{1,9})([.)](?: |$))/, '$1\\$2')

export const fenceFor = (text: string, least: number): string =>
  '`'.repeat((text.match(/`+/g) ?? []).reduce((longest, run) => Math.max(longest, run.length + 1), least))
