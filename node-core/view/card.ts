/** Draws a post's card. */
import { EyeOff, Sparkles } from 'lucide-react'
import { createElement as h, type ReactNode, useId } from 'react'
import type { Card } from '../contract/social/card.ts'
import { withChips } from './hidden-detail.ts'
import { useKit, useText } from './kit.ts'
import { directionOf } from './markdown/direction.ts'
import { Markdown } from './markdown/markdown.ts'

export interface CardProps {
  card: Card
  /** Wraps the title in a link to the post. The link's area covers the conversation's box. */
  link?: ((label: ReactNode) => ReactNode) | undefined
  /** Links each hashtag in the comment to this URL followed by the tag. */
  hashtags?: string | undefined
  /** Ends the line with the assistant and the length. */
  action?: ReactNode
  /** Stands between the comment and the conversation, as a quoted post does. */
  children?: ReactNode
}

export function CardView({ card, link, hashtags, action, children }: CardProps): ReactNode {
  const text = useText()
  const id = useId()
  const { Guard } = useKit()
  const { warning, limited, comment, question, highlight, assistant, length } = card
  const linked = (label: ReactNode): ReactNode => (link ? link(label) : label)
  if (warning || limited)
    return h(
      'p',
      { className: 'v-card-box v-card-covered', dir: 'auto' },
      h(EyeOff, { 'aria-hidden': true }),
      linked(warning ? text('content.warning', { warning }) : text('content.card.limited')),
    )
  const title = card.title ?? (link && text('content.page.shared'))
  const facts = [assistant, length && text('content.card.length', { count: length })].filter(Boolean).join(' · ')
  return h(
    'div',
    { className: 'v-post-card' },
    comment && h('div', { className: 'v-comment' }, h(Markdown, { text: comment, id, hashtags, mentions: true })),
    children,
    (card.title || highlight || length) &&
      h(
        'div',
        { className: 'v-card-box' },
        title && h(link ? 'h2' : 'p', { className: 'v-card-title', dir: 'auto' }, linked(withChips(title))),
        question && h('p', { className: 'v-card-question', dir: 'auto' }, withChips(question)),
        highlight?.prompt && h('p', { className: 'v-card-question' }, text('content.speaker.user')),
        highlight &&
          h(
            'div',
            { className: 'v-card-highlight', dir: directionOf({ type: 'text', value: highlight.text }) },
            h(Guard, { fallback: highlight.text }, h(Markdown, { text: highlight.text, id: `${id} highlight` })),
          ),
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
