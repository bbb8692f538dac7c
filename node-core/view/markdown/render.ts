/**
 * Renders a Markdown tree with a fixed set of elements and attributes. Content becomes text nodes, and URLs pass through
 * `safeHref`.
 */

import type { Definition, FootnoteDefinition, Heading, Nodes, Parents, Root, Table } from 'mdast'
import type {} from 'mdast-util-math'
import { toString as textOf } from 'mdast-util-to-string'
import { Fragment, createElement as h, type ReactNode } from 'react'
import { withChips } from '../hidden-detail.ts'
import { Footnote, Formula, TableBox } from '../kit.ts'
import { Fenced } from '../made/result.ts'
import { type Citation, splitAtMarks, unmarked } from './citation-marks.ts'
import { directionOf, dirFor } from './direction.ts'
import { CitationNumber, ExternalLink, ImageLink, TaskMark } from './elements.ts'
import { joinAddresses, withNames } from './mentions.ts'
import { isDisplayed } from './tidy.ts'

/** Deeper parts of a tree are shown as their source. */
const maxDepth = 60
/** Cells up to this length do not wrap. */
const shortCell = 12

interface RenderOptions {
  readonly source: string
  readonly id: string
  readonly citations?: readonly Citation[] | undefined
  /** Number of enclosing headings in the message. Defaults to 0. */
  readonly under?: number | undefined
  /** With `mentions`, links each hashtag to this URL followed by the tag. */
  readonly hashtags?: string | undefined
  readonly mentions?: boolean | undefined
  /** Renders a node in place of the usual element, unless it returns undefined. */
  readonly override?: ((node: Nodes) => ReactNode) | undefined
}

interface Context extends RenderOptions {
  readonly definitions: ReadonlyMap<string, Definition>
  readonly footnotes: ReadonlyMap<string, FootnoteDefinition>
  readonly levels: ReadonlyMap<Heading, number>
  readonly depth: number
}

/** Renders the nodes from `source`. Appended definitions only resolve references. */
export function renderTree(
  tree: Root,
  { source, id, citations, hashtags, mentions, override, under = 0 }: RenderOptions,
): ReactNode {
  const definitions = new Map<string, Definition>()
  const footnotes = new Map<string, FootnoteDefinition>()
  collect(tree, definitions, footnotes, 0)
  const own = tree.children.filter((node) => (node.position?.start.offset ?? 0) < source.length)
  const levels = new Map<Heading, number>()
  level(tree, levels, { under, open: [] }, 0)
  return renderChildren(
    { ...tree, children: own },
    { source, id, citations, hashtags, mentions, override, definitions, footnotes, levels, depth: 0 },
  )
}

/** Assigns heading levels by nesting, not by `#` count, so screen readers never meet a skipped level. */
function level(node: Nodes, levels: Map<Heading, number>, at: { under: number; open: number[] }, depth: number): void {
  if (node.type === 'heading') {
    while ((at.open.at(-1) ?? 0) >= node.depth) at.open.pop()
    levels.set(node, at.under + at.open.length)
    at.open.push(node.depth)
  } else if ('children' in node && depth < maxDepth) for (const child of node.children) level(child, levels, at, depth + 1)
}

function collect(node: Nodes, links: Map<string, Definition>, notes: Map<string, FootnoteDefinition>, depth: number): void {
  if (node.type === 'definition' && !links.has(node.identifier)) links.set(node.identifier, node)
  if (node.type === 'footnoteDefinition' && !notes.has(node.identifier)) notes.set(node.identifier, node)
  if ('children' in node && depth < maxDepth) for (const child of node.children) collect(child, links, notes, depth + 1)
}

function renderChildren(parent: Parents, context: Context): ReactNode {
  if (context.depth > maxDepth) return sourceOf(parent, context)
  const inside = { ...context, depth: context.depth + 1 }
  const children = context.mentions ? joinAddresses(parent.children) : parent.children
  return children.map((node, key) => h(Fragment, { key }, render(node, inside)))
}

const plainTags = { emphasis: 'em', strong: 'strong', delete: 'del', blockquote: 'blockquote' } as const

