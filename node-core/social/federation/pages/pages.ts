/** Public pages. They have no script and read neither the clock nor the request, so any cache may reuse them. */
import { hash } from 'node:crypto'
import type { PostUnit } from '../../../contract/social/post.ts'
import type { Block, PostBlock } from '../../../render/job.ts'
import { renderPage } from '../../../render/render-page.ts'
import { styles } from '../../../render/styles.ts'
import { excerpt, Markup, markup } from '../markup/html.ts'
import { ACTIVITY_JSON, isoTime } from '../vocabulary.ts'
import { cardPictureOf, cardSourceOf, leadingUnits, summaryOf } from './content.ts'
import type { AuthorView, FileView, PostView, ProfileView, ThreadView, TimelineView } from './view.ts'

export const pagePolicy =
  `default-src 'none'; img-src 'self' data:; style-src 'sha256-${hash('sha256', styles, 'base64')}'; ` +
  "base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

/** Of the units as JSON. It keeps an edge's statement within its limit. */
const PAGE_BYTES = 1_500_000
const CARD_CHARACTERS = 900
const REPLY_CHARACTERS = 2000

/** The part of a post that its page shows. */
export function forPage(post: PostView): PostView {
  const { units, cut } = leadingUnits(post.units, PAGE_BYTES, (unit: PostUnit) => Buffer.byteLength(JSON.stringify(unit)))
  return { ...post, units, truncated: cut || post.truncated }
}

/** The part of a post that a list needs. Edges of earlier releases show these units. */
export function forCard(post: PostView): PostView {
  const { units, cut } = leadingUnits(post.units, CARD_CHARACTERS)
  return { ...post, units, truncated: cut || post.truncated }
}

interface Head {
  title: string
  description: string
  url: string
  type: 'article' | 'profile' | 'website'
  author?: ProfileView
  /** The URL of the page's ActivityPub document. */
  object?: string
  image?: FileView | undefined
}

function page({ title, description, url, type, author, object, image }: Head, body: string): string {
  const picture = image?.url ?? author?.avatar
  return markup`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title} · VIVIM</title><meta name="description" content="${description}"><link rel="canonical" href="${url}">
<meta property="og:site_name" content="VIVIM"><meta property="og:type" content="${type}">
<meta property="og:title" content="${title}"><meta property="og:description" content="${description}">
<meta property="og:url" content="${url}"><meta name="twitter:card" content="${image ? 'summary_large_image' : 'summary'}">
${picture && markup`<meta property="og:image" content="${picture}">`}
${image?.alt && markup`<meta property="og:image:alt" content="${image.alt}">`}
${object && markup`<link rel="alternate" type="${ACTIVITY_JSON}" href="${object}">`}
${author && markup`<link rel="alternate" type="application/atom+xml" href="${author.atom}">`}
${author && markup`<meta name="fediverse:creator" content="@${author.address}">`}
<style>${new Markup(styles)}</style></head>
<body>${new Markup(body)}</body></html>`.text
}

const rendered = async (head: Head, blocks: readonly Block[]): Promise<string> =>
  page(head, await renderPage({ language: 'en', home: '/public', blocks }))

const html = ({ text }: Markup): Block => ({ kind: 'html', html: text })

const count = (amount: number, one: string, many = `${one}s`): Markup =>
  markup`<span><b>${amount}</b> ${amount === 1 ? one : many}</span>`

function postBlock(kind: PostBlock['kind'], author: AuthorView, post: PostView): PostBlock {
  const { files, published, url } = post
  return {
    kind,
    author,
    published,
    ...cardSourceOf(post),
    files: files.map((file) => file.url),
    hashtags: new URL('/hashtag/', url).href,
  }
}

const references = ({ inReplyTo, quote }: PostView): Markup =>
  markup`${inReplyTo && markup`<p class="v-soft">In reply to <a href="${inReplyTo}">this post</a></p>`}${
    quote && markup`<p class="v-soft">Quoting <a href="${quote}">this post</a></p>`
  }`

function timeline({ posts, older }: TimelineView): Block[] {
  const cards = posts.map(({ author, post }) => {
    const more = post.units.length > 0 && markup`<a href="${post.url}">Read the whole conversation</a>`
    return { ...postBlock('card', author, forCard(post)), url: post.url, after: markup`${references(post)}${more}`.text }
  })
  const empty = posts.length === 0 && markup`<p class="v-card v-soft">No public posts yet.</p>`
  return [...cards, html(markup`${empty}${older && markup`<nav><a rel="next" href="${older}">Older posts</a></nav>`}`)]
}

export function profilePage(
  author: ProfileView,
  counts: { posts: number; followers: number; following: number },
  view: TimelineView,
): Promise<string> {
  const title = `${author.name} (@${author.address})`
  const description = excerpt(author.bio, 200) || `AI conversations shared by ${author.name}.`
  const avatar = author.avatar
    ? markup`<img class="v-avatar" src="${author.avatar}" alt="">`
    : markup`<span class="v-avatar" aria-hidden="true">${[...author.name][0]?.toUpperCase()}</span>`
  return rendered({ title, description, url: author.url, type: 'profile', author, object: author.actor }, [
    html(markup`<section class="v-profile">${avatar}<h1><bdi>${author.name}</bdi></h1>
<p dir="auto">${author.bio}</p>
<p class="v-soft">To follow, search for <code class="v-address">@${author.address}</code> in VIVIM or Mastodon.</p>
<div class="v-stats v-soft">${count(counts.posts, 'post')}${count(counts.followers, 'follower')}
${count(counts.following, 'following', 'following')}<a href="${author.atom}">Atom feed</a></div></section>`),
    ...timeline(view),
  ])
}

export function postPage(author: ProfileView, whole: PostView, { likes, reshares, replies }: ThreadView): Promise<string> {
  const post = forPage(whole)
  const image = cardPictureOf(post)
  const edited = post.updated === undefined ? undefined : isoTime(post.updated)
  return rendered({ ...summaryOf(post, author.name), url: post.url, type: 'article', author, object: post.id, image }, [
    { ...postBlock('article', author, post), replyTo: author.address },
    html(markup`${references(post)}
${post.truncated && markup`<p class="v-soft">This conversation is too long to show in full. Open it in VIVIM to read the rest.</p>`}
<div class="v-stats v-soft">${count(likes, 'like')}${count(reshares, 'reshare')}
${edited && markup`<span>Edited <time datetime="${edited}">${edited.slice(0, 10)}</time></span>`}</div>${replies.length > 0 && markup`<h2>Replies</h2>`}`),
    ...replies.map(
      ({ author, published, text }): Block => ({
        kind: 'card',
        author,
        published,
        content: { comment: excerpt(text, REPLY_CHARACTERS), units: [], attachments: [] },
        files: [],
      }),
    ),
  ])
}

export const timelinePage = (title: string, url: string, view: TimelineView): Promise<string> =>
  rendered({ title, description: 'AI conversations shared on this node.', url, type: 'website' }, [
    html(markup`<h1>${title}</h1>`),
    ...timeline(view),
  ])

/** A short page that needs no render thread. */
export const noticePage = (head: Head, body: Markup): string =>
  page(
    head,
    markup`<div class="v-page"><main class="v-notice"><a class="v-brand" href="/public">VIVIM</a>${body}</main></div>`.text,
  )

export function missingPage(
  origin: string,
  description = 'The link may be wrong, or the post may have expired or been removed.',
): string {
  const title = 'This page isn’t available'
  return noticePage({ title, description, url: origin, type: 'website' }, markup`<h1>${title}</h1><p>${description}</p>`)
}
