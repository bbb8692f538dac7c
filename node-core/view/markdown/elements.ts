/** Links, checkboxes and citations in Markdown. */
import { ImageOff } from 'lucide-react'
import { Fragment, createElement as h, type ReactNode } from 'react'
import { withoutMarkers } from '../../contract/library/inline-markers.ts'
import { plainLine } from '../../text/strip-markdown.ts'
import { Footnote, useText } from '../kit.ts'
import type { Citation } from './citation-marks.ts'
import { safeHref } from './links.ts'

/** An external link, or plain text if the URL is unsafe. */
export function ExternalLink({ address, children }: { address: string; children?: ReactNode }): ReactNode {
  const href = safeHref(address)
  return href === undefined
    ? h('span', { className: 'v-unlinked' }, children)
    : h('a', { href, target: '_blank', rel: 'noopener noreferrer' }, children)
}

/** Links to a remote image. Loading it would reveal the reader to that site. */
export function ImageLink({ address, alt }: { address: string; alt: string }): ReactNode {
  const text = useText()
  return h(
    'span',
    { className: 'v-image' },
    h(ImageOff, { 'size': 16, 'strokeWidth': 1.75, 'aria-hidden': true }),
    h(ExternalLink, { address }, alt.trim() || text('content.image')),
    h('small', null, text(safeHref(address) === undefined ? 'content.image.missing' : 'content.image.outside')),
  )
}

/** A read-only task checkbox. */
export function TaskMark({ done }: { done: boolean }): ReactNode {
  const label = useText()(done ? 'content.task.done' : 'content.task.open')
  return h('input', { 'type': 'checkbox', 'checked': done, 'disabled': true, 'aria-label': label })
}

/** A citation number that opens its source. */
export const CitationNumber = ({ citation }: { citation: Citation }): ReactNode =>
  h(Footnote, { label: `${citation.number}`, address: citation.url }, h(Source, { citation }))

/** Lists citations that apply to the whole text. */
export function Sources({ citations }: { citations: readonly Citation[] }): ReactNode {
  const label = useText()('content.sources')
  const items = citations.map((citation) =>
    h('li', { key: citation.number, value: citation.number, dir: 'auto' }, h(Source, { citation })),
  )
  return h('aside', { 'className': 'v-sources', 'aria-label': label }, h('span', null, label), h('ol', null, items))
}

/** A quote from a web page is Markdown, with each link as a numbered marker. */
const readableQuote = (quote: string): string =>
  plainLine(withoutMarkers(quote.replace(/【\d+†([^†【】]*)[^【】]*(?:】|$)/g, '$1')), quote.length)

function Source({ citation: { title, url, quote } }: { citation: Citation }): ReactNode {
  const name = title ?? url ?? ''
  return h(
    Fragment,
    null,
    name && h('span', { dir: 'auto' }, url ? h(ExternalLink, { address: url }, name) : name),
    quote && h('q', { className: 'v-cited', dir: 'auto' }, readableQuote(quote)),
  )
}
