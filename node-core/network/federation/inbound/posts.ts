/** Incoming activities about posts. The feed decides what to keep; this module finds the accounts concerned. */
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { PostContent } from '../../../contract/post.ts'
import {
  type Feed,
  likeMessage,
  type PostRef,
  replyDeleteMessage,
  replyMessage,
  reshareMessage,
} from '../../../features/feed/index.ts'
import { postDelete, postIdOf, postPublish, postUpdate } from '../../../features/sharing/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { homeAccounts, ownersOf } from '../local.ts'
import { remoteHtmlToMarkdown } from '../markup/from-html.ts'
import { excerpt, markup } from '../markup/html.ts'
import { actorUrl, parseUrl } from '../urls.ts'
import { type Document, documentsOf, hasType, idOf, idsOf, isPublic, sameOrigin, textOf } from '../vocabulary.ts'
import { isPost, readPost } from './notes.ts'
import { accept, forEachAccount, type Received, rememberForUndo, requiredId } from './received.ts'

const MAX_REPLY_LENGTH = 20_000

const locate = ({ feed }: BridgeDeps, account: Did, url: string): ReturnType<Feed['locate']> =>
  feed.locate(account, parseUrl(url)?.key ?? url)

/** The accounts that have stored a post or reply by the actor. Edits and deletions are often not addressed to them. */
async function holdersOf({ deps, actor }: Received, url: string): Promise<Did[]> {
  const holders: Did[] = []
  for (const account of await homeAccounts(deps))
    if (await deps.feed.locate(account, postIdOf(actor.id, url))) holders.push(account)
  return holders
}

function ownObjectId({ activity, actor }: Received): string {
  const url = requiredId(activity, 'object')
  if (!sameOrigin(url, actor.id)) throw new VivimError('forbidden', 'The object does not belong to the actor.')
  return url
}

export async function onNote(given: Received, edit: boolean): Promise<void> {
  const { deps, activity, actor, time, fetcher } = given
  const object: Document = documentsOf(activity['object'])[0] ?? (await deps.client.get(fetcher, ownObjectId(given)))
  if (!isPost(object)) return
  const post = readPost(object, actor.id, time)
  if (edit) post.revision = Math.max(post.updated ?? time, post.published + 1)
  // Some servers give every edit of a post the same activity id.
  const received = edit ? { ...given, id: `${given.id}#${textOf(object, 'updated', 40)}` } : given

  const audience = [...idsOf(object['to']), ...idsOf(object['cc'])]
  const tagged = idsOf(documentsOf(object['tag']).filter((tag) => hasType(tag, 'Mention')))
  const mentioned = await ownersOf(deps, [...audience, ...tagged])
  const open = post.audience === 'public'
  const inReplyTo = idOf(object['inReplyTo'])
  const accounts = [
    ...mentioned,
    ...(open || audience.includes(actor.followers ?? '') ? await acceptedFollowers(received, open) : []),
    ...(open && inReplyTo ? await ownersOf(deps, [inReplyTo]) : []),
    ...(open && edit ? await holdersOf(received, post.key) : []),
  ]
  await forEachAccount(accounts, async (account) => {
    const mentions = mentioned.includes(account) ? [account] : []
    const thread = inReplyTo && (await locate(deps, account, inReplyTo))
    if (thread) {
      const { key, published, content } = post
      const body = { ...thread, key, published, mentions, text: replyText(content), warning: content.warning, public: open }
      return accept(received, account, replyMessage, body)
    }
    // A reply in an unknown thread makes sense only to the people it mentions.
    if (!inReplyTo || mentions.length > 0) await accept(received, account, edit ? postUpdate : postPublish, { ...post, mentions })
  })
}

/** A pending follow counts for public posts only, which may overtake the Accept. */
async function acceptedFollowers({ deps: { people }, actor }: Received, open: boolean): Promise<Did[]> {
  const accounts = await people.localFollowersOf(actor.id)
  if (open) return accounts
  const accepted = await Promise.all(accounts.map((account) => people.isFollowing(account, actor.id)))
  return accounts.filter((_account, index) => accepted[index])
}

/** Replies have no attachments, so their files become links. */
function replyText({ comment, attachments }: PostContent): string {
  const links = attachments.map(({ url, alt, name }) => remoteHtmlToMarkdown(markup`<a href="${url}">${alt ?? name}</a>`.text))
  return excerpt([comment, ...links].filter(Boolean).join('\n\n'), MAX_REPLY_LENGTH)
}

export async function onDelete(received: Received): Promise<void> {
  const { deps, actor } = received
  const key = ownObjectId(received)
  // Followers are included, because a Delete may overtake its Create.
  const accounts = [...(await holdersOf(received, key)), ...(await deps.people.localFollowersOf(actor.id))]
  await forEachAccount(accounts, async (account) => {
    const stored = await deps.feed.locate(account, postIdOf(actor.id, key))
    if (stored?.parent) await accept(received, account, replyDeleteMessage, { post: stored.post, key })
    else await accept(received, account, postDelete, { key, revision: Number.MAX_SAFE_INTEGER })
  })
}

export async function onLike(received: Received, active: boolean): Promise<void> {
  const url = requiredId(received.activity, 'object')
  const [account] = await ownersOf(received.deps, [url])
  const { kind, key } = parseUrl(url) ?? {}
  if (!account || !key || kind !== 'posts') return
  await accept(received, account, likeMessage, { post: { id: key, author: account }, active })
  if (active) await rememberForUndo(received, account, 'Like')
}

/** Only the object's id is used. The post itself comes from its origin, and nested activities are never carried out. */
export async function onAnnounce(received: Received, active: boolean): Promise<void> {
  const { deps, activity } = received
  const url = requiredId(activity, 'object')
  if (documentsOf(activity['object']).some((object) => object['type'] && !isPost(object))) return
  const accounts = [...(await ownersOf(deps, [url])), ...(await acceptedFollowers(received, isPublic(activity)))]
  await forEachAccount(accounts, async (account) => {
    const stored = await locate(deps, account, url)
    if (stored?.parent) return
    const post = stored?.post ?? (active ? await discover(received, account, url) : undefined)
    if (!post) return
    await accept(received, account, reshareMessage, { post, active })
    if (active) await rememberForUndo(received, account, 'Announce')
  })
}

async function discover({ deps, fetchPost }: Received, account: Did, url: string): Promise<PostRef | undefined> {
  const vivim = parseUrl(url)
  if (!vivim) {
    const { id, author } = await fetchPost(account, url)
    return { id, author, url }
  }
  if (vivim.kind !== 'posts' || !vivim.key) return undefined
  // The feed asks a VIVIM author directly, and needs their contact card for that.
  if (!(await deps.delivery.contact(account, vivim.account)))
    await deps.delivery.resolve(account, actorUrl(vivim.origin, vivim.account))
  return { id: vivim.key, author: vivim.account }
}
