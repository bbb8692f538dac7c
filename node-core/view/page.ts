/** The page around a share, for people without VIVIM: the link page, the public page and a shared file. */
import { createElement as h, type ReactNode } from 'react'
import { useIntl } from 'react-intl'
import { useText } from './kit.ts'
import { Post, type PostProps } from './post.ts'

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
        h('p', null, h('a', { href: invite.link, rel: 'noreferrer' }, text('content.page.invite', { name: invite.name }))),
      invite?.canReply &&
        h(
          'p',
          { 'data-from': encodeURIComponent(invite.name.toWellFormed()) },
          text('content.page.reply', { name: invite.name }),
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
      h('p', null, url ? h('a', { href: url }, date) : date, model && ' · ', model && h('bdi', null, model)),
    ),
  )
}

/** A whole share under its byline. */
export function Article({ author, published, ...post }: Pick<BylineProps, 'author' | 'published'> & PostProps): ReactNode {
  const text = useText()
  const { title, warning, model } = post.content
  return h(
    'article',
    { className: 'v-article' },
    (warning || !title) && h('h1', { className: 'visually-hidden' }, text('content.page.shared')),
    h(Byline, { author, published, model }),
    h(Post, { ...post, main: true }),
  )
}
