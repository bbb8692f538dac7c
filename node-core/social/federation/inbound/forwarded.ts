/**
 * Activities that one account passes on for someone else: forwarded ones, and those that a group announces.
 * Only the object's id is read from them. Everything else comes from the object's origin.
 */
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { BridgeDeps } from '../deps.ts'
import type { SignedRequest } from '../remote/signatures.ts'
import { parseUrl } from '../urls.ts'
import { type Document, documentsOf, hasType, idOf, sameOrigin, sameUrl } from '../vocabulary.ts'
import { signerOf } from './authenticate.ts'
import { type FetchedObject, readFetched } from './notes.ts'
import { deliverNote } from './posts.ts'
import { forEachAccount, type Received, requiredId } from './received.ts'
import { confirmDeletion, countFetch, holdersOf, ownObjectId } from './removals.ts'
import { locate } from './threads.ts'

const RETRY_MS = 300_000

const isReaction = (activity: Document): boolean =>
  (hasType(activity, 'Undo') ? documentsOf(activity['object']) : [activity]).some((one) => hasType(one, 'Like', 'EmojiReact'))

/** Servers forward replies, edits, deletions and reactions, but never new posts. */
const isForwardable = (activity: Document): boolean =>
  isReaction(activity) ||
  hasType(activity, 'Update', 'Delete') ||
  (hasType(activity, 'Create') && documentsOf(activity['object']).every((object) => idOf(object['inReplyTo'])))

/**
 * The account that signed a request for someone else, if it may. A reply or a reaction needs a followed one. Mastodon signs an edit or a
 * deletion as its first user who boosted the post, so for a stored post any account on another server will do.
 */
export async function findForwarder(deps: BridgeDeps, request: SignedRequest, activity: Document): Promise<string | undefined> {
  const author = requiredId(activity, 'actor')
  const signer = isForwardable(activity) && (await signerOf(deps, request))
  if (!signer || sameUrl(signer, author)) return undefined
  if ((await deps.people.localFollowersOf(signer)).length > 0) return signer
  const url = hasType(activity, 'Update', 'Delete') && !sameOrigin(signer, author) && idOf(activity['object'])
  return url && !parseUrl(url) && (await holdersOf(deps, url)).length > 0 ? signer : undefined
}

/** `received.actor` is the forwarder. Error: `too-many-requests`, so that the forwarder tries again later. */
export async function onForwarded(received: Received, activity: Document): Promise<void> {
  const { deps, actor } = received
  // No origin can confirm a reaction, and only those to the account's own posts are counted.
  if (isReaction(activity)) return deps.notShown.count('unconfirmed')
  const url = requiredId(activity, 'object')
  // VIVIM authors, this node's among them, announce their own changes.
  if (parseUrl(url)) return
  const accounts = await (hasType(activity, 'Create') ? deps.people.localFollowersOf(actor.id) : holdersOf(deps, url))
  if (accounts.length === 0) return deps.notShown.count('unknown-post')
  countFetch(received)

  const confirm = async (): Promise<void> =>
    hasType(activity, 'Delete')
      ? confirmDeletion(received, accounts, url)
      : deliverFetched(received, accounts, await fetchNote(received, url), hasType(activity, 'Update'))
  await confirm().catch((error: unknown) => {
    if (!isVivimError(error)) throw error
    if (error.code === 'envelope-replayed') return
    deps.notShown.count('unconfirmed')
    if (error.retryable) deps.tasks.later(`confirm ${activity['type']} ${url}`, RETRY_MS, () => confirm().catch(() => {}))
  })
}

/** An edit by an editor, a moderator or the former author on the post's server. Error: `forbidden` unless the origin has changed it. */
export async function onEditByOther(received: Received): Promise<void> {
  const url = ownObjectId(received)
  const accounts = parseUrl(url) ? [] : await holdersOf(received.deps, url)
  if (accounts.length === 0) throw new VivimError('forbidden', 'The object does not belong to the actor.')
  countFetch(received)
  const fetched = await fetchNote(received, url)
  const { author, revision } = fetched.post
  await forEachAccount(accounts, async (account) => {
    const stored = await locate(received.deps, account, url)
    if (!stored || ((stored.parent ?? stored.post).author === author && revision <= stored.revision))
      throw new VivimError('forbidden', 'The origin serves no later version.')
    await deliverFetched(received, [account], fetched, true)
  })
}

const fetchNote = async ({ deps, fetcher }: Received, url: string): Promise<FetchedObject> =>
  readFetched(await deps.client.get(fetcher, url), deps.context.clock.now())

async function deliverFetched(
  received: Received,
  accounts: Did[],
  { object, post }: FetchedObject,
  edit: boolean,
): Promise<void> {
  const { deps, fetcher, actor } = received
  const [url, time] = [post.key, deps.context.clock.now()]
  if (!edit && !object['inReplyTo']) throw new VivimError('not-found', 'The object is not a reply.')
  const from = { ...received, time, id: `${url}#${post.updated ?? ''}`, actor: await deps.actors.get(fetcher, post.author) }
  await forEachAccount(accounts, async (account) => {
    // The edit of a stored reply is vouched for by whoever brought its thread.
    const stored = (await deps.people.isSubscribed(account, actor.id)) ? undefined : await locate(deps, account, url)
    await deliverNote(from, account, { object, post, edit, via: stored?.via[0] ?? stored?.post.author ?? actor.id })
  })
}
