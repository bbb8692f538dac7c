/**
 * Rewrites a rendered page into what a PrivateBin shows. Its page has none of our styles. From version 2.1 it drops `class`, like every
 * attribute whose value is no address, apart from a few such as `alt` and `value`. So the layout comes from plain elements alone.
 * Only listed tags and attributes are written.
 */
import { DomUtils, parseDocument } from 'htmlparser2'
import { LONG_CODE_LINES } from '../../view/code/frame.ts'
import type { Text } from '../../view/kit.ts'
import { safeHref } from '../../view/markdown/links.ts'
import { isPlaceholder, linesOf } from '../limits.ts'
import { escapeForHost } from './escape.ts'
import { breakable, fittedDrawing, isDrawing } from './fitting.ts'
import { hostTable } from './tables.ts'

type Element = ReturnType<typeof DomUtils.findAll>[number]
type Node = Element['children'][number]

/** By tag: the tags to write, outermost first. The content of any other tag is written without it. */
const tags: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(
    'p b strong i em del code ul ol li sup sub small q dl dt dd details summary h6'.split(' ').map((tag) => [tag, [tag]]),
  ),
  h1: ['h3'],
  h3: ['h4'],
  h4: ['h5'],
  h5: ['h6'],
  // Not every host's page sets a quotation apart.
  blockquote: ['blockquote', 'i'],
  figcaption: ['p'],
}
/** The same by our class, which takes precedence. Null leaves the element out. */
const classes: Readonly<Record<string, readonly string[] | null>> = {
  'v-avatar': null,
  'v-source': null,
  'visually-hidden': null,
  'v-card-box': ['div'],
  'v-card-facts': null,
  'v-card-question': ['p', 'b'],
  'v-display': ['center'],
  'v-drawing': ['center'],
  'v-prompt': ['blockquote'],
  'v-note': ['div', 'small'],
  'v-result': ['div'],
  'v-result-note': ['p', 'small', 'i'],
}
/** A longer list of sources is folded. */
const OPEN_SOURCES = 8

/** An empty paragraph has a margin, which a fold, a table and a picture lack. */
const GAP = '<p></p>'

const isElement = (node: Node): node is Element => 'attribs' in node
const classesOf = ({ attribs }: Element): string[] => attribs['class']?.split(' ') ?? []
const having = (name: string) => (element: Element) => classesOf(element).includes(name)
const ancestorsOf = ({ parent }: Node): Element[] => (parent && isElement(parent) ? [parent, ...ancestorsOf(parent)] : [])
const tag = (name: string, inside: string): string => `<${name}>${inside}</${name}>`
const folded = (summary: string, inside: string): string => tag('details', tag('summary', escapeForHost(summary)) + inside) + GAP
const label = (text: string): string => tag('p', tag('b', breakable(text)))
const startsRightToLeft = (text: string): boolean => /^\P{L}*[\p{sc=Arabic}\p{sc=Hebrew}]/u.test(text.slice(0, 200))

function image(element: Element): string {
  const { src = '', alt = '' } = element.attribs
  if (isDrawing(src)) return fittedDrawing(src, alt)
  // Pictures on the card are left out, because they would be uploaded twice.
  if (!isPlaceholder(src) || ancestorsOf(element).some(having('v-card-box'))) return ''
  return tag('p', `<img alt="${escapeForHost(alt)}" src="${escapeForHost(src)}">`)
}

function preformatted(element: Element, text: Text): string {
  const signs: Record<string, string> = { ins: '+', del: '-' }
  const code = having('v-diff')(element)
    ? element.children.map((line) => `${(isElement(line) && signs[line.name]) || ' '}${DomUtils.textContent(line)}`).join('\n')
    : DomUtils.textContent(element)
  const pre = tag('pre', tag('code', escapeForHost(code))) + GAP
  const around = ancestorsOf(element)
  if (around.some(({ name }) => name === 'details')) return pre
  const count = linesOf(code)
  const shape = around.find(({ attribs }) => attribs['data-shape'])?.attribs['data-shape']
  if (shape === 'formula') return folded(text('content.formula.failed'), pre)
  if (shape === 'picture' || shape === 'diagram') return folded(text('content.artifact.source'), pre)
  return count > LONG_CODE_LINES ? folded(text('content.code.more', { count }), pre) : pre
}

