/** What the author is shown about the delivery of a share, and of its revocation. */

import { MAX_OUTSTANDING_LISTED, type ShareDelivery } from '../../../contract/api/social/delivery.ts'
import type { Share } from '../../../contract/api/social/shares.ts'
import { DELIVERED, deliveryStateOf, WAITING } from '../../people/index.ts'
import { hasAudience } from '../rules/policy.ts'
import { type Access, readersOf, stateOf } from '../store/access.ts'
import { audienceOf, editionOf, sentTo } from '../store/recipients.ts'
import type { SendingServices } from './services.ts'

/** Who has the share's current edition. People whom it was not queued for yet, for example on another node, are waiting. */
export async function deliveryOf(
  deps: Pick<SendingServices, 'context' | 'delivery' | 'people'>,
  access: Access,
): Promise<ShareDelivery | null> {
  const { account, share, progress } = access
  if (stateOf(access) !== 'active' || progress.returned) return null
  const sent = await sentTo(deps.context.records(account), share.id)
  const { states, isPartial, underLastingKey } = await deps.delivery.recipients(account, progress.messages)
  const isCurrent = progress.edition === editionOf(share)
  const isSettled = isCurrent && share.policy.circles.length === 0
  const recipients = isSettled ? [...sent.keys()] : (await audienceOf(deps, access, sent.keys())).map(({ id }) => id)
  const stateFor = (id: string) => (isCurrent && sent.get(id) ? (states.get(id) ?? (isPartial ? DELIVERED : WAITING)) : WAITING)
  const state = await deliveryStateOf(deps.people, account, new Map(recipients.map((id) => [id, stateFor(id)])), 'not-a-member')
  const received = recipients.filter((id) => stateFor(id).state === 'delivered')
  const listed = (ids: readonly string[]) =>
    Promise.all(ids.slice(0, MAX_OUTSTANDING_LISTED).map((id) => deps.people.person(account, id)))
  const lastingKey = await listed(underLastingKey)
  return state && { ...state, received: await listed(received), ...(lastingKey.length > 0 && { lastingKey }) }
}

/** For a share without a delivery state. A link is an audience of its own, and so is a public page that others can open. */
export async function noRecipientsOf(
  deps: Pick<SendingServices, 'delivery' | 'invites' | 'people'>,
  access: Access,
  isOnWeb: boolean,
): Promise<Share['noRecipients']> {
  const { account, share, rosters, progress } = access
  const { policy } = share
  if (stateOf(access) !== 'active' || progress.returned || policy.link || (await audienceOf(deps, access, [])).length > 0)
    return undefined
  if (policy.public) return isOnWeb ? undefined : 'no-followers'
  const isAwaited = rosters.some(({ id, awaitedSince }) => awaitedSince <= (share.epochs[id] ?? 0))
  if (isAwaited) return 'invited'
  const invite = await deps.invites.findFor(account, share.id)
  if (invite?.state === 'open' && !invite.circle) return 'invited'
  if (!hasAudience(policy) && invite && invite.state !== 'used') return 'invite-ended'
  if (!hasAudience(policy) && share.askedPolicy.circles.length === 0) return 'excluded'
  if (policy.people.length === 0 && rosters.length === 0) return 'withdrawn'
  return policy.people.length === 0 && rosters.every((roster) => readersOf(roster).length === 1) ? 'empty-circle' : 'excluded'
}

/** Recipients yet to confirm a revocation. That includes everyone who still counts as sent to, until the home node has acted. */
export async function notToldOf(
  deps: Pick<SendingServices, 'context' | 'delivery' | 'people'>,
  access: Access,
): Promise<Share['notTold']> {
  const { account, share, progress } = access
  if (stateOf(access) !== 'revoked') return undefined
  const sent = await sentTo(deps.context.records(account), share.id)
  const { states } = await deps.delivery.recipients(account, progress.deletions ?? [])
  const unconfirmed = [...states].flatMap(([id, { state }]) => (state === 'delivered' ? [] : id))
  const ids = [...new Set([...sent.keys(), ...unconfirmed])]
  if (ids.length === 0) return undefined
  const people = await Promise.all(ids.slice(0, MAX_OUTSTANDING_LISTED).map((id) => deps.people.person(account, id)))
  return { total: ids.length, people }
}
