/** Who else in a circle may read another member's post. Only a claim that its author signed for the whole circle tells that. */
import type { Did } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import { circleScope, type Roster } from '../../circles/index.ts'
import { postProof } from '../rules/messages.ts'
import { permissionsInRole } from '../rules/policy.ts'
import { digestOf, fromBytes, itemId } from './claims.ts'
import type { StoreServices } from './services.ts'

/** The first epoch whose posts both members may have. */
export const firstSharedEpoch = ({ members, history }: Pick<Roster, 'members' | 'history'>, a: string, b: string): number =>
  history ? 0 : Math.max(members.get(a)?.since ?? Infinity, members.get(b)?.since ?? Infinity)
export const isShared = (roster: Roster, peer: string): boolean => roster.mayPassOn && roster.members.has(peer)

/** Whether this node may give `peer` the files of someone else's post. */
export async function mayPassOn(
  deps: Pick<StoreServices, 'circles' | 'reconcile'>,
  account: Did,
  peer: string,
  post: StoredPost,
): Promise<boolean> {
  if (post.author === peer) return true
  const roster = post.circle && (await deps.circles.roster(account, post.circle.id))
  if (!roster || !isShared(roster, peer)) return false
  const item = await deps.reconcile.find(account, circleScope(roster.id), itemId(post.id))
  if (!item?.proof || item.removed || item.epoch < firstSharedEpoch(roster, account, peer)) return false
  return fromBytes(postProof, item.proof).claim.live?.digest === digestOf(post)
}

/**
 * The other members who may read someone else's post, apart from its author, and whether each may reply. Empty unless the
 * author signed the post for the whole circle, because otherwise only the author knows its audience.
 */
export async function fellowReaders(
  deps: Pick<StoreServices, 'circles' | 'reconcile'>,
  account: Did,
  post: StoredPost,
): Promise<Map<string, { mayReply: boolean }>> {
  const readers = new Map<string, { mayReply: boolean }>()
  const roster = post.author !== account && post.circle && (await deps.circles.roster(account, post.circle.id))
  if (!roster || roster.epoch === undefined) return readers
  const item = await deps.reconcile.find(account, circleScope(roster.id), itemId(post.id))
  const live = item?.proof && !item.removed && fromBytes(postProof, item.proof).claim.live
  if (!live) return readers
  for (const [who, { role }] of roster.members)
    if (who !== account && who !== post.author && isShared(roster, who) && item.epoch >= firstSharedEpoch(roster, account, who))
      readers.set(who, { mayReply: permissionsInRole(live.permissions, role).comment })
  return readers
}

/** The former members of the circle that someone else's post was sent to. They may hold the replies to it. */
export async function formerReaders(
  deps: Pick<StoreServices, 'circles' | 'reconcile'>,
  account: Did,
  post: StoredPost,
): Promise<string[]> {
  const roster = post.author !== account && post.circle && (await deps.circles.roster(account, post.circle.id))
  const item = roster && (await deps.reconcile.find(account, circleScope(roster.id), itemId(post.id)))
  if (!roster || !item) return []
  return [...roster.removing, ...[...roster.former].flatMap(([who, { since }]) => (since > item.epoch ? who : []))]
}
