/** A profile's public posts as an Atom feed (RFC 4287). */
import { markup } from '../markup/html.ts'
import { isoTime } from '../vocabulary.ts'
import { portableHtml, summaryOf } from './content.ts'
import type { PostView, ProfileView } from './view.ts'

export function atomFeed(author: ProfileView, posts: readonly PostView[]): string {
  const entries = posts.map((post) => {
    const { title, description } = summaryOf(post, author.name)
    const files = post.files.map(
      ({ url, mediaType, alt }) => markup`<link rel="enclosure" type="${mediaType}" href="${url}" title="${alt}"/>`,
    )
    // Feed readers cannot fold content behind a warning, so such an entry only links to the post.
    return markup`<entry><id>${post.id}</id><title>${title}</title><link rel="alternate" type="text/html" href="${post.url}"/>
<published>${isoTime(post.published)}</published><updated>${isoTime(post.updated ?? post.published)}</updated>
<summary>${description}</summary>${!post.warning && markup`<content type="html">${portableHtml(post)}</content>${files}`}</entry>
`
  })
  return markup`<?xml version="1.0" encoding="utf-8"?>
<feed xmlns="http://www.w3.org/2005/Atom"><id>${author.actor}</id><title>${author.name}</title><subtitle>${author.bio}</subtitle>
<updated>${isoTime(Math.max(0, ...posts.map((post) => post.updated ?? post.published)))}</updated>
<link rel="self" type="application/atom+xml" href="${author.atom}"/><link rel="alternate" type="text/html" href="${author.url}"/>
<author><name>${author.name}</name><uri>${author.url}</uri></author>${author.avatar && markup`<icon>${author.avatar}</icon>`}
${entries}</feed>
`.text
}
