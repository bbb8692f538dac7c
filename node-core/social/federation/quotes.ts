/** Lets people on other servers quote a public share, if its policy allows that (FEP-044f). */
import { timingSafeEqual } from 'node:crypto'
import { z } from 'zod'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { defineMessage, isDid } from '../../network/delivery/index.ts'
import type { BridgeDeps } from './deps.ts'
import { actorUrl, objectUrl } from './urls.ts'
import type { Document } from './vocabulary.ts'

/** `post` is the quoted share's id, and `quote` the URL of `actor`'s quoting post. */
export const quoteFields = z.object({ post: z.string(), actor: z.string(), quote: z.string() })
export type Quote = z.output<typeof quoteFields>
/** Approves or refuses a Fediverse account's request to quote a post. @since 0.1.0 */
export const quoteAnswerMessage = defineMessage(
  'federation.quote-answer',
  'person',
  quoteFields.extend({ request: z.string(), allowed: z.boolean() }),
)

/** The approval's URL and the quoted object's id, or when the quoted author refused or took back the approval. */
type Approval = { readonly url: string; readonly quoted: string; readonly ended?: undefined } | { readonly ended: number }
/** The quoted author has decided on the account's own share with this key, so its followers get it again. @since 0.2.0 */
export const quotedMessage = defineMessage('federation.quote-approved', 'public', z.object({ key: z.string() }))
/** Asks the recipient to approve the quote in the account's own share with this key. @since 0.3.0 */
export const quoteRequestMessage = defineMessage('federation.quote-request', 'person', z.object({ key: z.string() }), {
  optional: true,
})
/** After a share's id, this makes the id of its QuoteRequest. */
export const QUOTE_REQUEST_PATH = '/quote-request'
export const approvalName = (key: string, quoted: string): string => `quote ${key} ${quoted}`

/** The object id of the Fediverse post that an own share quotes, while that post is stored. */
export async function quotedObject(
  { feed }: BridgeDeps,
  account: Did,
  { content: { quote } }: Pick<StoredPost, 'content'>,
): Promise<string | undefined> {
  return quote && !isDid(quote.author) ? (await feed.locate(account, quote.id))?.post.url : undefined
}

/** The quoted author's decision on an own share. */
export async function approvalOf(
  { store }: BridgeDeps,
  account: Did,
  { key, content: { quote } }: Pick<StoredPost, 'key' | 'content'>,
): Promise<Approval | undefined> {
  return quote && (await store.recall<Approval>(account, 'out', approvalName(key, quote.id)))
}

export const mayQuote = async ({ sharing, people }: BridgeDeps, account: Did, { post, actor }: Quote): Promise<boolean> =>
  (await sharing.publicPost(account, post)) !== undefined &&
  !(await people.isBlocked(account, actor)) &&
  (await sharing.authorize(account, post, actor, 'quote')).allowed

/** The URL holds the quote and a keyed hash of it, so that it is served without a stored copy. */
export function authorizationUrl({ context, origin }: BridgeDeps, account: Did, { post, actor, quote }: Quote): string {
  const hashed = context.keysOf(context.accountOf(account).id).keyed('activity', JSON.stringify(['quote', post, actor, quote]))
  const token = [hashed, JSON.stringify([actor, quote])].map((part) => Buffer.from(part).toString('base64url')).join('.')
  return `${objectUrl(actorUrl(origin(), account), 'posts', post)}/quotes/${token}`
}

/** The authorization with this token. It lapses with the permission. Error: `not-found`. */
export async function authorizationDocument(deps: BridgeDeps, account: Did, post: string, token: string): Promise<Document> {
  const [, actor, quote] = /^\["([^"]+)","([^"]+)"\]$/.exec(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) ?? []
  if (!actor || !quote) throw new VivimError('not-found')
  const id = authorizationUrl(deps, account, { post, actor, quote })
  const [wanted, given] = [Buffer.from(id.slice(id.lastIndexOf('/') + 1)), Buffer.from(token)]
  const isGenuine = wanted.length === given.length && timingSafeEqual(wanted, given)
  if (!isGenuine || !(await mayQuote(deps, account, { post, actor, quote }))) throw new VivimError('not-found')
  return authorization(id, actorUrl(deps.origin(), account), { post, quote })
}

export const authorization = (id: string, author: string, { post, quote }: Omit<Quote, 'actor'>): Document => ({
  id,
  type: 'QuoteAuthorization',
  attributedTo: author,
  interactingObject: quote,
  interactionTarget: objectUrl(author, 'posts', post),
})
