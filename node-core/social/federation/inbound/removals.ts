/** Deletions by a post's author, its server's admin or a group's moderator, and what can follow: a new author or a return. */
import { ignoreErrors, isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { replyDeleteMessage, reshareMessage } from '../../feed/index.ts'
import { postDelete, postIdOf } from '../../sharing/index.ts'
import { homeAccounts } from '../local.ts'
import { Gone } from '../remote/client.ts'
import { type Document, hasType, idOf, sameOrigin } from '../vocabulary.ts'
import { readPost } from './notes.ts'
import { accept, acceptChange, forEachAccount, type Received, requiredId, type Sent } from './received.ts'
import { locate } from './threads.ts'

const deletionName = (url: string): string => `deleted ${url}`

export function ownObjectId({ activity, actor }: Received): string {
  const url = requiredId(activity, 'object')
  if (!sameOrigin(url, actor.id)) throw new VivimError('forbidden', 'The object does not belong to the actor.')
  return url
}

/** The accounts that have stored a post or reply. Edits and deletions are often not addressed to them. */
export async function holdersOf(deps: Received['deps'], url: string): Promise<Did[]> {
  const holders: Did[] = []
  for (const account of await homeAccounts(deps)) if (await locate(deps, account, url)) holders.push(account)
  return holders
}

function countFetch({ threads, actor }: Received): void {
  if (!threads.mayFetch(actor.id)) throw new VivimError('too-many-requests')
}

async function withdraw(sent: Sent, account: Did, key: string): Promise<void> {
  const { feed, store } = sent.deps
  const stored = await feed.locate(account, postIdOf(sent.actor.id, key))
  if (stored?.parent) return accept(sent, account, replyDeleteMessage, { post: stored.post, key })
  // No delayed edit can outdate this revision. Only `allowReturn` lifts it.
  await accept(sent, account, postDelete, { key, revision: Number.MAX_SAFE_INTEGER })
  await store.remember(account, 'in', deletionName(key), { revision: stored?.revision ?? sent.time })
}

export async function onDelete(received: Received): Promise<void> {
  const { deps, actor, activity } = received
  const url = ownObjectId(received)
  // Followers are included, because a Delete may overtake its Create.
  const accounts = [...(await holdersOf(deps, url)), ...(await deps.people.localFollowersOf(actor.id))]
  await forEachAccount(accounts, async (account) => {
    const stored = (await deps.feed.locate(account, postIdOf(actor.id, url))) ?? (await locate(deps, account, url))
    const askOrigin = (): Promise<void> => {
      countFetch(received)
      return confirmDeletion(received, [account], url)
    }
    // Anyone on the post's server could claim to be its admin.
    if (stored && (stored.parent ?? stored.post).author !== actor.id) return askOrigin()
    await withdraw(received, account, url).catch((error: unknown) => {
      // A post that returned is deleted again under the same activity id.
      if (!stored || !isVivimError(error, 'envelope-replayed')) throw error
      return askOrigin()
    })
    if (stored?.parent && stored.public && stored.post.author === account) await received.forward(account, actor.id, activity)
  })
}

/** Removes a post or reply if its origin no longer has it. Error: `forbidden` if it does. */
export async function confirmDeletion(received: Received, accounts: Did[], url: string): Promise<void> {
  const { deps, fetcher } = received
  const state = await deps.client.get(fetcher, url).then(
    (object) => (hasType(object, 'Tombstone') ? 'deleted' : 'present'),
    (error: unknown) => {
      if (!isVivimError(error, 'not-found')) throw error
      return error instanceof Gone ? 'deleted' : 'missing'
    },
  )
  await forEachAccount(accounts, async (account) => {
    const stored = await locate(deps, account, url)
    // A server also answers 404 for a private post that still exists.
    if (!stored || state === 'present' || (state === 'missing' && !stored.public)) throw new VivimError('forbidden')
    const { author } = stored.parent ?? stored.post
    await withdraw({ ...received, id: `${url}#deleted ${stored.revision}`, actor: { id: author } }, account, url)
  })
}

/**
 * A group's moderator removed a post or comment, which its origin may still serve. The group can take back only what it
 * brought: its own reshare, and strangers' comments below it.
 */
export async function onModeration(received: Received, removal: Document): Promise<void> {
  const { deps, actor: group } = received
  const url = requiredId(removal, 'object')
  await forEachAccount(await deps.people.localFollowersOf(group.id), async (account) => {
    const { post, parent, via } = (await locate(deps, account, url)) ?? {}
    if (!post || !via?.includes(group.id) || post.author === account) return
    const { author } = parent ?? post
    // An author's own deletion is confirmed by the origin.
    if (author === idOf(removal['actor'])) return
    if (!parent)
      await acceptChange(received, account, { subject: `reshare ${post.id}`, active: false }, reshareMessage, {
        post,
        active: false,
      })
    else if (parent.url && !(await deps.people.isSubscribed(account, author)))
      await withdraw({ ...received, id: `${url}#removed`, actor: { id: author } }, account, url)
  })
}

interface Version {
  readonly key: string
  readonly revision: number
}

/** Lets a deleted post be stored again, if its origin serves a later version than the deleted one. Returns whether it did. */
export async function allowReturn(
  received: Received,
  account: Did,
  author: string,
  { key, revision }: Version,
): Promise<boolean> {
  const { deps, fetcher, time } = received
  const deleted = await deps.store.recall<{ revision: number | null }>(account, 'in', deletionName(key))
  if (typeof deleted?.revision !== 'number' || revision <= deleted.revision) return false
  countFetch(received)
  const object = await deps.client.get(fetcher, key).catch(ignoreErrors('not-found'))
  if (!object || hasType(object, 'Tombstone') || readPost(object, author, time).revision <= deleted.revision) return false
  await deps.feed.forgetRemoval(account, postIdOf(author, key))
  await deps.store.remember(account, 'in', deletionName(key), { revision: null })
  return true
}

/** Removes the stored post with this id if it has another author. Error: `forbidden` unless the origin names the new one. */
export async function replaceAuthor(received: Received, account: Did, url: string): Promise<void> {
  const { deps, actor, fetcher, time } = received
  const before = await deps.feed.remotePost(account, url)
  if (!before || before.author === actor.id) return
  countFetch(received)
  readPost(await deps.client.get(fetcher, url), actor.id, time)
  await withdraw({ ...received, id: `${url}#replaced ${before.revision}`, actor: { id: before.author } }, account, url)
}
