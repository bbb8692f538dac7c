import { createElement as h, memo, useMemo } from 'react'
import { useKit } from '../kit.ts'
import { type Citation, markCitations, unmarked } from './citation-marks.ts'
import { Sources } from './elements.ts'
import { definitionsIn, missingNotes, parseMarkdown } from './parse.ts'
import { renderTree } from './render.ts'

export interface MarkdownProps {
  text: string
  /** Unique per screen. Keys the expanded state of nested blocks. */
  id: string
  /** The rest of the message, where links and footnotes may be defined. */
  around?: readonly { readonly text: string }[] | undefined
  citations?: readonly Citation[] | undefined
  /** Number of enclosing headings in the message. */
  under?: number | undefined
  /** With `mentions`, links each hashtag to this URL followed by the tag. */
  hashtags?: string | undefined
  /** For a comment or a reply, where `@name` is a person. */
  mentions?: boolean
}

/** Renders Markdown as React elements. The input is never interpreted as HTML. */
export const Markdown = memo(function Markdown({
  text: written,
  id,
  around,
  citations,
  under,
  hashtags,
  mentions,
}: MarkdownProps) {
  const { longestMarkdown, parse = parseMarkdown } = useKit()
  const text = useMemo(() => markCitations(written, citations), [written, citations])
  const whole = citations?.filter((one) => one.end === undefined) ?? []
  const content = useMemo(() => {
    const definitions = around && refers(text) ? around.map((unit) => definitionsIn(unit.text)).join('\n\n') : ''
    const appended = [definitions, missingNotes(text, definitions)].filter(Boolean).join('\n\n')
    const tree = parse(text, appended, longestMarkdown)
    return tree ? renderTree(tree, { source: text, id, citations, under, hashtags, mentions }) : undefined
  }, [text, id, around, citations, under, hashtags, mentions, longestMarkdown, parse])
  return h(
    'div',
    { className: 'v-markdown' },
    content ?? h('p', { className: 'v-plain', dir: 'auto' }, unmarked(text)),
    whole.length > 0 && h(Sources, { citations: whole }),
  )
})

/** Whether the text may contain a link or footnote reference. */
const refers = (text: string): boolean => /\][^(]|\]$/.test(text)
