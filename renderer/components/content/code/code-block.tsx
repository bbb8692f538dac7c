import { WrapText } from 'lucide-react'
import { Fragment, type ReactNode, useLayoutEffect, useRef, useState } from 'react'
import { useEntryState } from '../../../app/entry-state.ts'
import { useText } from '../../../app/language.tsx'
import { Button, IconButton } from '../../button.tsx'
import { CopyButton } from '../../copy-button.tsx'
import css from './code-block.module.css'
import { useHighlight } from './highlight.ts'
import type { Run } from './runs.ts'

/** Blocks with more lines are collapsed. */
const collapseThreshold = 40
/** Lines shown while collapsed. */
const collapsedLines = 24

export interface CodeBlockProps {
  code: string
  language?: string | undefined
  /** A label to show instead of the language. */
  name?: string | undefined
  /** Unique on the screen. */
  id: string
  /** Wrap lines by default, for prose. */
  wrapped?: boolean
}

/** Highlighted code with a copy button, collapsed when long. */
export function CodeBlock({ code, language, name, id, wrapped = false }: CodeBlockProps) {
  const text = useText()
  const [whole, setWhole] = useEntryState(`${id} whole`, false)
  const [wrap, setWrap] = useEntryState(`${id} wrap`, wrapped)
  const runs = useHighlight(code, language)
  const count = countLines(code)
  const long = count > collapseThreshold
  const shown = long && !whole ? code.slice(0, endOfLine(code, collapsedLines)) : code
  const label = name ?? language ?? ''
  const [box, wide] = useOverflows(shown, wrap)
  const title = label ? text('content.code.of', { language: label }) : text('content.code')
  return (
    <figure className={css.block}>
      <figcaption className={css.bar}>
        <span className={css.label} dir="auto">
          {label}
        </span>
        <IconButton label={text('content.code.wrap')} aria-pressed={wrap} onClick={() => setWrap(!wrap)}>
          <WrapText size={16} strokeWidth={1.75} aria-hidden />
        </IconButton>
        <CopyButton content={code} what={text('content.code.copy')} />
      </figcaption>
      <pre
        ref={box}
        className={css.code}
        data-wrap={wrap}
        data-folded={long && !whole}
        dir="ltr"
        {...(wide ? { tabIndex: 0, role: 'region', 'aria-label': title } : {})}
      >
        <code>{coloured(shown, runs)}</code>
      </pre>
      {long && (
        <div className={css.more}>
          <Button kind="quiet" aria-expanded={whole} onClick={() => setWhole(!whole)}>
            {whole ? text('content.code.less') : text('content.code.more', { count })}
          </Button>
        </div>
      )}
    </figure>
  )
}

function coloured(code: string, runs: readonly Run[] | undefined): ReactNode {
  if (!runs) return code
  const pieces: ReactNode[] = []
  let start = 0
  for (const { end, kind } of runs) {
    if (start >= code.length) break
    const piece = code.slice(start, end)
    pieces.push(
      <Fragment key={start}>{kind ? <span className={css[kind.replace(/[^a-z]/g, '')] ?? ''}>{piece}</span> : piece}</Fragment>,
    )
    start = end
  }
  return pieces
}

/** Whether the element overflows horizontally and so needs keyboard scrolling. */
function useOverflows(content: string, wrap: boolean) {
  const box = useRef<HTMLPreElement>(null)
  const [wide, setWide] = useState(false)
  // biome-ignore lint/correctness/useExhaustiveDependencies: re-measures when the content changes.
  useLayoutEffect(() => {
    const element = box.current
    if (!element) return
    const observer = new ResizeObserver(() => setWide(element.scrollWidth > element.clientWidth + 1))
    observer.observe(element)
    return () => observer.disconnect()
  }, [content, wrap])
  return [box, wide] as const
}

function countLines(text: string): number {
  let count = 1
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++
  return count
}

/** The end offset of a 1-based line. */
function endOfLine(text: string, line: number): number {
  let at = -1
  for (let n = 0; n < line; n++) {
    const next = text.indexOf('\n', at + 1)
    if (next < 0) return text.length
    at = next
  }
  return at
}
