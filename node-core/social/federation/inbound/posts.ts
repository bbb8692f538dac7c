/** Incoming activities about posts. The feed decides what to keep; this module finds the accounts concerned. */
import type { Did } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import { likeMessage, type PostRef, replyMessage, reshareMessage } from '../../feed/index.ts'
import { postPublish, postUpdate } from '../../sharing/index.ts'
import { ownersOf } from '../local.ts'
import { actorUrl, parseUrl } from '../urls.ts'
import { addressesOf, type Document, documentsOf, hasType, idOf, idsOf, isPublic, sameOrigin, textOf } from '../vocabulary.ts'
import { groupNamedBy, isPost, readPost, rulesOf } from './notes.ts'
import { accept, acceptChange, forEachAccount, type Received, rememberForUndo, requiredId } from './received.ts'
import { allowReturn, holdersOf, type Kind, ownObjectId, replaceAuthor } from './removals.ts'
import { locate, replyBodyOf } from './threads.ts'

interface Note {
  readonly object: Document
  readonly post: Omit<StoredPost, 'id' | 'author'>
  readonly edit: boolean
  /** The followed account that passed the note on. */
  readonly via?: string
}

const namedBy = (object: Document): string[] => [
  ...addressesOf(object),
  ...idsOf(documentsOf(object['tag']).filter((tag) => hasType(tag, 'Mention'))),
]

export async function onNote(given: Received, edit: boolean): Promise<void> {
  const { deps, activity, actor, time, fetcher } = given
  const sent = documentsOf(activity['object'])[0] ?? (await deps.client.get(fetcher, ownObjectId(given)))
  if (!isPost(sent)) return deps.notShown.count('unknown-object')
  const object = addressesOf(sent).length > 0 ? sent : { ...sent, to: addressesOf(activity, ['to']), cc: addressesOf(activity) }
  const post = readPost(object, actor.id, time)
  if (edit) post.revision = Math.max(post.updated ?? time, post.published + 1)
  // Some servers give every edit of a post the same activity id.
  const received = edit ? { ...given, id: `${given.id}#${textOf(object, 'updated', 40)}` } : given

  const named = namedBy(object)
  const open = post.audience === 'public'
  const inReplyTo = idOf(object['inReplyTo'])
  const accounts = [
    ...(await ownersOf(deps, named)),
    ...(open || named.includes(actor.followers ?? '') ? await acceptedFollowers(received, open) : []),
    ...(open && inReplyTo ? await ownersOf(deps, [inReplyTo]) : []),
    ...(open && edit ? await holdersOf(deps, post.key) : []),
  ]
  if (accounts.length === 0) deps.notShown.count('no-recipient')
  await forEachAccount(accounts, (account) => deliverNote(received, account, { object, post, edit }))
}

export async function deliverNote(received: Received, account: Did, note: Note): Promise<void> {
  const { deps, actor, threads } = received
  const { object, edit } = note
  const post = object['interactionPolicy'] ? { ...note.post, ...rulesOf(object, await viewerIds(received, account)) } : note.post
  const mentions = (await ownersOf(deps, namedBy(object))).filter((owner) => owner === account)
  const inReplyTo = idOf(object['inReplyTo'])
  const place = inReplyTo && (await locate(deps, account, inReplyTo))
  const reply = async (to: Parameters<typeof replyBodyOf>[1], via = note.via): Promise<void> =>
    accept(await replaceEarlier(received, account, 'reply', post), account, replyMessage, {
      ...replyBodyOf(post, to, edit),
      mentions,
      via,
    })

  const repliedName = `replied ${post.key}`

  if (place) {
    if (mentions.length > 0) await deps.store.remember(account, 'in', repliedName, {})
    await reply(place)
    if (place.post.author === account && !note.via) await afterReplyToShare(received, account, post, inReplyTo)
  }
  // A reply goes with its thread, even if it comes again or late.
  else if (
    inReplyTo &&
    (await threadIsGone(received, account, inReplyTo, repliedName)) &&
    !(await locate(deps, account, post.key))
  )
    return deps.notShown.count('unknown-thread')
  // A reply in an unknown thread stands alone for the people it mentions, and so does a reshared one.
  else if (!inReplyTo || mentions.length > 0 || (edit && (await locate(deps, account, post.key)))) {
    const followersOnly = post.audience !== 'public' && addressesOf(object).includes(actor.followers ?? '')
    const stored = edit ? await locate(deps, account, post.key) : undefined
    const group =
      stored?.group ??
      (post.audience === 'public' && object['audience'] && threads.mayFetch(actor.id)
        ? await groupNamedBy(deps.actors, account, object)
        : undefined)
    await accept(await replaceEarlier(received, account, 'post', post), account, edit ? postUpdate : postPublish, {
      ...post,
      ...(group && { group }),
      mentions,
      ...(followersOnly && { followersOnly }),
    })
  } else {
    // Held first, because the parent may arrive during the fetch.
    threads.hold(account, inReplyTo, JSON.stringify(received.activity).length + JSON.stringify(object).length, async () => {
      const found = await locate(deps, account, inReplyTo)
      if (found) await reply(found).then(() => threads.arrived(account, post.key))
    })
    const isWanted = !note.via && (await continuesFollowedThread(received, account, object, inReplyTo))
    const fetched = isWanted && (await threads.fetchAncestors(account, actor.id, inReplyTo))
    if (!fetched) return deps.notShown.count('unknown-thread')
    await reply(fetched, actor.id)
  }
  await threads.arrived(account, post.key)
}

