/** Incoming activities about accounts. */
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import {
  blockMessage,
  followMessage,
  moveMessage,
  profileMessage,
  rejectMessage,
  reportMessage,
  unfollowMessage,
} from '../../people/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { found, homeAccounts, ownersOf } from '../local.ts'
import { RECHECK_MS } from '../remote/actors.ts'
import { parseUrl } from '../urls.ts'
import { documentsOf, idsOf, sameOrigin, textOf } from '../vocabulary.ts'
import { accept, acceptChange, forEachAccount, type Received, rememberForUndo, requiredId } from './received.ts'

/** An alias is usually added just before the move, so the target is fetched again. */
const MOVE_RECHECK_MS = 1000

async function addressee({ deps, activity }: Received): Promise<Did> {
  const url = requiredId(activity, 'object')
  return found(parseUrl(url)?.kind ? undefined : (await ownersOf(deps, [url]))[0])
}

export async function onFollow(received: Received, active: boolean): Promise<void> {
  const account = await addressee(received)
  // After a Move, servers unfollow the old actor. That must not end their follow of the new one.
  if (!active && !sameOrigin(requiredId(received.activity, 'object'), received.deps.origin())) return
  const change = { subject: 'follow', active }
  if (!active) return acceptChange(received, account, change, unfollowMessage, {})
  await acceptChange(received, account, change, followMessage, { profile: received.actor.profile })
  await rememberForUndo(received, account, 'Follow')
}

export async function onBlock(received: Received, active: boolean): Promise<void> {
  const account = await addressee(received)
  await acceptChange(received, account, { subject: 'block', active }, blockMessage, { active })
  if (active) await rememberForUndo(received, account, 'Block')
}

export async function onFlag(received: Received): Promise<void> {
  const urls = idsOf(received.activity['object'])
  const accounts = await ownersOf(received.deps, urls)
  if (accounts.length === 0) throw new VivimError('not-found', 'The report names nobody on this node.')
  await forEachAccount(accounts, (account) => {
    const posts = urls.map(parseUrl).flatMap((url) => (url?.account === account && url.key) || [])
    return accept(received, account, reportMessage, {
      posts: posts.slice(0, 20),
      comment: textOf(received.activity, 'content', 2000),
    })
  })
}

export async function onMove(received: Received): Promise<void> {
  const { deps, activity, actor, fetcher } = received
  const target = requiredId(activity, 'target')
  if (requiredId(activity, 'object') !== actor.id || target === actor.id)
    throw new VivimError('forbidden', 'An actor can only move itself, to another actor.')
  const followers = await deps.people.localFollowersOf(actor.id)
  if (followers.length === 0) return
  if (!(await deps.actors.get(fetcher, target, MOVE_RECHECK_MS)).aliases.includes(actor.id))
    throw new VivimError('forbidden', 'The new account does not list the old one in `alsoKnownAs`.')
  await forEachAccount(followers, (account) => accept(received, account, moveMessage, { target }))
}

export async function onProfile(received: Received): Promise<void> {
  const { deps, activity, actor, fetcher } = received
  const [document] = documentsOf(activity['object'])
  const profile = document?.['inbox']
    ? deps.actors.updateProfile(actor, document)
    : (await deps.actors.get(fetcher, actor.id, RECHECK_MS)).profile
  await forEachAccount(await deps.people.localFollowersOf(actor.id), (account) =>
    accept(received, account, profileMessage, profile),
  )
}

/** Ends the follows of a deleted account and removes its posts. */
export async function forgetActor(deps: BridgeDeps, from: string, id: string): Promise<void> {
  const { people, delivery, feed, context } = deps
  const following = await people.localFollowersOf(from)
  await forEachAccount(await homeAccounts(deps), async (account) => {
    const message = { account, from, time: context.clock.now(), body: {} }
    if (await people.isFollower(account, from)) await delivery.accept(unfollowMessage, { ...message, id })
    if (following.includes(account)) await delivery.accept(rejectMessage, { ...message, id: `${id}#following` })
    await feed.forget(account, from)
  })
}
