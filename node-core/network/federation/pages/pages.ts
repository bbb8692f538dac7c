/** Public pages. They have no script and read neither the clock nor the request, so any cache may reuse them. */
import { hash } from 'node:crypto'
import { excerpt, Markup, markup } from '../markup/html.ts'
import { markdownToHtml, renderComment } from '../markup/to-html.ts'
import { ACTIVITY_JSON, isoTime } from '../vocabulary.ts'
import { hashtagUrl, leadingTurns, summaryOf } from './content.ts'
import { style } from './style.ts'
import {
  type AuthorView,
  type FileView,
  isImage,
  type PostView,
  type ProfileView,
  type ThreadView,
  type TimelineView,
} from './view.ts'

export const pagePolicy =
  `default-src 'none'; img-src 'self'; style-src 'sha256-${hash('sha256', style, 'base64')}'; ` +
  "base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

export const PAGE_CHARACTERS = 200_000
const CARD_CHARACTERS = 700
const REPLY_CHARACTERS = 2000
const REPLY_DELIMITERS = 60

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

export function page({ title, description, url, type, author, object, image }: Head, body: Markup): string {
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
<style>${new Markup(style)}</style></head>
<body><header><a class="brand" href="/public">VIVIM</a><span class="soft">${new URL(url).host}</span></header>
<main>${body}</main>
<footer class="soft">Shared with VIVIM, a decentralized network for AI conversations.</footer></body></html>`.text
}

const avatar = ({ avatar, name }: AuthorView): Markup =>
  avatar
    ? markup`<img class="avatar" src="${avatar}" alt="">`
    : markup`<span class="avatar" aria-hidden="true">${[...name][0]?.toUpperCase()}</span>`

const date = (time: number): Markup =>
  markup`<time datetime="${isoTime(time)}">${new Date(time).toUTCString().slice(5, 16).replace(/^0/, '')}</time>`

const count = (amount: number, one: string, many = `${one}s`): Markup =>
  markup`<span><b>${amount}</b> ${amount === 1 ? one : many}</span>`

function byline(author: AuthorView, when: Markup): Markup {
  const name = markup`<b dir="auto">${author.name}</b>`
  return markup`<div class="byline">${avatar(author)}<div>${author.url ? markup`<a href="${author.url}">${name}</a>` : name}
<span class="soft when">${when}</span><div class="soft">@${author.address}</div></div></div>`
}

const file = ({ url, name, alt, mediaType }: FileView): Markup =>
  isImage(mediaType)
    ? markup`<figure><img src="${url}" alt="${alt || name}" loading="lazy"></figure>`
    : markup`<p><a href="${url}" download="${name}">${name}</a></p>`

function content(post: PostView, whole: boolean): Markup {
  const { turns, cut } = leadingTurns(post, whole ? PAGE_CHARACTERS : CARD_CHARACTERS)
  const heading = whole
    ? markup`<h1 dir="auto">${post.title}</h1>`
    : markup`<h2 dir="auto"><a href="${post.url}">${post.title}</a></h2>`
  const more = whole
    ? markup`<p class="soft">This conversation is too long to show in full. Open it in VIVIM to read the rest.</p>`
    : markup`<p><a href="${post.url}">Read the whole conversation</a></p>`
  const body = markup`${post.title && heading}
${post.inReplyTo && markup`<p class="soft">In reply to <a href="${post.inReplyTo}">this post</a></p>`}
<div dir="auto">${renderComment(post.comment, (name) => hashtagUrl(post, name))}</div>
${post.quote && markup`<p class="soft">Quoting <a href="${post.quote}">this post</a></p>`}
${turns.map(
  ({ prompt, label, markdown }) => markup`<div class="turn${prompt && ' prompt'}"><h2 class="label">${label}</h2>
<div dir="auto">${markdownToHtml(markdown)}</div></div>`,
)}${(whole ? post.files : post.files.slice(0, 1)).map(file)}${cut && more}`
  return post.warning ? markup`<details><summary>Content warning: <bdi>${post.warning}</bdi></summary>${body}</details>` : body
}

function timeline({ posts, older }: TimelineView): Markup {
  const cards = posts.map(
    ({
      author,
      post,
    }) => markup`<article class="card">${byline(author, markup`<a href="${post.url}">${date(post.published)}</a>`)}
${content(post, false)}</article>`,
  )
  return markup`${cards}${posts.length === 0 && markup`<p class="card soft">No public posts yet.</p>`}
${older && markup`<nav><a rel="next" href="${older}">Older posts</a></nav>`}`
}

export function profilePage(
  author: ProfileView,
  counts: { posts: number; followers: number; following: number },
  view: TimelineView,
): string {
  const title = `${author.name} (@${author.address})`
  const description = excerpt(author.bio, 200) || `AI conversations shared by ${author.name}.`
  return page(
    { title, description, url: author.url, type: 'profile', author, object: author.actor },
    markup`<section class="card profile">${avatar(author)}<h1><bdi>${author.name}</bdi></h1>
<p class="bio" dir="auto">${author.bio}</p>
<p class="soft">To follow, search for <code class="address">@${author.address}</code> in VIVIM or Mastodon.</p>
<div class="counts soft">${count(counts.posts, 'post')}${count(counts.followers, 'follower')}
${count(counts.following, 'following', 'following')}<a href="${author.atom}">Atom feed</a></div></section>${timeline(view)}`,
  )
}

export function postPage(author: ProfileView, post: PostView, { likes, reshares, replies }: ThreadView): string {
  const image = post.warning ? undefined : post.files.find(({ mediaType }) => isImage(mediaType))
  return page(
    { ...summaryOf(post, author.name), url: post.url, type: 'article', author, object: post.id, image },
    markup`${(post.warning || !post.title) && markup`<h1 class="unseen">Post by ${author.name}</h1>`}
<article class="card">${byline(author, date(post.published))}${content(post, true)}
<div class="counts soft">${count(likes, 'like')}${count(reshares, 'reshare')}
${post.updated !== undefined && markup`<span>Edited ${date(post.updated)}</span>`}
<span>To reply, follow <span class="address">@${author.address}</span></span></div></article>
${replies.length > 0 && markup`<h2>Replies</h2>`}${replies.map(
  (reply) => markup`<article class="card">${byline(reply.author, date(reply.published))}
<div dir="auto">${markdownToHtml(excerpt(reply.text, REPLY_CHARACTERS), REPLY_DELIMITERS)}</div></article>`,
)}`,
  )
}

export const timelinePage = (title: string, url: string, view: TimelineView): string =>
  page(
    { title, description: 'AI conversations shared on this node.', url, type: 'website' },
    markup`<h1>${title}</h1>${timeline(view)}`,
  )

export function missingPage(origin: string): string {
  const title = 'This page isn’t available'
  const description = 'The link may be wrong, or the post may have expired or been removed.'
  return page(
    { title, description, url: origin, type: 'website' },
    markup`<div class="card"><h1>${title}</h1><p>${description}</p></div>`,
  )
}
