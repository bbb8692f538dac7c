/** Who should have a share, and who was sent it. */

import type { RecordBatch, RecordReader } from '../../../base/records/index.ts'
import { isPhoneFriend } from '../../../contract/social/phone-friend.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { isDid } from '../../../network/delivery/index.ts'
import type { Recipient } from '../rules/fan-out-plan.ts'
import { canonicalPolicy, permissionsOf } from '../rules/policy.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { type Access, circleOf, ignoringViews, isReader, knownViewer, predatesReader, readersOf, stateOf } from './access.ts'
import { dayOf } from './claims.ts'
import { sentPages } from './collections.ts'
import type { StoreServices } from './services.ts'

/** Fits a record even if every recipient has the longest possible id. */
const RECIPIENTS_PER_PAGE = 100

/** Each recipient's `rightsOf` when the current edition was sent to them. Empty if they have only an earlier edition. */
export const sentTo = async (records: RecordReader, share: string): Promise<Map<string, string>> =>
  new Map((await records.all(sentPages, share)).flatMap(({ value }) => value.recipients))

export const editionOf = ({ snapshot, policy }: StoredShare, blob = snapshot?.package.blob ?? ''): string =>
  scopedId('edition', blob, JSON.stringify(canonicalPolicy(policy)))

/** Empty while the share is not live. */
export const liveEditionOf = (access: Access): string => (stateOf(access) === 'active' ? editionOf(access.share) : '')

export async function saveSent(batch: RecordBatch, share: string, sent: ReadonlyMap<string, string>): Promise<void> {
  for (const { key } of await batch.all(sentPages, share)) batch.delete(sentPages, key)
  addSent(batch, share, sent)
}

export function addSent(batch: RecordBatch, share: string, sent: ReadonlyMap<string, string>): void {
  const entries = [...sent]
  for (let at = 0; at < entries.length; at += RECIPIENTS_PER_PAGE)
    batch.put(sentPages, `${share}/${at}`, { share, recipients: entries.slice(at, at + RECIPIENTS_PER_PAGE) })
}

export async function audienceOf(
  deps: Pick<StoreServices, 'delivery' | 'people'>,
  access: Access,
  sent: Iterable<string>,
): Promise<Recipient[]> {
  const { account, share, rosters } = access
  const earlier = new Set(sent)
  const candidates = new Set<string>(
    share.policy.public
      ? [...(await deps.people.followers(account)), ...share.mentions, ...earlier]
      : [...share.policy.people, ...rosters.flatMap((roster) => [...readersOf(roster), ...roster.phones.keys()])],
  )
  candidates.delete(account)
  const audience: Recipient[] = []
  const blocked = new Set(candidates.size > 0 ? await deps.people.blocked(account) : [])
  const facts = ignoringViews(access)
  // A missed removal would also have changed the key, so a post is not even encrypted during a hold.
  const held = new Set<string>()
  for (const { id } of rosters) if (access.awaitsMembers || (await deps.delivery.sendGate.isHeld(account, id))) held.add(id)
  for (const id of candidates) {
    const permissions = permissionsOf(facts, knownViewer(access, id, blocked.has(id)))
    // A copy on a phone could not count its views. A phone gets no public share, but keeps one that becomes public.
    if (!permissions.view || (isPhoneFriend(id) && ((share.policy.public && !earlier.has(id)) || share.policy.maxViews !== null)))
      continue
    // A person who is also named must not have to accept an invitation first.
    const isNamed = share.policy.people.some((person) => person === id)
    const roster = rosters.find(({ members }) => members.has(id)) ?? rosters.find(({ invited }) => !isNamed && invited.has(id))
    // A member on Delta Chat has no `roster`, because their copy is a direct one.
    const mustWait = held.has(roster?.id ?? circleOf(access, id) ?? '')
    const joinedLater = !!roster && predatesReader(roster, id, share.epochs[roster.id] ?? 0)
    audience.push({ id, roster, mustWait, permissions, joinedLater })
  }
  return audience
}

/**
 * The scopes in which others may pass the share on, each with its epoch. A member knows only the member list, so a circle
 * is left out if an exception, a view limit, a block or a removal that waits for the owner narrows it.
 */
export async function scopesOf(
  deps: Pick<StoreServices, 'people'>,
  access: Access,
  published: number,
): Promise<Record<string, number>> {
  const { account, share, rosters } = access
  const { policy } = share
  if (stateOf(access) !== 'active' || !policy.permissions.view) return {}
  if (policy.public) return { public: dayOf(published) }
  const scopes: Record<string, number> = {}
  if (access.awaitsMembers || policy.except.length > 0 || policy.maxViews !== null || rosters.length === 0) return scopes
  const blocked = await deps.people.blocked(account)
  const { progress, madeDuringBlockOf } = access
  for (const roster of rosters) {
    const { id, removing, history, awaitedSince } = roster
    const epoch = share.epochs[id] ?? 0
    // A post that was sent before a removal need not be sent again.
    const wasSent = progress.scopes?.[id] !== undefined && progress.edition === editionOf(share)
    if (removing.size > 0 && !wasSent) continue
    // Someone who is not a member yet could get the post from the others before this node hears that they joined.
    const mayJoin = history || awaitedSince <= epoch
    if (madeDuringBlockOf.some((who) => isReader(roster, who) || (mayJoin && isDid(who)))) continue
    // Members pass on and copy a post for the whole circle, and cannot know whom its author has blocked.
    if (blocked.every((who) => !isReader(roster, who) || predatesReader(roster, who, epoch))) scopes[id] = epoch
  }
  return scopes
}
