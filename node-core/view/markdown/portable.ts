/**
 * Turns the reader's tree of someone's text into standard Markdown nodes that look the same in other viewers. Pure.
 * Invariant: the result holds no HTML but formatting tags, loads nothing from outside the export, and refers to nothing outside
 * the text.
 */
import type { Definition, FootnoteDefinition, Nodes, PhrasingContent, RootContent } from 'mdast'
import { toString as textOf } from 'mdast-util-to-string'
import { attempt } from '../../contract/attempt.ts'
import { type Block, codeBlock, type Written } from '../../text/markdown-nodes.ts'
import { withMarksOutside } from './bold-edges.ts'
import { markCitations } from './citation-marks.ts'
import { safeHref } from './links.ts'
import { definitionsIn, parseMarkdown } from './parse.ts'
import { portableTex } from './portable-tex.ts'
import { isDisplayed } from './tidy.ts'

/** The footnotes that a file has so far. Each answer counts from 1, so they are numbered again. */
export interface Footnotes {
  count: number
}

interface Scope {
  files: Written['files']
  definitions: ReadonlyMap<string, Definition>
  /** The new label of each footnote that the text refers to. */
  labels: ReadonlyMap<string, string>
  /** The footnotes that are not written yet. */
  unwritten: Set<FootnoteDefinition>
}
interface Line extends Scope {
  /** A tag that stood alone on a line would start a block of HTML, so a tag's content stays on one line too. */
  place: 'paragraph' | 'line' | 'cell'
  hasFormula: boolean
  isInLink?: boolean
}

const MAX_DEPTH = 60
const formats = { b: 'strong', strong: 'strong', i: 'emphasis', em: 'emphasis', s: 'delete', del: 'delete' } as const
const text = (value: string): PhrasingContent => ({ type: 'text', value })
const html = (value: string): PhrasingContent => ({ type: 'html', value })
const oneLine = (value: string): string => value.replace(/\s*[\r\n]\s*/g, ' ')
const isSpan = (node: PhrasingContent | undefined): boolean => node?.type === 'inlineCode' || node?.type === 'inlineMath'

/** In the order of the text. Undefined if the tree is too deep to be written. */
function nodesIn(roots: readonly Nodes[], found: Nodes[] = [], depth = 0): Nodes[] | undefined {
  for (const node of roots) {
    found.push(node)
    if ('children' in node && (depth > MAX_DEPTH || !nodesIn(node.children, found, depth + 1))) return undefined
  }
  return found
}

/** The reader keeps line breaks. */
const lines = (value: string, { place }: Line): PhrasingContent[] =>
  value
    .split(/\r\n?|\n/)
    .flatMap((line, at) => [...(at === 0 ? [] : [place === 'paragraph' ? { type: 'break' as const } : html('<br>')]), text(line)])

function fileOf(address: string, { files }: Scope): string | undefined {
  const name = /^sandbox:(?:.*\/)?(.+)/.exec(address)?.[1]
  return name && files?.get(attempt(() => decodeURIComponent(name)) ?? name)
}

