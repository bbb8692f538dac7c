/**
 * Reads public profiles and posts through Mastodon's REST API, as its own web page does for a visitor. Large servers answer unsigned
 * ActivityPub requests with 401, and an account without a public profile cannot sign. The results are given as ActivityPub
 * documents, so that they pass the same checks. They hold no keys, and must never be used for verifying or delivering.
 */
import { z } from 'zod'
import { attempt } from '../../../contract/attempt.ts'
import { VivimError } from '../../../contract/errors.ts'
import { responseError } from '../../../network/delivery/index.ts'
import type { HttpClient } from '../../../ports/web.ts'
import { type Document, MAX_DOCUMENT_BYTES, PUBLIC, sameOrigin } from '../vocabulary.ts'

/** An actor's id or page, followed by its outbox or by a post. Newer accounts have numeric ids. */
const PATH =
  /^\/(?:(?:users\/|@)(?<name>\w[\w.-]*)|ap\/users\/(?<number>\d+))(?:\/(?<outbox>outbox)|\/(?:statuses\/)?(?<post>\d+))?$/
const PAGE_SIZE = 20

const account = z.object({
  id: z.string().regex(/^\d+$/),
  uri: z.url(),
  username: z.string(),
  display_name: z.string(),
  note: z.string(),
  url: z.string(),
  avatar: z.string().nullish(),
})
const time = z.iso.datetime({ offset: true })
const status = z.object({
  uri: z.url(),
  url: z.string().nullish(),
  account: z.object({ uri: z.url() }),
  visibility: z.enum(['public', 'unlisted']),
  reblog: z.null().optional(),
  created_at: time,
  edited_at: time.nullish(),
  content: z.string(),
  spoiler_text: z.string(),
  sensitive: z.boolean(),
  media_attachments: z
    .array(z.object({ type: z.string(), url: z.string().nullish(), description: z.string().nullish() }))
    .max(50),
  poll: z.object({ options: z.array(z.object({ title: z.string() })).max(50) }).nullish(),
  quote_approval: z.object({ automatic: z.array(z.string()), manual: z.array(z.string()) }).nullish(),
})

const actorOf = (one: z.output<typeof account>): Document => ({
  id: one.uri,
  type: 'Person',
  preferredUsername: one.username,
  name: one.display_name,
  summary: one.note,
  url: one.url,
  icon: one.avatar,
  inbox: `${one.uri}/inbox`,
  outbox: `${one.uri}/outbox`,
})

/** ActivityPub gives whole seconds. A later time would make this copy outrank the same revision from there. */
const inSeconds = (text: string): string => text.replace(/\.\d+/, '')
const everyoneIf = (allowed: readonly string[]): string[] => (allowed.includes('public') ? [PUBLIC] : [])

const noteOf = (one: z.output<typeof status>): Document => ({
  id: one.uri,
  type: 'Note',
  url: one.url,
  attributedTo: one.account.uri,
  [one.visibility === 'public' ? 'to' : 'cc']: [PUBLIC],
  published: inSeconds(one.created_at),
  updated: one.edited_at && inSeconds(one.edited_at),
  content: one.content,
  summary: one.spoiler_text,
  sensitive: one.sensitive,
  attachment: one.media_attachments.map(({ type, url, description }) => ({ type, url, name: description })),
  oneOf: one.poll?.options.map(({ title }) => ({ name: title })),
  interactionPolicy: one.quote_approval && {
    canQuote: {
      automaticApproval: everyoneIf(one.quote_approval.automatic),
      manualApproval: everyoneIf(one.quote_approval.manual),
    },
  },
})

/** The document for `url`. Its id can differ from `url`. Errors: `signature-needed`, `not-found` for a deleted post, those of the client. */
export async function readThroughApi(http: Pick<HttpClient, 'request'>, url: string): Promise<Document> {
  const { origin, pathname } = new URL(url)
  const { name, number, outbox, post } = PATH.exec(pathname)?.groups ?? {}
  if (!name && !number) throw new VivimError('signature-needed')

  async function read<T>(path: string, shape: z.ZodType<T>): Promise<T> {
    const response = await http.request(`${origin}/api/v1/${path}`, {
      limit: MAX_DOCUMENT_BYTES,
      headers: { accept: 'application/json' },
    })
    if (response.status >= 500 || response.status === 429 || (post && response.status === 404)) throw responseError(response)
    const isAnswer = response.status === 200 && sameOrigin(response.url, url)
    const found = isAnswer ? attempt(() => shape.parse(JSON.parse(Buffer.from(response.body).toString()))) : undefined
    if (found === undefined) throw new VivimError('signature-needed')
    return found
  }

  if (post) return noteOf(await read(`statuses/${post}`, status))
  const person = await read(number ? `accounts/${number}` : `accounts/lookup?acct=${name}`, account)
  if (!outbox) return actorOf(person)
  const query = `exclude_replies=true&exclude_reblogs=true&limit=${PAGE_SIZE}`
  const items = await read(
    `accounts/${person.id}/statuses?${query}`,
    z.array(z.looseObject({ in_reply_to_id: z.unknown().optional(), reblog: z.unknown().optional() })),
  )
  // The server's filter keeps the author's replies to themselves.
  const posts = items.slice(0, PAGE_SIZE).filter((item) => !item.in_reply_to_id && !item.reblog)
  // An unreadable post stays as an empty note, which the outbox's reader counts.
  const notes = posts.map((item) => status.transform(noteOf).catch({ type: 'Note' }).parse(item))
  return { id: `${person.uri}/outbox`, type: 'OrderedCollection', orderedItems: notes }
}
