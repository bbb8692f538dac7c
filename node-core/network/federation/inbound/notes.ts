/** Converts remote Notes and similar objects to posts. */
import { LRUCache } from 'lru-cache'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { PostAttachment, StoredPost } from '../../../contract/post.ts'
import { postIdOf } from '../../../features/sharing/index.ts'
import type { Clock } from '../../../ports/clock.ts'
import { htmlToText, MAX_HTML_LENGTH, remoteHtmlToMarkdown } from '../markup/from-html.ts'
import { excerpt, markup } from '../markup/html.ts'
import type { Client } from '../remote/client.ts'
import { type Document, documentsOf, hasType, idOf, idsOf, isPublic, sameOrigin, textOf, timeOf } from '../vocabulary.ts'

export type FetchPost = (account: Did, url: string) => Promise<StoredPost>

const MAX_TEXT_LENGTH = 50_000
const MAX_ATTACHMENTS = 16

export const isPost = (object: Document): boolean =>
  hasType(object, 'Note', 'Article', 'Page', 'Question', 'Image', 'Video', 'Audio', 'Event')

/** Error: `forbidden` unless `author` wrote the object and it is on the author's host. */
export function readPost(object: Document, author: string, now: number): Omit<StoredPost, 'id' | 'author'> {
  const key = idOf(object['id'])
  if (!key || !sameOrigin(key, author) || !idsOf(object['attributedTo']).includes(author))
    throw new VivimError('forbidden', 'The object does not belong to the actor.')
  const open = isPublic(object)
  const published = timeOf(object['published'], now) ?? now
  const updated = timeOf(object['updated'], now)
  const title = textOf(object, 'name', 500)
  const sensitive = object['sensitive'] === true
  // An article's summary is an abstract.
  const summary = sensitive || hasType(object, 'Note', 'Question') ? textOf(object, 'summary', 2000) : ''
  const warning = (summary && excerpt(htmlToText(summary), 2000)) || (sensitive ? 'Sensitive content' : '')
  return {
    key,
    audience: open ? 'public' : 'direct',
    published,
    ...(updated !== undefined && { updated }),
    revision: updated ?? published,
    permissions: { view: true, react: true, comment: true, reshare: open, quote: open, save: true },
    url: idOf(object['url']) ?? key,
    content: {
      ...(title && { title }),
      ...(warning && { warning }),
      comment: excerpt(remoteHtmlToMarkdown(htmlOf(object)), MAX_TEXT_LENGTH),
      units: [],
      attachments: documentsOf(object['attachment']).slice(0, MAX_ATTACHMENTS).flatMap(attachmentOf),
    },
  }
}

/** The content, followed by poll options and a link to a quoted post. */
function htmlOf(object: Document): string {
  const content = textOf(object, 'content', MAX_HTML_LENGTH)
  const options = documentsOf(object['oneOf'] ?? object['anyOf']).map((option) => markup`<li>${textOf(option, 'name', 200)}</li>`)
  const quote = idOf(object['quote'] ?? object['quoteUrl'])
  const link = quote && !content.includes('RE:') && markup`<p>RE: <a href="${quote}">${quote}</a></p>`
  return content + markup`${options.length > 0 && markup`<ul>${options}</ul>`}${link}`.text
}

function attachmentOf(file: Document): PostAttachment[] {
  const url = idOf(file['url'])
  if (!url) return []
  const mime = textOf(file, 'mediaType', 100) || 'application/octet-stream'
  const kind =
    (['image', 'audio', 'video'] as const).find((one) => mime.startsWith(one)) ?? (hasType(file, 'Image') ? 'image' : 'file')
  const alt = textOf(file, 'name', 1500) || textOf(file, 'summary', 1500)
  return [{ kind, mime, url, size: 0, name: new URL(url).pathname.split('/').at(-1)?.slice(0, 200) || kind, ...(alt && { alt }) }]
}

/** Fetches a public post from its origin. The result is kept briefly, because each follower of a resharer asks for it. */
export function createPostFetcher(client: Client, clock: Clock): FetchPost {
  const recent = new LRUCache<string, StoredPost, Did>({
    max: 100,
    ttl: 10_000,
    ignoreFetchAbort: true,
    async fetchMethod(url, _stale, { context: account }) {
      const object = await client.get(account, url)
      const author = idOf(object['attributedTo'])
      if (!author || !isPost(object) || !isPublic(object)) throw new VivimError('not-found', 'The object is not a public post.')
      return { ...readPost(object, author, clock.now()), id: postIdOf(author, url), author }
    },
  })
  return (account, url) => recent.forceFetch(url, { context: account })
}
