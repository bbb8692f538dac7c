/** The page around a share, for people without VIVIM: the link page, the public page and a shared file. */
import { Reply } from 'lucide-react'
import { createElement as h, type ReactNode, useId, useMemo } from 'react'
import { useIntl } from 'react-intl'
import { assistantName } from '../contract/library/assistant-name.ts'
import { type CardSource, cardOf } from '../contract/social/card.ts'
import { CardView } from './card.ts'
import { useText } from './kit.ts'
import { jumpTo, Post, type PostProps } from './post.ts'

export interface BylineProps {
  author?: { name: string; address?: string | undefined; url?: string | undefined; avatar?: string | undefined } | undefined
  published: number
  model?: string | undefined
  /** Makes the date a link. */
  url?: string | undefined
}

export interface FrameProps {
  /** Makes the brand a link. */
  home?: string | undefined
  /** The author's invite link. `canReply`: it is for one person, and leads to this post. */
  invite?: { name: string; link: string; canReply?: boolean; phoneLink?: string | undefined } | undefined
  /** Says how to get VIVIM: from this site, or from the source if it is null. */
  site?: string | null | undefined
  children?: ReactNode
}

const PHONE_STEPS = 'reply-from-phone'

/** The steps from a phone without the app. Android forgets a link that is opened before a profile exists, so it is tapped last. */
function PhoneSteps({ name, link }: { name: string; link: string }): ReactNode {
  const text = useText()
  const anchor = (href: string, label: string, className?: string): ReactNode =>
    h('a', { href, className, rel: 'noreferrer' }, label)
  return h(
    'section',
    { className: 'v-phone', id: PHONE_STEPS },
    h('h2', null, text('content.page.phone')),
    h(
      'ol',
      null,
      h('li', null, anchor('https://get.delta.chat/', text('content.page.phone.install')), ' ', text('content.page.phone.free')),
      h('li', null, text('content.page.phone.profile')),
      h('li', null, text('content.page.phone.tap'), anchor(link, text('content.page.phone.link', { name }), 'v-action')),
    ),
    h('p', null, text('content.page.phone.then', { name })),
  )
}

export function Frame({ home, invite, site, children }: FrameProps): ReactNode {
  const text = useText()
  return h(
    'div',
    { className: 'v-page' },
    h(
      'header',
      null,
      h(home ? 'a' : 'span', { className: 'v-brand', href: home }, 'VIVIM'),
      invite?.phoneLink && h('a', { href: `#${PHONE_STEPS}`, className: 'v-action' }, text('content.page.phone')),
    ),
    h('main', null, children, invite?.phoneLink && h(PhoneSteps, { name: invite.name, link: invite.phoneLink })),
    h(
      'footer',
      null,
      h('p', null, text('content.page.about')),
      site && h('p', null, h('a', { href: `${site}/`, rel: 'noreferrer' }, text('content.page.get'))),
      invite &&
        h(
          'p',
          { 'data-from': invite.canReply ? encodeURIComponent(invite.name.toWellFormed()) : undefined },
          h('a', { href: invite.link, rel: 'noreferrer' }, text('content.page.invite', { name: invite.name })),
        ),
      site === null &&
        h('details', null, h('summary', null, text('content.page.computer')), h('p', null, text('content.page.source'))),
    ),
  )
}

/** Author, date and model. */
export function Byline({ author, published, model, url }: BylineProps): ReactNode {
  const text = useText()
  const date = h(
    'time',
    { dateTime: new Date(published).toISOString() },
    useIntl().formatDate(published, { dateStyle: 'medium' }),
  )
  const name = h('b', { dir: 'auto' }, author?.name ?? text('content.page.shared'))
  return h(
    'div',
    { className: 'v-byline' },
    author &&
      (author.avatar
        ? h('img', { className: 'v-avatar', src: author.avatar, alt: '', loading: 'lazy' })
        : h('span', { 'className': 'v-avatar', 'aria-hidden': true }, [...author.name][0]?.toUpperCase())),
    h(
      'div',
      null,
      h(
        'p',
        null,
        author?.url ? h('a', { href: author.url }, name) : name,
        ' ',
        author?.address && h('bdi', null, `@${author.address}`),
      ),
      h('p', null, url ? h('a', { href: url }, date) : date, model && ' · ', model && h('bdi', null, assistantName(model))),
    ),
  )
}

/** Says how to reply: by following the author's public address, or with the invite of a file. */
export function HowToReply({ address, invite }: { address: string | undefined } & Pick<FrameProps, 'invite'>): ReactNode {
  const text = useText()
  const words = address
    ? text('content.page.follow', { address: `@${address}` })
    : invite?.canReply && text('content.page.reply', { name: invite.name })
  return words && h('p', { className: 'v-reply' }, h(Reply, { 'aria-hidden': true }), words)
}

/** In characters. A shorter conversation fits on a screen, where a default highlight would only repeat it. */
const ONE_SCREEN = 1500

interface ArticleProps
  extends Pick<BylineProps, 'author' | 'published'>,
    Pick<PostProps, 'file' | 'hashtags' | 'reply'>,
    CardSource {}

/** A whole share under its byline. It leads with its highlight, how to reply, and its outline. */
export function Article({
  author,
  published,
  content,
  truncated,
  extent,
  highlight: given,
  file,
  hashtags,
  reply,
}: ArticleProps): ReactNode {
  const text = useText()
  const id = useId()
  const { title, warning, model, units } = content
  const card = useMemo(() => cardOf({ content, truncated, extent, highlight: given }), [content, truncated, extent, given])
  const isLong = units.reduce((sum, unit) => sum + unit.text.length, 0) > ONE_SCREEN
  const highlight = isLong || card.highlight?.chosen ? card.highlight : undefined
  const lead =
    highlight &&
    h(CardView, {
      card: { ...card, title: undefined, comment: undefined, parts: undefined },
      media: highlight.result && highlight.picture !== undefined && file(highlight.picture),
      action: highlight.unit < units.length && h('a', jumpTo(id), text('content.card.in-place')),
    })
  return h(
    'article',
    { className: 'v-article' },
    (warning || !title) && h('h1', { className: 'visually-hidden' }, text('content.page.shared')),
    h(Byline, { author, published, model: lead || card.parts ? undefined : model }),
    h(Post, { content, file, hashtags, main: true, lead, reply, marked: highlight && { ...highlight, id } }),
  )
}
