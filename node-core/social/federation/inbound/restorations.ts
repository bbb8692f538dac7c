/** An Undo of a deletion, by the post's own server or through a group. The post or reply comes from its origin. */

import { VivimError } from '../../../contract/errors.ts'
import { ownersOf } from '../local.ts'
import { parseUrl } from '../urls.ts'
import { idOf, sameOrigin } from '../vocabulary.ts'
import { readFetched } from './notes.ts'
import { deliverNote, onAnnounce } from './posts.ts'
import { forEachAccount, type Received } from './received.ts'
import { countFetch, liftDeletion } from './removals.ts'

export async function onRestore(received: Received, url: string): Promise<void> {
  const { deps, activity, actor, fetcher, time } = received
  const isFollowedGroup = actor.isGroup && (await deps.people.localFollowersOf(actor.id)).length > 0
  const reshare = (): Promise<void> => onAnnounce({ ...received, activity: { ...activity, object: url } }, true)
  if (!isFollowedGroup && !sameOrigin(url, actor.id))
    throw new VivimError('forbidden', 'The object does not belong to the actor.')
  // VIVIM authors announce their own changes.
  if (parseUrl(url)) return isFollowedGroup ? reshare() : undefined
  countFetch(received)
  const { object, post } = readFetched(await deps.client.get(fetcher, url), time)
  const parent = idOf(object['inReplyTo'])
  const via = isFollowedGroup ? actor.id : post.author
  const accounts = [...(await deps.people.localFollowersOf(via)), ...(parent ? await ownersOf(deps, [parent]) : [])]
  await forEachAccount(accounts, async (account) => {
    if (!(await liftDeletion(received, account, parent ? 'reply' : 'post', post))) return
    const from = { ...received, actor: await deps.actors.get(fetcher, post.author) }
    await deliverNote(from, account, { object, post, edit: false, via })
  })
  if (isFollowedGroup && !parent) await reshare()
}
