/**
 * Ties replies to passages of their post. A reply holds only the place of its passage, so the quotation always comes from the
 * post as it is now, and goes when its unit is changed or removed.
 */
import type { Reply } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PostUnit, StoredPost } from '../../contract/social/post.ts'
import { fenceFor } from '../../text/html-to-markdown.ts'
import { findPassage, quotableText } from '../../text/passages.ts'
import { indexNow } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import type { Anchor, ReplyBody } from './messages.ts'
import type { StoredReply } from './responses.ts'
import { storedContent } from './stored-content.ts'
import type { Quotation } from './types.ts'

export const editedAt = ({ updated, published }: StoredPost): number => updated ?? published

/** Error: `bad-request` if the post does not have the passage. */
export async function anchorOf(
  { sharing }: FeedDeps,
  account: Did,
  post: StoredPost,
  { quote, unit }: { quote: string; unit?: number | undefined },
): Promise<Anchor> {
  if (post.limited) throw new VivimError('bad-request', 'A post with a view limit cannot be quoted.')
  const { units } = post.truncated ? (await sharing.open(account, post)).content : post.content
  const place = findPassage(units, quote, unit)
  if (!place && quotationFrom([post.content.comment, post.content.title], quote))
    throw new VivimError('bad-request', 'Only the conversation can be quoted, not the post’s comment or title.')
  if (!place)
    throw new VivimError('bad-request', 'The quotation is not in the post. Quote from one paragraph, code block or diff.')
  return { ...place, edited: editedAt(post) }
}

const blockquote = (markdown: string): string => markdown.replace(/^/gm, '> ')

/** A Fediverse post or reply has no units, so a passage of one of its `texts` becomes part of the reply. */
export function quotationFrom(texts: readonly (string | undefined)[], quote: string): string | undefined {
  const units = texts.map((text = '') => ({ kind: 'prose' as const, text }))
  const place = findPassage(units, quote)
  return place && blockquote(texts[place.unit]?.includes(quote) ? quote : quote.replace(/[\\`*_\]<~$]/g, '\\$&'))
}

/** A reply's passage as Markdown, for readers on other servers. Only a public post gives one. */
export async function publicQuotation(
  deps: FeedDeps,
  account: Did,
  { post: { id }, passage }: ReplyBody,
): Promise<Quotation | undefined> {
  const post = passage && (await deps.timeline.find(account, id))
  if (!passage || post?.audience !== 'public' || post.limited) return undefined
  const units = (await storedContent(deps, account, post))?.units ?? []
  const found = locate(post, units, passage)
  if (!found) return undefined
  const isCode = ['code', 'artifact', 'tool-call', 'tool-result'].includes(units[found.unit]?.kind ?? '')
  const fence = fenceFor(found.text, 3)
  return { text: blockquote(isCode ? `${fence}\n${found.text}\n${fence}` : found.text), warning: post.content.warning }
}

/** Where the passage's unit is now, unless it was changed or removed. */
export const unitOf = (post: StoredPost, { edited, unit }: Pick<Anchor, 'edited' | 'unit'>): number | undefined =>
  edited === editedAt(post) ? unit : post.edits && indexNow(post.edits, edited, unit)

function locate(post: StoredPost, units: readonly PostUnit[], anchor: Anchor): Reply['passage'] {
  const { edited, start, length } = anchor
  // The reply came before the version of the post that it quotes.
  if (edited > editedAt(post)) return undefined
  const now = unitOf(post, anchor)
  const quoted = units[now ?? -1]
  const text = quoted && quotableText(quoted).slice(start, start + length)
  return text && now !== undefined ? { unit: now, text: text.toWellFormed() } : null
}

/** The passage of each reply that quotes one, unless the post's whole text is not stored here. */
export async function passagesOf(
  deps: FeedDeps,
  account: Did,
  id: string,
  replies: readonly StoredReply[],
): Promise<Map<string, Reply['passage']>> {
  const post = replies.some(({ body }) => body.passage) ? await deps.timeline.find(account, id) : undefined
  const content = post && !post.limited ? await storedContent(deps, account, post) : undefined
  if (!post || !content) return new Map()
  return new Map(replies.map(({ id: reply, body: { passage } }) => [reply, passage && locate(post, content.units, passage)]))
}
