import { WrapText } from 'lucide-react'
import { use, useLayoutEffect, useRef, useState } from 'react'
import { CodeFrame, coloured, countLines, LONG_CODE_LINES } from '../../../../node-core/view/code/frame.ts'
import type { CodeProps } from '../../../../node-core/view/kit.ts'
import { useEntryState } from '../../../app/entry-state.ts'
import { useText } from '../../../app/language/language.tsx'
import { Button, IconButton } from '../../button.tsx'
import { CopyButton } from '../../copy-button.tsx'
import { OnPaper } from '../on-paper.ts'
import { useHighlight } from './highlight.ts'

/** Lines shown while collapsed. */
const collapsedLines = 24

/** Highlighted code with a copy button, collapsed when long. */
export function CodeBlock({ code, language, name, id, wrapped = false }: CodeProps) {
  const text = useText()
  const [whole, setWhole] = useEntryState(`${id} whole`, false)
  const [wrap, setWrap] = useEntryState(`${id} wrap`, wrapped)
  const runs = useHighlight(code, language)
  const count = countLines(code)
  const long = !use(OnPaper) && count > LONG_CODE_LINES
  const shown = long && !whole ? code.slice(0, endOfLine(code, collapsedLines)) : code
  const label = name ?? language ?? ''
  const [box, wide] = useOverflows(shown, wrap)
  const title = label ? text('content.code.of', { language: label }) : text('content.code')
  return (
    <CodeFrame
      label={label}
      tools={
        <>
          <IconButton label={text('content.code.wrap')} aria-pressed={wrap} onClick={() => setWrap(!wrap)}>
            <WrapText size={16} aria-hidden />
          </IconButton>
          <CopyButton content={code} what={text('content.code.copy')} />
        </>
      }
    >
      <pre
        ref={box}
        className="v-code"
        data-wrap={wrap}
        data-folded={long && !whole}
        dir="ltr"
        {...(wide ? { tabIndex: 0, role: 'region', 'aria-label': title } : {})}
      >
        <code>{coloured(shown, runs)}</code>
      </pre>
      {long && (
        <div className="v-more">
          <Button kind="quiet" aria-expanded={whole} onClick={() => setWhole(!whole)}>
            {whole ? text('content.code.less') : text('content.code.more', { count })}
          </Button>
        </div>
      )}
    </CodeFrame>
  )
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
