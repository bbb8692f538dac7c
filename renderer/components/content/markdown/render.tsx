/**
 * Renders a Markdown tree with a fixed set of elements and attributes. Content becomes text nodes, and URLs pass through
 * `safeHref`.
 */
import type { Definition, FootnoteDefinition, Heading, Nodes, Parents, Root, Table } from 'mdast'
import type {} from 'mdast-util-math'
import { toString as textOf } from 'mdast-util-to-string'
import { Fragment, type ReactNode } from 'react'
import { CodeBlock } from '../code/code-block.tsx'
import { Formula } from '../formula/formula.tsx'
import { type Citation, splitAtMarks, unmarked } from './citation-marks.ts'
import { directionOf } from './direction.ts'
import { ExternalLink, Footnote, ImageLink, TableBox, TaskMark } from './elements.tsx'
import css from './markdown.module.css'
import { CitationNumber } from './sources.tsx'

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
}

interface Context extends RenderOptions {
  readonly definitions: ReadonlyMap<string, Definition>
  readonly footnotes: ReadonlyMap<string, FootnoteDefinition>
  readonly levels: ReadonlyMap<Heading, number>
  readonly depth: number
}

/** Renders the nodes from `source`. Appended definitions only resolve references. */
export function renderTree(tree: Root, { source, id, citations, under = 0 }: RenderOptions): ReactNode {
  const definitions = new Map<string, Definition>()
  const footnotes = new Map<string, FootnoteDefinition>()
  collect(tree, definitions, footnotes, 0)
  const own = tree.children.filter((node) => (node.position?.start.offset ?? 0) < source.length)
  const levels = new Map<Heading, number>()
  level(tree, levels, { under, open: [] }, 0)
  return renderChildren({ ...tree, children: own }, { source, id, citations, definitions, footnotes, levels, depth: 0 })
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
  return parent.children.map((node, index) => {
    // biome-ignore lint/suspicious/noArrayIndexKey: the parsed tree is immutable.
    return <Fragment key={index}>{render(node, inside)}</Fragment>
  })
}

