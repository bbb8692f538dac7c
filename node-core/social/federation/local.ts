/** This node's accounts and posts, as the public sees them. */

import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { highlightOf } from '../../contract/social/card.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import { extentOf } from '../../contract/social/turns.ts'
import { isDid } from '../../network/delivery/index.ts'
import type { PostRef, ReplyBody } from '../feed/index.ts'
import type { OwnProfile } from '../people/index.ts'
import { postIdOf } from '../sharing/index.ts'
import type { BridgeDeps } from './deps.ts'
import { originsOf } from './moves.ts'
import type { PostView, ProfileView } from './pages/view.ts'
import { approvalOf } from './quotes.ts'
import { actorUrl, type ObjectKind, objectUrl, parseUrl } from './urls.ts'
import { webUrl } from './vocabulary.ts'

export interface Author {
  readonly account: Did
  readonly profile: OwnProfile
  readonly view: ProfileView
}
export type OwnPost = Omit<StoredPost, 'id' | 'author'>

export function found<T>(value: T | undefined): T {
  if (value === undefined) throw new VivimError('not-found')
  return value
}

/** An account is public on its home node only, and only with a profile. */
export async function findAuthor(
  deps: BridgeDeps,
  account: string | undefined,
  origin = deps.origin(),
): Promise<Author | undefined> {
  if (!account || !isDid(account) || !(await deps.delivery.isHome(account))) return undefined
  const profile = await deps.people.profileOf(account)
  if (!profile) return undefined
  const actor = actorUrl(origin, account)
  const view: ProfileView = {
    name: profile.name || profile.handle,
    address: `${profile.handle}@${new URL(origin).host}`,
    bio: profile.bio,
    url: `${origin}/@${profile.handle}`,
    actor,
    atom: `${actor}/feed.atom`,
    avatar: profile.avatar && `${actor}/avatar/${profile.avatar.blob}`,
  }
  return { account, profile, view }
}

export async function homeAccounts({ context, delivery }: BridgeDeps, limit = Number.POSITIVE_INFINITY): Promise<Did[]> {
  const accounts: Did[] = []
  for (const { did } of context.accounts()) if ((await delivery.isHome(did)) && accounts.push(did) >= limit) break
  return accounts
}

/** The local accounts that own these actor or object URLs, under their current or an earlier address. */
export async function ownersOf(deps: BridgeDeps, urls: readonly string[]): Promise<Did[]> {
  const owners = new Set<Did>()
  for (const { account, origin } of urls.flatMap((url) => parseUrl(url) ?? [])) {
    if (owners.has(account) || !(await deps.delivery.isHome(account))) continue
    if (origin === deps.origin() || (await originsOf(deps.context, account)).includes(origin)) owners.add(account)
  }
  return [...owners]
}

/** Undefined for a VIVIM account without a public URL. */
export async function urlOfActor(deps: BridgeDeps, account: Did, id: string): Promise<string | undefined> {
  if (!isDid(id)) return id
  const origin = (await deps.delivery.isHome(id)) ? deps.origin() : (await deps.delivery.contact(account, id))?.urls[0]
  return origin && actorUrl(origin, id)
}

export async function urlOfPost(
  deps: BridgeDeps,
  account: Did,
  ref: PostRef,
  kind: ObjectKind = 'posts',
): Promise<string | undefined> {
  if (!isDid(ref.author)) return webUrl(ref.url)
  const actor = await urlOfActor(deps, account, ref.author)
  return actor && objectUrl(actor, kind, ref.id)
}

export async function postView(deps: BridgeDeps, { account, view }: Author, post: OwnPost): Promise<PostView> {
  const { content, published } = post
  // Servers drop a quote only in an edit with a later date.
  const ended = (await approvalOf(deps, account, post))?.ended
  const updated = ended === undefined ? post.updated : Math.max(ended, post.updated ?? 0)
  const postId = postIdOf(account, post.key)
  const id = objectUrl(view.actor, 'posts', postId)
  return {
    id,
    url: `${view.url}/${postId}`,
    title: content.title ?? '',
    comment: content.comment ?? '',
    warning: content.warning ?? '',
    model: content.model,
    units: content.units,
    truncated: post.truncated,
    highlight: highlightOf(post),
    extent: post.truncated ? post.extent : extentOf(content.units),
    stepsNotShared: content.stepsNotShared,
    files: content.attachments.map(({ name, mime, alt = '' }, index) => ({
      url: `${id}/files/${index}`,
      name,
      mediaType: mime,
      alt,
    })),
    published,
    updated,
    quote: content.quote && ended === undefined ? await urlOfPost(deps, account, content.quote) : undefined,
  }
}

/** An own post or reply is named by the id that other servers were sent, which may be under an earlier address. */
async function threadUrl(deps: BridgeDeps, account: Did, ref: PostRef, kind: ObjectKind): Promise<string | undefined> {
  const [origin] = (ref.author === account && (await deps.knownIds.origins(account, ref.id))) || []
  return origin ? objectUrl(actorUrl(origin, account), kind, ref.id) : urlOfPost(deps, account, ref, kind)
}

export async function replyView(deps: BridgeDeps, { account, view }: Author, reply: ReplyBody): Promise<PostView> {
  const replyId = postIdOf(account, reply.key)
  const parent = reply.parent && (await threadUrl(deps, account, reply.parent, 'replies'))
  const quotation = await deps.feed.quotation(account, reply)
  return {
    id: objectUrl(view.actor, 'replies', replyId),
    url: `${view.url}/${replyId}`,
    title: '',
    comment: [quotation?.text, reply.text].filter(Boolean).join('\n\n'),
    warning: reply.warning ?? quotation?.warning ?? '',
    units: [],
    files: [],
    published: reply.published,
    inReplyTo: parent ?? (await threadUrl(deps, account, reply.post, 'posts')),
  }
}
