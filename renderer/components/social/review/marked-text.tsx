/**
 * One text of a preview, with its marks. Every piece shows a slice of the source and carries its position, so a selection
 * gives the exact text to hide, and a link shows its address.
 */
import type { Nodes } from 'mdast'
import { createContext, Fragment, memo, type ReactNode, use, useId, useMemo } from 'react'
import type { Mark, MarkedText } from '../../../../node-core/contract/api/social/share-preview.ts'
import { isSourceLink } from '../../../../node-core/contract/library/source-links.ts'
import { parseMarkdown } from '../../../../node-core/view/markdown/parse.ts'
import { renderTree } from '../../../../node-core/view/markdown/render.ts'
import css from './review.module.css'

export const MarkState = createContext<{ taps: ReadonlyMap<string, boolean>; current: string | undefined }>({
  taps: new Map(),
  current: undefined,
})

/** The preview handles presses for all marks. Markup can cut a mark into pieces, of which the first shows the replacement. */
function MarkPiece({ mark, at, text, isFirst }: { mark: Mark; at: number; text: string; isFirst: boolean }) {
  const { taps, current } = use(MarkState)
  const isHidden = taps.get(mark.id) ?? mark.hidden
  if (isHidden && (!isFirst || mark.replacement === '')) return null
  return (
    // biome-ignore lint/a11y/useSemanticElements: a button cannot wrap across lines, and its text cannot be selected.
    <span
      role="button"
      tabIndex={-1}
      className={css.mark}
      aria-pressed={isHidden}
      title={isHidden ? text.slice(0, 200) : undefined}
      data-find={mark.id}
      data-kind={mark.kind}
      data-current={mark.id === current || undefined}
      data-at={at}
      data-end={isHidden ? mark.end : undefined}
    >
      {isHidden ? (mark.replacement ?? '[redacted]') : text}
    </span>
  )
}

const hasPositions = (node: Nodes): boolean =>
  node.position !== undefined && (!('children' in node) || node.children.every(hasPositions))

function render({ text, marks }: MarkedText, isMarkdown: boolean, id: string): ReactNode {
  const begun = new Set<Mark>()
  let next = 0
  /** Slices are asked for in order. */
  function slice(start: number, end: number): ReactNode[] {
    const pieces: ReactNode[] = []
    for (let at = start; at < end;) {
      while ((marks[next]?.end ?? Infinity) <= at) next++
      const mark = marks[next]
      const isMarked = mark !== undefined && mark.start <= at
      const stop = Math.min(end, isMarked ? mark.end : (mark?.start ?? end))
      const piece = text.slice(at, stop)
      pieces.push(
        isMarked ? (
          <MarkPiece key={stop} mark={mark} at={at} text={piece} isFirst={!begun.has(mark)} />
        ) : (
          <span key={stop} data-at={at}>
            {piece}
          </span>
        ),
      )
      if (isMarked) begun.add(mark)
      at = stop
    }
    return pieces
  }
  function override(node: Nodes): ReactNode {
    const [start, end] = [node.position?.start.offset ?? 0, node.position?.end.offset ?? 0]
    const source = text.slice(start, end)
    const inner = (opening: RegExp, closing: RegExp): ReactNode =>
      slice(start + (opening.exec(source)?.[0].length ?? 0), end - (closing.exec(source.slice(-200))?.[0].length ?? 0))
    switch (node.type) {
      case 'text':
        // Later lines of a quotation or a list item start with its indentation.
        return [...source.matchAll(/(\n[ \t>]*)?([^\n]*)/g)].map(({ 1: lead = '', 2: line = '', index }) => (
          <Fragment key={index}>
            {lead && <br />}
            {slice(start + index + lead.length, start + index + lead.length + line.length)}
          </Fragment>
        ))
      case 'inlineCode':
        return <code dir="auto">{inner(/^`+/, /`+$/)}</code>
      case 'code':
        return (
          <pre className={css.code} dir="ltr">
            {inner(/^(?:`{3,}|~{3,})[a-z]{0,12}\n/, /\n[ \t>]*(?:`{3,}|~{3,})\s*$/)}
          </pre>
        )
      case 'math':
      case 'inlineMath':
        return marks.some((mark) => mark.start < end && mark.end > start) ? slice(start, end) : undefined
      case 'definition':
        return <p dir="auto">{slice(start, end)}</p>
      case 'link': {
        // A source is its number, as for recipients, unless there is something in it to review.
        const hasFind = marks.some(
          ({ kind, hidden, ...mark }) => (hidden || kind !== 'word') && mark.start < end && mark.end > start,
        )
        return isSourceLink(source) && !hasFind ? undefined : <span className={css.source}>{slice(start, end)}</span>
      }
      case 'linkReference':
      case 'image':
      case 'imageReference':
      case 'footnoteReference':
      case 'html':
        return <span className={css.source}>{slice(start, end)}</span>
      default:
        return undefined
    }
  }
  const tree = isMarkdown ? parseMarkdown(text) : undefined
  return tree && hasPositions(tree) ? (
    renderTree(tree, { source: text, id, override })
  ) : (
    <span className={css.source}>{slice(0, text.length)}</span>
  )
}

interface Props extends MarkedText {
  isMarkdown?: boolean | undefined
}

/** Each new preview repeats every text, and only those whose marks changed are rendered again. */
export const Marked = memo(
  function Marked({ place, text, marks, isMarkdown = false }: Props) {
    const id = useId()
    const content = useMemo(() => render({ place, text, marks }, isMarkdown, id), [place, text, marks, isMarkdown, id])
    return (
      <div className={isMarkdown ? 'v-markdown' : undefined} dir="auto" data-place={place}>
        {content}
      </div>
    )
  },
  (a, b) => a.text === b.text && a.isMarkdown === b.isMarkdown && JSON.stringify(a.marks) === JSON.stringify(b.marks),
)