function render(node: Nodes, context: Context): ReactNode {
  const replaced = context.override?.(node)
  if (replaced !== undefined) return replaced
  const inside = (): ReactNode =>
    'children' in node && renderChildren(node, node.type.startsWith('link') ? { ...context, mentions: false } : context)
  switch (node.type) {
    case 'text':
      return context.mentions
        ? withNames(node.value, context.hashtags, (piece) => cited(piece, context))
        : cited(node.value, context)
    case 'paragraph':
      return h('p', { dir: dirFor(node) }, inside())
    case 'heading':
      // Message headings rank below page headings.
      return h(
        ['h3', 'h4', 'h5'][context.levels.get(node) ?? 0] ?? 'h6',
        { 'dir': dirFor(node), 'data-depth': node.depth },
        inside(),
      )
    case 'emphasis':
    case 'strong':
    case 'delete':
    case 'blockquote':
      return h(plainTags[node.type], null, inside())
    case 'tag':
      return h(node.name, null, inside())
    case 'inlineCode':
      return h('code', { dir: 'auto' }, unmarked(node.value))
    case 'break':
      return h('br')
    case 'thematicBreak':
      return h('hr')
    case 'list':
      return h(
        node.ordered ? 'ol' : 'ul',
        { start: node.ordered ? (node.start ?? 1) : undefined, dir: directionOf(node) },
        inside(),
      )
    case 'listItem':
      return typeof node.checked === 'boolean'
        ? h('li', { className: 'v-task' }, h(TaskMark, { done: node.checked }), h('div', null, inside()))
        : h('li', null, inside())
    case 'code':
      return h(Fenced, {
        code: unmarked(node.value),
        language: node.lang ? unmarked(node.lang) : undefined,
        id: `${context.id} ${at(node)}`,
      })
    case 'math':
      return h(Formula, { source: unmarked(node.value), display: true })
    case 'inlineMath':
      return h(Formula, {
        source: unmarked(node.value).trim(),
        display: isDisplayed(node),
      })
    case 'table':
      return table(node, context)
    case 'link': {
      // A share writes a citation as a link whose text is a number in brackets.
      const number = /^\[(\d{1,4})\]$/.exec(textOf(node))?.[1]
      const url = unmarked(node.url)
      if (!number) return h(ExternalLink, { address: url }, inside())
      return h(CitationNumber, { citation: { number: Number(number), url, ...(node.title && { title: unmarked(node.title) }) } })
    }
    case 'linkReference':
      return h(ExternalLink, { address: context.definitions.get(node.identifier)?.url ?? '' }, inside())
    case 'image':
      return h(ImageLink, { address: unmarked(node.url), alt: unmarked(node.alt ?? '') })
    case 'imageReference':
      return h(ImageLink, { address: context.definitions.get(node.identifier)?.url ?? '', alt: unmarked(node.alt ?? '') })
    case 'footnoteReference': {
      const note = context.footnotes.get(node.identifier)
      return h(
        Footnote,
        { label: unmarked(node.label ?? node.identifier) },
        note && note.children.length > 0 && renderChildren(note, { ...context, footnotes: new Map() }),
      )
    }
    case 'footnoteDefinition':
      return h(
        'div',
        { className: 'v-note', dir: directionOf(node) },
        h('span', { 'aria-hidden': true }, unmarked(node.label ?? node.identifier)),
        h('div', null, inside()),
      )
    case 'html':
      // Models use `<br>` for line breaks in table cells.
      return /^<br\s*\/?>$/i.test(node.value) ? h('br') : h('span', { className: 'v-raw' }, unmarked(node.value))
    case 'definition':
    case 'yaml':
      return null
    default:
      return 'children' in node ? inside() : sourceOf(node, context)
  }
}

function table(node: Table, context: Context): ReactNode {
  const [head, ...body] = node.children.map((row, index) =>
    h(
      'tr',
      { key: index },
      row.children.map((cell, column) =>
        h(
          index === 0 ? 'th' : 'td',
          {
            'key': column,
            'dir': dirFor(cell),
            'data-align': node.align?.[column] ?? undefined,
            'data-short': textOf(cell).length <= shortCell || undefined,
            'scope': index === 0 ? 'col' : undefined,
          },
          renderChildren(cell, context),
        ),
      ),
    ),
  )
  return h(TableBox, { dir: directionOf(node) }, h('thead', null, head), h('tbody', null, body))
}

/** Renders text with its citation numbers. */
function cited(text: string, { citations }: Context): ReactNode {
  const pieces = splitAtMarks(text)
  if (pieces.length === 1) return lines(text)
  return pieces.map((piece, key) => {
    const citation = key % 2 === 1 ? citations?.[Number(piece)] : undefined
    return h(Fragment, { key }, key % 2 === 0 ? lines(piece) : citation && h(CitationNumber, { citation }))
  })
}

/** Preserves line breaks, as chat apps do. */
const lines = (text: string): ReactNode =>
  text.includes('\n')
    ? text.split('\n').map((line, key) => h(Fragment, { key }, key > 0 && h('br'), withChips(line)))
    : withChips(text)

const at = (node: Nodes): number => node.position?.start.offset ?? 0
const sourceOf = (node: Nodes, { source }: Context): string =>
  unmarked(source.slice(at(node), node.position?.end.offset ?? at(node)))
