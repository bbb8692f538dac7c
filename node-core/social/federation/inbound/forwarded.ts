/**
 * Activities that a followed account passes on for someone else: forwarded ones, and those that a group announces.
 * Only the object's id is read from them. Everything else comes from the object's origin.
 */
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { Gone } from '../remote/client.ts'
import { parseUrl } from '../urls.ts'
import { type Document, documentsOf, hasType, idOf } from '../vocabulary.ts'
import { readFetched } from './notes.ts'
import { deliverNote, withdraw } from './posts.ts'
import { forEachAccount, type Received, requiredId } from './received.ts'
import { locate } from './threads.ts'

const RETRY_MS = 300_000

/** Servers forward replies, edits and deletions, but never new posts. */
export const isForwardable = (activity: Document): boolean =>
  hasType(activity, 'Update', 'Delete') ||
  (hasType(activity, 'Create') && documentsOf(activity['object']).every((object) => idOf(object['inReplyTo'])))

/** `received.actor` is the forwarder. Error: `too-many-requests`, so that the forwarder tries again later. */
export async function onForwarded(received: Received, activity: Document): Promise<void> {
  const { deps, actor, threads } = received
  const url = requiredId(activity, 'object')
  // VIVIM authors, this node's among them, announce their own changes.
  if (parseUrl(url)) return
  const accounts: Did[] = []
  for (const account of await deps.people.localFollowersOf(actor.id))
    if (hasType(activity, 'Create') || (await locate(deps, account, url))) accounts.push(account)
  if (accounts.length === 0) return deps.notShown.count('unknown-post')
  if (!threads.mayFetch(actor.id)) throw new VivimError('too-many-requests')

  const confirm = (): Promise<void> =>
    hasType(activity, 'Delete') ? confirmDeletion(received, accounts, url) : confirmNote(received, accounts, url, activity)
  await confirm().catch((error: unknown) => {
    if (!isVivimError(error)) throw error
    if (error.code === 'envelope-replayed') return
    deps.notShown.count('unconfirmed')
    if (error.retryable) deps.tasks.later(`confirm ${activity['type']} ${url}`, RETRY_MS, () => confirm().catch(() => {}))
  })
}

async function confirmNote(received: Received, accounts: Did[], url: string, activity: Document): Promise<void> {
  const { deps, fetcher, actor } = received
  const time = deps.context.clock.now()
  const { object, post } = readFetched(await deps.client.get(fetcher, url), time)
  const edit = hasType(activity, 'Update')
  if (!edit && !object['inReplyTo']) throw new VivimError('not-found', 'The object is not a reply.')
  const from = { ...received, time, id: `${url}#${post.updated ?? ''}`, actor: await deps.actors.get(fetcher, post.author) }
  await forEachAccount(accounts, (account) => deliverNote(from, account, { object, post, edit, via: actor.id }))
}

async function confirmDeletion(received: Received, accounts: Did[], url: string): Promise<void> {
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
    await withdraw({ ...received, id: `${url}#deleted`, actor: { id: author } }, account, url)
  })
}
