/** Draws a post's card. */
import { AppWindow, EyeOff, File, FileCode2, FileText, Image, Sparkles, Workflow } from 'lucide-react'
import { Fragment, createElement as h, type ReactNode, useId } from 'react'
import type { Card } from '../contract/social/card.ts'
import type { PartsSummary, PostResult, PostUnit } from '../contract/social/post.ts'
import { dirOf, textDirection } from '../text/direction.ts'
import { withChips } from './hidden-detail.ts'
import { useKit, useText } from './kit.ts'
import { Drawing } from './made/result.ts'
import { Markdown } from './markdown/markdown.ts'

export interface CardProps {
  card: Card
  /** Wraps the title in a link to the post. The link's area covers the conversation's box. */
  link?: ((label: ReactNode) => ReactNode) | undefined
  /** Links each hashtag in the comment to this URL followed by the tag. */
  hashtags?: string | undefined
  /** The card's picture, or a diagram that `card` lacks. */
  media?: ReactNode
  /** Ends the line with the assistant and the length. */
  action?: ReactNode
  /** Stands between the comment and the conversation, as a quoted post does. */
  children?: ReactNode
}

const results = {
  document: [FileText, 'content.artifact.text'],
  picture: [Image, 'content.artifact.picture'],
  diagram: [Workflow, 'content.artifact.diagram'],
  page: [AppWindow, 'content.artifact.page'],
  code: [FileCode2, 'content.artifact.code'],
  file: [File, 'content.file'],
} as const satisfies Record<PostResult['kind'], unknown>

/** A diagram that cannot be drawn leaves the card with its title and caption. */
export const CardDiagram = ({ unit }: { unit: PostUnit | undefined }): ReactNode =>
  unit &&
  h(Drawing, { shape: unit.language === 'mermaid' ? 'diagram' : 'picture', source: unit.code ?? unit.text, title: unit.title })

function ResultName({ result: { kind, title }, postTitle }: { result: PostResult; postTitle: string | undefined }): ReactNode {
  const [Icon, label] = results[kind]
  return h(
    'p',
    { className: 'v-card-result' },
    h(Icon, { 'aria-hidden': true }),
    title && title !== postTitle && h('strong', { dir: 'auto' }, withChips(title)),
    h('span', null, useText()(label)),
  )
}

function PartList({ parts: { count, headings } }: { parts: PartsSummary }): ReactNode {
  const text = useText()
  const items = headings.map((heading, key) => h('li', { key }, h('span', { dir: dirOf(heading) }, withChips(heading))))
  return h(
    Fragment,
    null,
    h('ol', { className: 'v-card-parts' }, items),
    count > items.length && h('p', { className: 'v-card-more' }, text('content.card.more', { count: count - items.length })),
  )
}

export function CardView({ card, link, hashtags, media, action, children }: CardProps): ReactNode {
  const text = useText()
  const id = useId()
  const { Guard } = useKit()
  const { warning, limited, comment, question, highlight, parts, diagram, assistant, length } = card
  const linked = (label: ReactNode): ReactNode => (link ? link(label) : label)
  if (warning || limited)
    return h(
      'p',
      { className: 'v-card-box v-card-covered', dir: 'auto' },
      h(EyeOff, { 'aria-hidden': true }),
      linked(warning ? text('content.warning', { warning }) : text('content.card.limited')),
    )
  const partCount = parts && text('content.card.parts', { count: parts.count })
  const title = card.title ?? partCount ?? (link && text('content.page.shared'))
  const size = parts ? card.title && partCount : length && text('content.card.length', { count: length })
  const facts = [assistant, size].filter(Boolean).join(' · ')
  const shown = diagram ? h(CardDiagram, { unit: diagram }) : media
  // A result's text begins with its title, for readers that show only the text.
  const passage = highlight?.result?.title ? highlight.text.replace(/^.*\n*/, '') : highlight?.text
  return h(
    'div',
    { className: 'v-post-card' },
    comment && h('div', { className: 'v-comment' }, h(Markdown, { text: comment, id, hashtags, mentions: true })),
    children,
    (card.title || highlight || parts || length) &&
      h(
        'div',
        { className: 'v-card-box' },
        title && h(link ? 'h2' : 'p', { className: 'v-card-title', dir: dirOf(title) }, linked(withChips(title))),
        parts && h(PartList, { parts }),
        question && h('p', { className: 'v-card-question', dir: dirOf(question) }, withChips(question)),
        highlight?.prompt && h('p', { className: 'v-card-question' }, text('content.speaker.user')),
        highlight?.result && h(ResultName, { result: highlight.result, postTitle: card.title }),
        shown && h('div', { className: 'v-card-media' }, shown),
        passage &&
          h(
            'div',
            { className: 'v-card-highlight', dir: textDirection(passage) },
            h(Guard, { fallback: passage }, h(Markdown, { text: passage, id: `${id} highlight` })),
          ),
        highlight?.more ? h('p', { className: 'v-card-more' }, text('content.card.more', { count: highlight.more })) : null,
        (facts || action) &&
          h(
            'p',
            { className: 'v-card-facts' },
            assistant && h(Sparkles, { 'aria-hidden': true }),
            h('span', null, facts),
            action,
          ),
      ),
  )
}
