import { memo, useMemo } from 'react'
import { type Citation, markCitations, unmarked } from './citation-marks.ts'
import css from './markdown.module.css'
import { definitionsIn, missingNotes, parseMarkdown } from './parse.ts'
import { renderTree } from './render.tsx'
import { Sources } from './sources.tsx'

export interface MarkdownProps {
  text: string
  /** Unique per screen. Keys the expanded state of nested blocks. */
  id: string
  /** The rest of the message, where links and footnotes may be defined. */
  around?: readonly { readonly text: string }[] | undefined
  citations?: readonly Citation[] | undefined
  /** Number of enclosing headings in the message. */
  under?: number | undefined
}

/** Renders Markdown as React elements. The input is never interpreted as HTML. */
export const Markdown = memo(function Markdown({ text: written, id, around, citations, under }: MarkdownProps) {
  const text = useMemo(() => markCitations(written, citations), [written, citations])
  const whole = citations?.filter((one) => one.end === undefined) ?? []
  const content = useMemo(() => {
    const definitions = around && refers(text) ? around.map((unit) => definitionsIn(unit.text)).join('\n\n') : ''
    const tree = parseMarkdown(text, [definitions, missingNotes(text, definitions)].filter(Boolean).join('\n\n'))
    return tree ? renderTree(tree, { source: text, id, citations, under }) : undefined
  }, [text, id, around, citations, under])
  return (
    <div className={css.markdown}>
      {content ?? (
        <p className={css.plain} dir="auto">
          {unmarked(text)}
        </p>
      )}
      {whole.length > 0 && <Sources citations={whole} />}
    </div>
  )
})

/** Whether the text may contain a link or footnote reference. */
const refers = (text: string): boolean => /\][^(]|\]$/.test(text)
