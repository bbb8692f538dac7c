/**
 * Ties replies to passages of their post. A reply holds only the place of its passage, so the quotation always comes from the
 * post as it is now, and goes when its unit is changed or removed.
 */
import type { Reply } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PostUnit, StoredPost } from '../../contract/social/post.ts'
import { findPassage, quotableText } from '../../text/passages.ts'
import { indexNow } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import type { Anchor } from './messages.ts'
import type { StoredReply } from './responses.ts'
import { storedContent } from './stored-content.ts'

const editedAt = ({ updated, published }: StoredPost): number => updated ?? published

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
  if (!place)
    throw new VivimError('bad-request', 'The quotation is not in the post. Quote from one paragraph, code block or diff.')
  return { ...place, edited: editedAt(post) }
}

function locate(post: StoredPost, units: readonly PostUnit[], { edited, unit, start, length }: Anchor): Reply['passage'] {
  // The reply came before the version of the post that it quotes.
  if (edited > editedAt(post)) return undefined
  const now = edited === editedAt(post) ? unit : post.edits && indexNow(post.edits, edited, unit)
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
