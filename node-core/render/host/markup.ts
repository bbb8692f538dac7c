/**
 * Rewrites a rendered page into what a PrivateBin shows. Its page has none of our styles, and drops every attribute whose value is no
 * address, apart from a few such as `class`, `alt` and `value`. Its templates have Bootstrap 3 or 5, so the classes of both are named.
 * Only listed tags and attributes are written.
 */
import { DomUtils, parseDocument } from 'htmlparser2'
import { LONG_CODE_LINES } from '../../view/code/frame.ts'
import type { Text } from '../../view/kit.ts'
import { safeHref } from '../../view/markdown/links.ts'
import { isPlaceholder, linesOf } from '../limits.ts'
import { escapeForHost } from './escape.ts'

type Element = ReturnType<typeof DomUtils.findAll>[number]
type Node = Element['children'][number]

const BOX = 'border rounded p-2 mb-3'
/** By tag: the tag to write, and its classes. The content of any other tag is written without it. */
const tags: Readonly<Record<string, readonly [tag: string, classes?: string]>> = {
  ...Object.fromEntries(
    'p b strong i em del code ul ol li sup sub small q dl dt dd thead tbody tr'.split(' ').map((tag) => [tag, [tag]]),
  ),
  h1: ['h3'],
  h3: ['h4', 'fs-5 mt-3'],
  h4: ['h5', 'fs-6 fw-bold'],
  h5: ['h6', 'fw-bold'],
  h6: ['h6'],
  blockquote: ['blockquote', 'border-start border-3 ps-3'],
  details: ['details', 'mb-3'],
  figcaption: ['p', 'mb-2'],
  table: ['table', 'table table-bordered'],
}
/** The same by our class, which takes precedence. Null leaves the element out. */
const classes: Readonly<Record<string, readonly [tag: string, classes?: string] | null>> = {
  'v-avatar': null,
  'v-source': null,
  'visually-hidden': null,
  'v-card-box': ['div', `${BOX} well`],
  'v-card-facts': null,
  'v-card-question': ['p', 'fw-bold'],
  'v-display': ['span', 'd-block center-block text-center my-2'],
  'v-drawing': ['div', 'text-center mb-3'],
  'v-prompt': ['div', 'alert alert-info pb-0 mt-4'],
  'v-note': ['div', 'small'],
  'v-result': ['div', BOX],
  'v-result-note': ['p', 'small fst-italic'],
  'v-table': ['div', 'table-responsive'],
}
/** In pixels. A table shrinks its columns to fit, down to single letters, unless an invisible image keeps them this wide. */
const column = { least: 140, most: 260, perLetter: 10 } as const
/** A white background for each drawing, because an image cannot follow the page's theme. */
const PAPER = encodeURIComponent('<style>:root{background:#fff}</style>')
/** In pixels. A narrower image fits anywhere. Bootstrap 3 gives a fitted image a line of its own. */
const NARROW = 200
/** A drawing that would have to shrink below this share of its width to fit a phone scrolls sideways instead. */
const drawing = { leastScale: 0.7, phoneWidth: 320 } as const
/** A longer list of sources is folded. */
const OPEN_SOURCES = 8

const isElement = (node: Node): node is Element => 'attribs' in node
const classesOf = ({ attribs }: Element): string[] => attribs['class']?.split(' ') ?? []
const having = (name: string) => (element: Element) => classesOf(element).includes(name)
const ancestorsOf = ({ parent }: Node): Element[] => (parent && isElement(parent) ? [parent, ...ancestorsOf(parent)] : [])
const tag = (name: string, inside: string, names?: string): string =>
  `<${name}${names ? ` class="${names}"` : ''}>${inside}</${name}>`
const folded = (summary: string, inside: string): string =>
  tag('details', tag('summary', escapeForHost(summary), 'btn-link') + inside, 'mb-3')
const label = (text: string): string => tag('p', tag('b', escapeForHost(text)), 'small text-uppercase mb-1')
const startsRightToLeft = (text: string): boolean => /^\P{L}*[\p{sc=Arabic}\p{sc=Hebrew}]/u.test(text.slice(0, 200))

/** An invisible image that keeps a table's cell from getting narrower. */
const spacer = (width: number): string =>
  `<img alt="" class="d-block center-block" src="data:image/svg+xml,%3Csvg%20xmlns='http://www.w3.org/2000/svg'%20width='${width}'%20height='1'/%3E">`