function link(address: string, title: string | null | undefined, children: PhrasingContent[], line: Line): PhrasingContent[] {
  const href = safeHref(address)
  const url = fileOf(address, line) ?? (href && /^(?:https?:\/\/|mailto:)[^\s<>`$|\\]+$/.test(address) ? address : href)
  return url && !line.isInLink ? [{ type: 'link', url, title: title && oneLine(title), children }] : children
}

function inlineOf(node: RootContent, line: Line): PhrasingContent[] {
  switch (node.type) {
    case 'text':
      return lines(node.value, line)
    case 'break':
      return lines('\n', line)
    case 'html':
      return lines(/^<br\s*\/?>$/i.test(node.value) ? '\n' : node.value, line)
    case 'emphasis':
    case 'strong':
    case 'delete':
      return [{ type: node.type, children: phrasing(node.children, line) }]
    case 'tag': {
      if (Object.hasOwn(formats, node.name))
        return [{ type: formats[node.name as keyof typeof formats], children: phrasing(node.children, line) }]
      const inside = phrasing(node.children, { ...line, place: line.place === 'cell' ? 'cell' : 'line' })
      return [html(`<${node.name}>`), ...inside, html(`</${node.name}>`)]
    }
    case 'inlineCode': {
      // A viewer could end a formula or a cell within such code, and read the rest as Markdown.
      const isAmbiguous = (line.hasFormula && node.value.includes('$')) || (line.place === 'cell' && node.value.includes('\\|'))
      return [{ type: isAmbiguous ? 'text' : 'inlineCode', value: oneLine(node.value) }]
    }
    case 'inlineMath': {
      const value = portableTex(node.value, line.place === 'cell' ? 'cell' : 'line')
      return value ? [{ type: 'inlineMath', value }] : inlineOf({ type: 'inlineCode', value: node.value }, line)
    }
    case 'link':
    case 'linkReference': {
      const { url = '', title } = (node.type === 'link' ? node : line.definitions.get(node.identifier)) ?? {}
      return link(url, title, phrasing(node.children, { ...line, isInLink: true }), line)
    }
    case 'image':
    case 'imageReference': {
      const { url = '', title } = (node.type === 'image' ? node : line.definitions.get(node.identifier)) ?? {}
      const [file, alt] = [fileOf(url, line), oneLine(node.alt ?? '').trim() || 'Image']
      return file ? [{ type: 'image', url: file, alt }] : link(url, title, [text(alt)], line)
    }
    case 'footnoteReference': {
      const identifier = line.labels.get(node.identifier)
      return [identifier ? { type: 'footnoteReference', identifier } : text(`[^${node.label}]`)]
    }
    default:
      return lines(textOf(node), line)
  }
}

/** Joins adjacent text, and parts adjacent code and formulas, whose delimiters would merge. */
function phrasing(nodes: readonly RootContent[], line: Line): PhrasingContent[] {
  const done: PhrasingContent[] = []
  for (const node of nodes.flatMap((one) => inlineOf(one, line))) {
    const last = done.at(-1)
    if ('value' in node ? node.value === '' : node.type !== 'link' && 'children' in node && node.children.length === 0) continue
    if (node.type === 'text' && last?.type === 'text') last.value += node.value
    else done.push(...(isSpan(node) && isSpan(last) ? [text(' '), node] : [node]))
  }
  return withMarksOutside(done)
}

function lineOf(nodes: readonly RootContent[], place: Line['place'], scope: Scope): PhrasingContent[] {
  const hasFormula = nodesIn(nodes)?.some(({ type }) => type === 'inlineMath') ?? true
  const all = phrasing(nodes, { ...scope, place, hasFormula })
  const isShown = (node: PhrasingContent): boolean => node.type !== 'break' && (node.type !== 'text' || node.value.trim() !== '')
  const shown = all.slice(Math.max(0, all.findIndex(isShown)), all.findLastIndex(isShown) + 1)
  const [first, last] = [shown[0], shown.at(-1)]
  if (first?.type === 'text') first.value = first.value.trimStart()
  if (last?.type === 'text') last.value = last.value.trimEnd()
  return shown
}

/** A display formula becomes a block between the halves of its paragraph. */
function paragraphsOf(nodes: readonly PhrasingContent[], scope: Scope): Block[] {
  const blocks: Block[] = []
  let from = 0
  for (const [at, node] of [...nodes, undefined].entries()) {
    if (node && !isDisplayed(node)) continue
    const children = lineOf(nodes.slice(from, at), 'paragraph', scope)
    if (children.length > 0) blocks.push({ type: 'paragraph', children })
    if (node) blocks.push(...blockOf({ type: 'math', value: textOf(node) }, scope))
    from = at + 1
  }
  return blocks
}

const blocksOf = (nodes: readonly RootContent[], scope: Scope): Block[] => nodes.flatMap((node) => blockOf(node, scope))

function blockOf(node: RootContent, scope: Scope): Block[] {
  switch (node.type) {
    case 'paragraph':
      return paragraphsOf(node.children, scope)
    case 'heading':
      return [{ type: 'heading', depth: node.depth, children: lineOf(node.children, 'line', scope) }]
    case 'blockquote':
      return [{ type: 'blockquote', children: blocksOf(node.children, scope) }]
    case 'list':
      return [{ ...node, children: node.children.map((item) => ({ ...item, children: blocksOf(item.children, scope) })) }]
    case 'table': {
      const children = node.children.map((row) => ({
        ...row,
        children: row.children.map((cell) => ({ ...cell, children: lineOf(cell.children, 'cell', scope) })),
      }))
      // Viewers drop the cells that have no column.
      const columns = children.reduce((most, row) => Math.max(most, row.children.length), 0)
      return [{ type: 'table', align: Array.from({ length: columns }, (_, at) => node.align?.[at] ?? null), children }]
    }
    case 'math': {
      const value = portableTex(node.value, 'block')
      return [value ? { type: 'math', value } : codeBlock(node.value, 'tex')]
    }
    case 'code':
      return [codeBlock(`${node.value}\n`, node.lang ?? '')]
    case 'footnoteDefinition': {
      const identifier = scope.unwritten.delete(node) ? scope.labels.get(node.identifier) : undefined
      const children = blocksOf(node.children, scope)
      // Viewers hide a footnote that nothing refers to.
      if (!identifier) return children
      // A viewer that knows no footnotes would misread the fence of an indented block, so blocks follow the footnote.
      const end = [...children, undefined].findIndex((child) => child?.type !== 'paragraph')
      return [{ type: 'footnoteDefinition', identifier, children: children.slice(0, end) }, ...children.slice(end)]
    }
    case 'thematicBreak':
      return [node]
    case 'definition':
      return []
    default:
      return [codeBlock(textOf(node))]
  }
}

/** A piece that the reader does not parse becomes a code block. */
function parsed(pieces: readonly string[]): RootContent[] {
  const definitions = pieces.length > 1 ? pieces.map(definitionsIn).filter(Boolean).join('\n\n') : ''
  const nodes: RootContent[] = []
  for (const piece of pieces) {
    // An open code block would take in the definitions.
    const tree = parseMarkdown(piece, piece.includes(']') && !/```|~~~|<[a-z!?]/i.test(piece) ? definitions : '')
    const own = tree && nodesIn([tree]) && tree.children.filter(({ position }) => (position?.start.offset ?? 0) < piece.length)
    const [last, first] = [nodes.at(-1), own?.[0]]
    // A long list has a unit for each item.
    const continues = last?.type === 'list' && first?.type === 'list' && last.ordered === first.ordered
    if (continues) last.children.push(...first.children)
    for (const node of own?.slice(continues ? 1 : 0) ?? [codeBlock(piece)]) nodes.push(node)
  }
  return nodes
}

export function portableBlocks({ pieces, files }: Written, footnotes: Footnotes): Block[] {
  const roots = parsed(pieces.map((piece) => markCitations(piece, undefined)))
  const nodes = nodesIn(roots) ?? []
  const definitions = new Map(nodes.toReversed().flatMap((node) => (node.type === 'definition' ? [[node.identifier, node]] : [])))
  const notes = new Map(
    nodes.toReversed().flatMap((node) => (node.type === 'footnoteDefinition' ? [[node.identifier, node]] : [])),
  )
  const labels = new Map<string, string>()
  for (const node of nodes)
    if (node.type === 'footnoteReference' && notes.has(node.identifier) && !labels.has(node.identifier))
      labels.set(node.identifier, String(++footnotes.count))
  return blocksOf(roots, { files, definitions, labels, unwritten: new Set(notes.values()) })
}