function render(node: Nodes, context: Context): ReactNode {
  switch (node.type) {
    case 'text':
      return cited(node.value, context)
    case 'paragraph':
      return <p dir="auto">{renderChildren(node, context)}</p>
    case 'heading':
      return heading(node, renderChildren(node, context), context)
    case 'emphasis':
      return <em>{renderChildren(node, context)}</em>
    case 'strong':
      return <strong>{renderChildren(node, context)}</strong>
    case 'delete':
      return <del>{renderChildren(node, context)}</del>
    case 'inlineCode':
      return <code dir="auto">{unmarked(node.value)}</code>
    case 'break':
      return <br />
    case 'thematicBreak':
      return <hr />
    case 'blockquote':
      return <blockquote>{renderChildren(node, context)}</blockquote>
    case 'list':
      return node.ordered ? (
        <ol start={node.start ?? 1} dir={directionOf(node)}>
          {renderChildren(node, context)}
        </ol>
      ) : (
        <ul dir={directionOf(node)}>{renderChildren(node, context)}</ul>
      )
    case 'listItem':
      return typeof node.checked === 'boolean' ? (
        <li className={css.task}>
          <TaskMark done={node.checked} />
          <div>{renderChildren(node, context)}</div>
        </li>
      ) : (
        <li>{renderChildren(node, context)}</li>
      )
    case 'code':
      return (
        <CodeBlock
          code={unmarked(node.value)}
          language={node.lang ? unmarked(node.lang) : undefined}
          id={`${context.id} ${at(node)}`}
        />
      )
    case 'math':
      return <Formula source={unmarked(node.value)} display />
    case 'inlineMath':
      return (
        <Formula
          source={unmarked(node.value).trim()}
          display={/^(?:\$\$|\\\[)/.test(context.source.slice(at(node), at(node) + 2))}
        />
      )
    case 'table':
      return table(node, context)
    case 'link':
      return <ExternalLink address={unmarked(node.url)}>{renderChildren(node, context)}</ExternalLink>
    case 'linkReference':
      return (
        <ExternalLink address={context.definitions.get(node.identifier)?.url ?? ''}>{renderChildren(node, context)}</ExternalLink>
      )
    case 'image':
      return <ImageLink address={unmarked(node.url)} alt={unmarked(node.alt ?? '')} />
    case 'imageReference':
      return <ImageLink address={context.definitions.get(node.identifier)?.url ?? ''} alt={unmarked(node.alt ?? '')} />
    case 'footnoteReference': {
      const note = context.footnotes.get(node.identifier)
      return (
        <Footnote label={unmarked(node.label ?? node.identifier)}>
          {note && note.children.length > 0 && renderChildren(note, { ...context, footnotes: new Map() })}
        </Footnote>
      )
    }
    case 'footnoteDefinition':
      return (
        <div className={css.note} dir={directionOf(node)}>
          <span aria-hidden>{unmarked(node.label ?? node.identifier)}</span>
          <div>{renderChildren(node, context)}</div>
        </div>
      )
    case 'html':
      // Only `<br>` is honoured: models use it for line breaks in table cells.
      return /^<br\s*\/?>$/i.test(node.value) ? <br /> : <span className={css.raw}>{unmarked(node.value)}</span>
    case 'definition':
    case 'yaml':
      return null
    default:
      return 'children' in node ? renderChildren(node, context) : sourceOf(node, context)
  }
}

/** Message headings rank below page headings. */
function heading(node: Heading, children: ReactNode, { levels }: Context): ReactNode {
  const Level = (['h3', 'h4', 'h5'] as const)[levels.get(node) ?? 0] ?? 'h6'
  return (
    <Level dir="auto" data-depth={node.depth}>
      {children}
    </Level>
  )
}

function table(node: Table, context: Context): ReactNode {
  const cells = (row: number) =>
    node.children[row]?.children.map((cell, column) => {
      const Cell = row === 0 ? 'th' : 'td'
      return (
        <Cell
          // biome-ignore lint/suspicious/noArrayIndexKey: the parsed tree is immutable.
          key={column}
          dir="auto"
          data-align={node.align?.[column] ?? undefined}
          data-short={textOf(cell).length <= shortCell || undefined}
          {...(row === 0 ? { scope: 'col' } : {})}
        >
          {renderChildren(cell, context)}
        </Cell>
      )
    })
  return (
    <TableBox dir={directionOf(node)}>
      <thead>
        <tr>{cells(0)}</tr>
      </thead>
      <tbody>
        {node.children.slice(1).map((_, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the parsed tree is immutable.
          <tr key={index}>{cells(index + 1)}</tr>
        ))}
      </tbody>
    </TableBox>
  )
}

/** Renders text with its citation numbers. */
function cited(text: string, { citations }: Context): ReactNode {
  const pieces = splitAtMarks(text)
  if (pieces.length === 1) return lines(text)
  return pieces.map((piece, index) => {
    const citation = index % 2 === 1 ? citations?.[Number(piece)] : undefined
    return (
      // biome-ignore lint/suspicious/noArrayIndexKey: the parsed tree is immutable.
      <Fragment key={index}>{index % 2 === 0 ? lines(piece) : citation && <CitationNumber citation={citation} />}</Fragment>
    )
  })
}

/** Preserves line breaks, as chat apps do. */
const lines = (text: string): ReactNode =>
  text.split('\n').map((line, index) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: the parsed tree is immutable.
    <Fragment key={index}>
      {index > 0 && <br />}
      {line}
    </Fragment>
  ))

const at = (node: Nodes): number => node.position?.start.offset ?? 0
const sourceOf = (node: Nodes, { source }: Context): string =>
  unmarked(source.slice(at(node), node.position?.end.offset ?? at(node)))