function image(element: Element): string {
  const { src = '', alt = '', width } = element.attribs
  const isDrawing = src.startsWith('data:image/svg+xml,')
  // Pictures on the card are left out, because they would be uploaded twice.
  if (!isDrawing && (!isPlaceholder(src) || ancestorsOf(element).some(having('v-card-box')))) return ''
  const url = isDrawing ? src.replace('%3E', `%3E${PAPER}`) : src
  const img = `<img class="rounded${Number(width) < NARROW ? '' : ' img-fluid img-responsive'}" alt="${escapeForHost(alt)}" src="${escapeForHost(url)}">`
  if (!isDrawing) return tag('p', img)
  const least = Math.round(Number(width) * drawing.leastScale)
  if (least > drawing.phoneWidth && ancestorsOf(element).some(having('v-drawing')))
    return tag('div', tag('table', tag('tbody', tag('tr', tag('td', img + spacer(least)))), 'mx-auto'), 'table-responsive')
  return img
}

function preformatted(element: Element, text: Text): string {
  const signs: Record<string, string> = { ins: '+', del: '-' }
  const code = having('v-diff')(element)
    ? element.children.map((line) => `${(isElement(line) && signs[line.name]) || ' '}${DomUtils.textContent(line)}`).join('\n')
    : DomUtils.textContent(element)
  const pre = tag('pre', tag('code', escapeForHost(code)), BOX)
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
    if (following?.trim() !== title)
      items.set(`${number} ${title}`, tag('li', `[${escapeForHost(number)}] ${childrenOf(source, text)}`))
  }
  if (items.size === 0) return ''
  const sorted = [...items].sort(([a], [b]) => Number.parseInt(a, 10) - Number.parseInt(b, 10))
  const list = tag('ul', sorted.map(([, item]) => item).join(''), 'list-unstyled small')
  const heading = text('content.sources')
  return items.size > OPEN_SOURCES ? folded(`${heading} (${items.size})`, list) : label(heading) + list
}

function cell(element: Element, inside: string): string {
  const isShort = element.attribs['data-short'] !== undefined
  const alignment = { right: 'text-end text-right', center: 'text-center' }[element.attribs['data-align'] ?? '']
  const names = [isShort && 'text-nowrap', alignment].filter(Boolean).join(' ')
  if (isShort) return tag(element.name, inside, names)
  const words = DomUtils.textContent(element).split(/\s+/, 100)
  const width = Math.min(column.most, Math.max(column.least, ...words.map(({ length }) => length * column.perLetter)))
  return tag(element.name, inside + spacer(width), names)
}

const childrenOf = ({ children }: Element, text: Text, between = ''): string =>
  children
    .map((child) => write(child, text))
    .filter(Boolean)
    .join(between)

function write(node: Node, text: Text): string {
  if (!isElement(node)) return escapeForHost(DomUtils.textContent(node))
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
  if (name === 'input') return 'checked' in attribs ? '☑ ' : '☐ '
  const isRow =
    name === 'summary' || name === 'figcaption' || own.some((one) => /^v-(?:result-name|card-result|image)$/.test(one))
  let inside = childrenOf(node, text, isRow ? ' · ' : '')
  if (name === 'td' || name === 'th') return cell(node, inside)
  if (inside === '') return ''
  if (name === 'summary') return tag(name, inside, 'btn-link')
  if (name === 'a') {
    const href = safeHref(attribs['href'] ?? '')
    return href ? `<a href="${escapeForHost(href)}" rel="noreferrer">${inside}</a>` : inside
  }
  if (own.includes('v-speaker')) return label(DomUtils.textContent(node))
  if (own.includes('v-byline')) return tag('p', inside.replaceAll('</p><p>', ' · ').replaceAll(/<\/?p>/g, ''), 'small')
  if (own.includes('v-card-box')) inside = label(text('content.link.highlight')) + inside
  if (own.includes('v-turn')) inside += sourcesOf(node, text)
  // The host drops `dir`, but `bdi` detects the direction itself.
  if (attribs['dir'] && startsRightToLeft(DomUtils.textContent(node)) && !/^[uo]l$/.test(name))
    inside = tag('bdi', inside, /^(?:p|h\d)$/.test(name) ? 'd-block' : '')
  const start = name === 'li' && !node.prev && parent && isElement(parent) && Number(parent.attribs['start'])
  if (start && start !== 1) return `<li value="${start}">${inside}</li>`
  if (name === 'div' && parent && isElement(parent) && having('v-task')(parent)) return inside.replace(/^<p>(.*?)<\/p>/, '$1')
  // A list's paragraphs have margins that our styles remove.
  if (name === 'p' && parent && isElement(parent) && parent.name === 'li') return tag(name, inside, 'mb-1')
  return rule ? tag(rule[0], inside, rule[1]) : inside
}

export const hostMarkup = (html: string, text: Text): string =>
  tag(
    'div',
    parseDocument(html)
      .children.map((node) => write(node, text))
      .join(''),
    'text-break',
  )