/** For a reply whose parent is not stored: whether that was one of the account's shares, or the reply was once in a thread. */
async function threadIsGone({ deps }: Received, account: Did, parent: string, repliedName: string): Promise<boolean> {
  if (parseUrl(parent)?.kind === 'posts' && (await ownersOf(deps, [parent])).includes(account)) return true
  return (await deps.store.recall(account, 'in', repliedName)) !== undefined
}

/** Handles a note whose id was deleted or had another author. One that returns may reuse its activity id, so it gets a new one. */
async function replaceEarlier(received: Received, account: Did, kind: Kind, { key, revision }: Note['post']): Promise<Received> {
  const [hasReturned] = await Promise.all([
    allowReturn(received, account, kind, { author: received.actor.id, key, revision }),
    replaceAuthor(received, account, kind, key),
  ])
  return hasReturned ? { ...received, id: `${received.id}#${revision}` } : received
}

async function afterReplyToShare(
  received: Received,
  account: Did,
  { key, audience }: Note['post'],
  parent: string,
): Promise<void> {
  const { deps, actor, activity } = received
  await received.readers.responded(account, parent, actor.id)
  const stored = audience === 'public' && (await locate(deps, account, key))
  if (stored && (await deps.sharing.publicPost(account, stored.post.id))) await received.forward(account, actor.id, activity)
}

/** Whether the parent is probably by someone whom the account follows. Other threads would not appear in the feed. */
async function continuesFollowedThread(
  { deps, actor }: Received,
  account: Did,
  object: Document,
  parent: string,
): Promise<boolean> {
  if (sameOrigin(parent, actor.id)) return true
  for (const id of namedBy(object).slice(0, 10)) if (await deps.people.isSubscribed(account, id)) return true
  return false
}

/** The names by which the actor's interaction policy can refer to the account. */
async function viewerIds({ deps, actor }: Received, account: Did): Promise<string[]> {
  const followers = (await deps.people.isFollowing(account, actor.id)) && actor.followers
  const following = (await deps.people.isFollower(account, actor.id)) && actor.following
  return [actorUrl(deps.origin(), account), followers || [], following || []].flat()
}

/** A pending follow counts for public posts only, which may overtake the Accept. */
async function acceptedFollowers({ deps: { people }, actor }: Received, open: boolean): Promise<Did[]> {
  const accounts = await people.localFollowersOf(actor.id)
  if (open) return accounts
  const accepted = await Promise.all(accounts.map((account) => people.isFollowing(account, actor.id)))
  return accounts.filter((_account, index) => accepted[index])
}

export async function onLike(received: Received, active: boolean): Promise<void> {
  const url = requiredId(received.activity, 'object')
  const [account] = await ownersOf(received.deps, [url])
  const { key } = parseUrl(url) ?? {}
  if (!account || !key) return received.deps.notShown.count('unknown-post')
  const body = { post: { id: key, author: account }, active }
  await acceptChange(received, account, { subject: `like ${key}`, active }, likeMessage, body)
  if (!active) return
  await rememberForUndo(received, account, 'Like')
  await received.readers.responded(account, url, received.actor.id)
}

/** Only the object's id is used. The post itself comes from its origin. */
export async function onAnnounce(received: Received, active: boolean): Promise<void> {
  const { deps, activity } = received
  const url = requiredId(activity, 'object')
  if (documentsOf(activity['object']).some((object) => object['type'] && !isPost(object)))
    return deps.notShown.count('unknown-object')
  const accounts = [...(await ownersOf(deps, [url])), ...(await acceptedFollowers(received, isPublic(activity)))]
  if (accounts.length === 0) deps.notShown.count('no-recipient')
  await forEachAccount(accounts, async (account) => {
    const stored = await locate(deps, account, url)
    const post = stored?.post ?? (active ? await discover(received, account, url) : undefined)
    if (!post || stored?.parent) return deps.notShown.count('unknown-post')
    await acceptChange(received, account, { subject: `reshare ${post.id}`, active }, reshareMessage, {
      post,
      active,
      byGroup: received.actor.isGroup,
    })
    if (!active) return
    await rememberForUndo(received, account, 'Announce')
    await received.readers.responded(account, url, received.actor.id)
    await received.threads.arrived(account, url)
  })
}

async function discover(received: Received, account: Did, url: string): Promise<PostRef | undefined> {
  const { deps, fetchPost } = received
  const vivim = parseUrl(url)
  if (!vivim) {
    const { post } = await fetchPost(account, url)
    await allowReturn(received, account, 'post', post)
    return { id: post.id, author: post.author, url }
  }
  if (vivim.kind !== 'posts' || !vivim.key) return undefined
  // The feed asks a VIVIM author directly, and needs their contact card for that.
  if (!(await deps.delivery.contact(account, vivim.account)))
    await deps.delivery.resolve(account, actorUrl(vivim.origin, vivim.account))
  return { id: vivim.key, author: vivim.account }
}
