/** Reads the text and the files of a remote object. */
import type { PostAttachment, PostContent } from '../../../contract/social/post.ts'
import { foldTag, hashtagsIn } from '../../../contract/social/post-text.ts'
import { htmlToText, imagesIn, MAX_HTML_LENGTH, remoteHtmlToMarkdown } from '../markup/from-html.ts'
import { excerpt, type Markup, markup } from '../markup/html.ts'
import { markdownToHtml } from '../markup/to-html.ts'
import { type Document, documentsOf, hasType, idOf, idsOf, isDocument, listOf, textOf } from '../vocabulary.ts'

const MAX_TEXT_LENGTH = 50_000
const MAX_ALT_LENGTH = 5000
const MAX_ATTACHMENTS = 16
const MAX_QUOTES = 4
const MAX_HASHTAGS = 20
const UNKNOWN_TYPE = 'application/octet-stream'
const mediaKinds = ['image', 'audio', 'video'] as const
const typesByExtension = new Map(
  Object.entries({
    png: 'image/png',
    jpg: 'image/jpeg',
    jpeg: 'image/jpeg',
    gif: 'image/gif',
    webp: 'image/webp',
    avif: 'image/avif',
    mp3: 'audio/mpeg',
    ogg: 'audio/ogg',
    mp4: 'video/mp4',
    webm: 'video/webm',
  }),
)

/** Like `textOf`, with a mark where the text was cut. */
const excerptOf = (document: Document, name: string, limit: number): string => excerpt(textOf(document, name, limit + 1), limit)
/** A `<` that starts none of the tags found in summaries, as in `Vec<T>`. */
const strayBracket =
  /<(?!\/?(?:p|br|a|span|b|i|u|s|em|strong|del|code|pre|div|img|blockquote|[uo]l|li|h\d|su[bp]|script|style)[\s/>])/g

export function readContent(object: Document): PostContent {
  const title = excerptOf(object, 'name', 500)
  const warning = warningOf(object)
  const body = bodyOf(object)
  const attached = listOf(object['attachment']).map((item): Document => (isDocument(item) ? item : { url: item }))
  const links = attached.filter(isPageLink)
  const files = [
    ...(hasType(object, 'Image', 'Audio') ? ownFile(object) : []),
    ...attached.filter((item) => !isPageLink(item)),
    ...listOf(object['image']).map((item): Document => ({ ...(isDocument(item) ? item : { url: item }), type: 'Image' })),
    ...imagesIn(body).map(({ url, alt }): Document => ({ type: 'Image', url, name: alt })),
  ].flatMap(attachmentOf)
  const text = remoteHtmlToMarkdown(eventOf(object).text + body + additionsOf(object, body, links).text)
  return {
    ...(title && { title }),
    ...(warning && { warning }),
    comment: withHashtags(excerpt(text, MAX_TEXT_LENGTH), object),
    units: [],
    attachments: files.filter((file, n) => files.findIndex(({ url }) => url === file.url) === n).slice(0, MAX_ATTACHMENTS),
  }
}

/** An article's summary is an abstract, and a note's a warning. */
const summaryIsWarning = (object: Document): boolean =>
  object['sensitive'] === true || hasType(object, 'Note', 'Question', 'ChatMessage')

function warningOf(object: Document): string {
  const summary = summaryIsWarning(object) ? textOf(object, 'summary', 2001).replaceAll('<\u2060', '<') : ''
  // Mastodon sends plain text, and others HTML.
  const text = /<\/\w+>|<br\b|&#?\w+;/.test(summary)
    ? htmlToText(summary.replace(strayBracket, '&lt;'))
    : summary.replace(/\p{Cc}+/gu, ' ').trim()
  return excerpt(text, 2000) || (object['sensitive'] === true ? 'Sensitive content' : '')
}

/** The object's own text as HTML. */
function bodyOf(object: Document): string {
  const [source = {}] = documentsOf(object['source'])
  const holder = textOf(object, 'content', 1) ? object : source
  const text = textOf(holder, 'content', MAX_HTML_LENGTH + 1)
  if (!text) return summaryIsWarning(object) ? '' : textOf(object, 'summary', MAX_HTML_LENGTH)
  const type = textOf(holder, 'mediaType', 100)
  if (/^text\/(?:x[.-])?(?:misskey)?markdown/i.test(type)) return markdownToHtml(excerpt(text, MAX_TEXT_LENGTH)).text
  const isPlain = /^text\/plain/i.test(type) || (holder === source && !/html/i.test(type))
  return isPlain ? markup`${text}`.text.replace(/\r?\n/g, '<br>') : text
}

function eventOf(object: Document): Markup {
  if (!hasType(object, 'Event')) return markup``
  // The organizer's own offset is kept, because it gives the time at the place.
  const times = ['startTime', 'endTime'].flatMap((name) => {
    const [, day, time, zone] =
      /^(\d{4}-\d\d-\d\d)(?:T(\d\d:\d\d)[\d:.]*(Z|[+-]\d\d:?\d\d)?)?$/.exec(textOf(object, name, 64)) ?? []
    return day ? [[day, time, zone && `UTC${zone.replace('Z', '')}`].filter(Boolean).join(' ')] : []
  })
  const places = listOf(object['location']).slice(0, 3).map(placeOf)
  return markup`${[times.join(' – '), ...places].filter(Boolean).map((line) => markup`<p>${line}</p>`)}`
}