/** A reader cannot point at a number to see its source, so a turn ends with the titles that its text does not already give. */
function sourcesOf(turn: Element, text: Text): string {
  const items = new Map<string, string>()
  for (const source of DomUtils.findAll(having('v-source'), turn.children)) {
    const [title, number = ''] = [DomUtils.textContent(source), source.attribs['data-label']]
    const following = source.parent && DomUtils.textContent(source.parent.next ?? [])
    if (following?.trim() !== title) items.set(`${number} ${title}`, `[${escapeForHost(number)}] ${childrenOf(source, text)}`)
  }
  if (items.size === 0) return ''
  const sorted = [...items].sort(([a], [b]) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
  const list = tag('p', tag('small', sorted.map(([, item]) => item).join('<br>')))
  const heading = text('content.sources')
  return items.size > OPEN_SOURCES ? folded(`${heading} (${items.size})`, list) : label(heading) + list
}

const table = (element: Element, text: Text): string =>
  hostTable(
    DomUtils.getElementsByTagName('tr', element).map(({ children }) =>
      children.filter(isElement).map((cell) => ({ html: childrenOf(cell, text), text: DomUtils.textContent(cell) })),
    ),
  )

const childrenOf = ({ children }: Element, text: Text, between = ''): string =>
  children
    .map((child) => write(child, text))
    .filter(Boolean)
    .join(between)

function write(node: Node, text: Text): string {
  if (!isElement(node)) return breakable(DomUtils.textContent(node))
  const { name, attribs, parent } = node
  const own = classesOf(node)
  const styled = own.findLast((one) => Object.hasOwn(classes, one))
  const rule = styled ? classes[styled] : Object.hasOwn(tags, name) ? tags[name] : undefined
  // Links within the page would replace the key in its address, so the outline is left out.
  const isOutline =
    name === 'details' &&
    node.children.some((child) => isElement(child) && child.children.filter(isElement).some(having('v-outline')))
  if (rule === null || name === 'svg' || isOutline) return ''
  if (name === 'br' || name === 'hr') return `<${name}>`
  if (name === 'img') return image(node)
  if (name === 'pre') return preformatted(node, text)
  if (name === 'table') return table(node, text) + GAP
  if (name === 'input') return 'checked' in attribs ? '☑ ' : '☐ '
  const isRow =
    name === 'summary' || name === 'figcaption' || own.some((one) => /^v-(?:result-name|card-result|image)$/.test(one))
  let inside = childrenOf(node, text, isRow ? ' · ' : '')
  if (inside === '') return ''
  if (name === 'a') {
    const href = safeHref(attribs['href'] ?? '')
    return href ? `<a href="${escapeForHost(href)}" rel="noreferrer">${inside}</a>` : inside
  }
  if (own.includes('v-speaker')) {
    const speaker = DomUtils.textContent(node)
    return ancestorsOf(node).some(having('v-prompt')) ? tag('p', tag('mark', tag('b', breakable(speaker)))) : label(speaker)
  }
  if (own.includes('v-byline')) return tag('p', tag('small', inside.replaceAll('</p><p>', ' · ').replaceAll(/<\/?p>/g, '')))
  if (own.includes('v-card-box')) inside = `<hr>${label(text('content.link.highlight'))}${inside}`
  if (own.includes('v-turn')) inside += sourcesOf(node, text)
  // The host drops `dir`, but `bdi` detects the direction itself.
  if (attribs['dir'] && startsRightToLeft(DomUtils.textContent(node)) && !/^[uo]l$/.test(name)) inside = tag('bdi', inside)
  const start = name === 'li' && !node.prev && parent && isElement(parent) && Number(parent.attribs['start'])
  if (start && start !== 1) return `<li value="${start}">${inside}</li>`
  if (name === 'div' && parent && isElement(parent) && having('v-task')(parent)) return inside.replace(/^<p>(.*?)<\/p>/, '$1')
  // A list's paragraphs have margins that our styles remove.
  if (name === 'p' && parent && isElement(parent) && parent.name === 'li') return tag('div', inside)
  const written = (rule ?? []).reduceRight((html, outer) => tag(outer, html), inside)
  // Some hosts' pages leave `blockquote` unstyled, so lines set a prompt apart too.
  if (own.includes('v-prompt')) return `<hr>${written}<hr>`
  return name === 'details' || rule?.[0] === 'center' ? written + GAP : written
}

export function hostMarkup(html: string, text: Text): string {
  const page = parseDocument(html).children.map((node) => write(node, text))
  return tag('div', page.join('').replaceAll('<hr><hr>', '<hr>'))
}