function placeOf(place: unknown): string {
  if (!isDocument(place)) return typeof place === 'string' ? place.slice(0, 300) : ''
  const [address = {}] = documentsOf(place['address'])
  const parts = ['streetAddress', 'addressLocality'].map((name) => textOf(address, name, 200))
  return [...new Set([textOf(place, 'name', 200), textOf(place, 'address', 300), ...parts])].filter(Boolean).join(', ')
}

/** Poll options, attached links and a link to a quoted post. */
function additionsOf(object: Document, body: string, links: readonly Document[]): Markup {
  const options = documentsOf(object['oneOf'] ?? object['anyOf']).map((option) => markup`<li>${textOf(option, 'name', 200)}</li>`)
  const pages = links.slice(0, MAX_ATTACHMENTS).flatMap((link) => {
    const url = urlOf(link)
    return url && !body.includes(url) ? [markup`<p><a href="${url}">${url}</a></p>`] : []
  })
  const quoted = quotesOf(object)
    .filter((url) => !leadsTo(body, url))
    .map((url) => markup`<p>RE: <a href="${url}">${url}</a></p>`)
  return markup`${options.length > 0 && markup`<ul>${options}</ul>`}${pages}${quoted}`
}

/** The quoted post that a property names, or else the objects that `tag` links to (FEP-e232). */
function quotesOf(object: Document): string[] {
  const named = idOf(['quote', 'quoteUrl', 'quoteUri', '_misskey_quote'].flatMap((name) => listOf(object[name])))
  if (named) return [named]
  const links = documentsOf(object['tag']).filter(
    (tag) => hasType(tag, 'Link') && /^application\/(?:activity|ld)\+json/i.test(textOf(tag, 'mediaType', 100)),
  )
  return [...new Set(idsOf(links))].slice(0, MAX_QUOTES)
}

/** Whether the text links to the quoted post. A server's own "RE:" line may name the post's page instead of its id. */
function leadsTo(body: string, quote: string): boolean {
  const links = body.matchAll(/((?:^|>)\s{0,9}RE:(?:\s|<\/?(?:span|bdi)>){0,9})?<a\s[^<>]{0,300}?href=["']([^"'<>]{1,2048})/g)
  return [...links].some(([, label, url = '']) => url === quote || (label && URL.parse(url)?.host === new URL(quote).host))
}

/** Appends the hashtags that only `tag` names. */
function withHashtags(text: string, object: Document): string {
  const present = new Set(hashtagsIn(text))
  const missing = documentsOf(object['tag'])
    .filter((tag) => hasType(tag, 'Hashtag'))
    .map((tag) => textOf(tag, 'name', 101).replace(/[^\p{L}\p{M}\p{N}_·・]|^_+|_+$/gu, ''))
    .filter((name) => /\p{L}/u.test(name) && !present.has(foldTag(name)) && present.add(foldTag(name)))
  const line = missing.slice(0, MAX_HASHTAGS).map((name) => `#${name}`)
  return [text, line.join(' ')].filter(Boolean).join('\n\n')
}

const urlOf = (file: Document): string | undefined => idOf(file['url'] ?? file['href'])

function mediaTypeOf(file: Document): string {
  const stated = textOf(file, 'mediaType', 100) || textOf(documentsOf(file['url'])[0] ?? {}, 'mediaType', 100)
  if (stated && stated !== UNKNOWN_TYPE) return stated
  const extension =
    URL.parse(urlOf(file) ?? '')
      ?.pathname.split('.')
      .at(-1) ?? ''
  return typesByExtension.get(extension.toLowerCase()) ?? UNKNOWN_TYPE
}
const mediaKindOf = (file: Document) => mediaKinds.find((kind) => mediaTypeOf(file).toLowerCase().startsWith(kind))
const isPageLink = (item: Document): boolean =>
  !mediaKindOf(item) && (hasType(item, 'Link', 'Page') || /^text\/html/i.test(mediaTypeOf(item)))

/** An Image or Audio post is itself the file. */
const ownFile = (object: Document): Document[] =>
  listOf(object['url'])
    .map((link): Document => (isDocument(link) ? link : { url: link }))
    .filter(mediaKindOf)
    .slice(0, 1)

function attachmentOf(file: Document): PostAttachment[] {
  const url = urlOf(file)
  if (!url) return []
  const kind = mediaKindOf(file) ?? mediaKinds.find((one) => textOf(file, 'type', 10).toLowerCase() === one) ?? 'file'
  const alt = excerptOf(file, 'name', MAX_ALT_LENGTH) || excerptOf(file, 'summary', MAX_ALT_LENGTH)
  const name = new URL(url).pathname.split('/').at(-1)?.slice(0, 200) || kind
  return [{ kind, mime: mediaTypeOf(file), url, size: 0, name, ...(alt && { alt }) }]
}
