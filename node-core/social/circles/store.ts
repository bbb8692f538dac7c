/** The records of circles, their keys and invitations. */

import { z } from 'zod'
import type { Deletions } from '../../base/deletions.ts'
import {
  type Collection,
  defineCollection,
  highest,
  lastWriter,
  type RecordBatch,
  type RecordReader,
  whenDeletionIsRepeated,
} from '../../base/records/index.ts'
import { count, did, time } from '../../contract/api/fields.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { circleId } from '../../contract/social/policy.ts'
import { symmetricKey } from '../../contract/social/post.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import type { Membership } from '../membership/index.ts'
import type { Notifications } from '../notifications/index.ts'
import type { People } from '../people/index.ts'
import type { Reconcile } from '../reconcile/index.ts'
import { forgetAnonymous } from './anonymous/store.ts'
import { circleRule } from './merge.ts'
import { invitationBody, type PinList, pinsStatement, statement } from './messages.ts'
import {
  activeMembers,
  can,
  findMember,
  invitedReaders,
  type Member,
  memberCommand,
  type StoredCircle,
  storedCircle,
  withReductions,
} from './rules.ts'
import type { AnonymousRoute } from './types.ts'

export interface CirclesDeps {
  delivery: Pick<
    Delivery,
    | 'canSign'
    | 'extend'
    | 'contact'
    | 'isHome'
    | 'learn'
    | 'on'
    | 'onCard'
    | 'retryNow'
    | 'send'
    | 'sendGate'
    | 'sign'
    | 'verify'
    | 'unpark'
  >
  deletions: Deletions
  membership: Membership
  reconcile: Reconcile
  people: People
  notifications: Notifications
  anonymousRoute: AnonymousRoute
}

export const circles: Collection<StoredCircle> = defineCollection<StoredCircle>({
  name: 'circles.circle',
  source: 'none',
  subject: { circle: 'key' },
  schema: storedCircle,
  merge: circleRule,
  deletionWins: true,
  async repeated(batch, circle, later) {
    const restored = await batch.get(circles, circle)
    const removed = later.members.filter(({ id, state, version }) => {
      const before = restored && findMember(restored, id)
      return state === 'removed' && before && before.state !== 'removed' && before.version < version
    })
    // The member list is not copied. If the account may not remove members, it learns of removals while the circle is held.
    return async (call) => {
      for (const { id: who } of removed) await call('circles.remove', { circle, who }).catch(ignoreErrors())
    }
  },
})

/** Old keys are kept, because a post may arrive days after it was encrypted. */
export const epochKeys = defineCollection({
  name: 'circles.key',
  source: 'none',
  subject: { circle: ({ circle }) => circle },
  schema: z.object({ circle: circleId, key: symmetricKey, signed: statement.optional() }),
  group: ({ circle }) => circle,
  merge: lastWriter,
  repeated: 'key',
})
export const epochName = (circle: string, epoch: string): string => `${circle}/${epoch}`

/** By circle and member: the member's `joinStatement`. */
export const joinProofs = defineCollection({
  name: 'circles.joined',
  source: 'none',
  subject: { circle: ({ circle }) => circle },
  schema: z.object({ circle: circleId, proof: statement }),
  group: ({ circle }) => circle,
  merge: lastWriter,
  repeated: 'member list',
})

const invitation = invitationBody.extend({ id: circleId, from: did, time, accepted: z.boolean() })
export type Invitation = z.output<typeof invitation>
export const invitations = defineCollection({
  name: 'circles.invitation',
  source: 'none',
  subject: 'circle',
  schema: invitation,
  merge: lastWriter,
  deletionWins: true,
})

/** `epoch` and the register's `version` are the latest that the sender, `by`, knew. */
const waitingChange = z.object({ circle: circleId, by: did, command: memberCommand, epoch: count, version: count })
export type WaitingChange = z.output<typeof waitingChange>
export const waitingChanges = defineCollection({
  name: 'circles.waiting',
  source: 'none',
  subject: { circle: ({ circle }) => circle },
  schema: waitingChange,
  group: ({ circle }) => circle,
  merge: lastWriter,
  repeated: 'member list',
})

/** Lets a person whom the account invited read its own posts from before their `since`: from a time, and up to an epoch. */
export const postGrants = defineCollection({
  name: 'circles.grant',
  source: 'none',
  subject: { circle: ({ circle }) => circle },
  schema: z.object({ circle: circleId, who: did, from: time, lastEpoch: count }),
  group: ({ circle }) => circle,
  merge: highest(({ from }) => from),
  deletionWins: true,
})
export const grantName = (circle: string, who: string): string => `${circle}/${who}`
export const grantPosts = (batch: RecordBatch, { id, epoch }: StoredCircle, who: Did, from: number): void =>
  batch.put(postGrants, grantName(id, who), { circle: id, who, from, lastEpoch: epoch.number })

/** By circle id: the owner of a circle that the account declined, left or was removed from. */
export const formerCircles = defineCollection({
  name: 'circles.former',
  source: 'none',
  subject: { circle: 'key' },
  schema: did,
  merge: lastWriter,
  repeated: 'member list',
})

/** By circle id: when the account last joined. Its posts from an earlier membership do not return with it. */
export const joinTimes = defineCollection({
  name: 'circles.join-time',
  source: 'none',
  subject: { circle: 'key' },
  schema: time,
  merge: highest((joined) => joined),
  repeated: 'merged',
})

/** Stores a circle that another node has sent, and notes the time if a new membership of the account begins with it. */
export function putAsMember(
  batch: RecordBatch,
  account: Did,
  known: StoredCircle | undefined,
  circle: StoredCircle,
  now: number,
): void {
  batch.put(circles, circle.id, circle)
  const own = findMember(circle, account)
  if (own && own.since !== (known && findMember(known, account)?.since)) batch.put(joinTimes, circle.id, now)
}

/** By the id of a circle that the account deleted: the removal that each person was sent, for those who lose it in a restore. */
export const deletedCircles = defineCollection({
  name: 'circles.deleted',
  source: 'none',
  subject: { circle: 'key' },
  schema: z.object({ nonce: invitationBody.shape.nonce, versions: z.record(z.string(), count) }),
  merge: (older, newer) => ({ ...newer, versions: { ...older.versions, ...newer.versions } }),
  repeated: 'merged',
})

/** The highest wins. The hash decides between lists that two of the owner's computers gave the same version. */
export const pinRank = ({ version, posts }: PinList): string =>
  String(version).padStart(16, '0') + scopedId('circle-pins', ...posts).slice(0, 8)
/** By circle id. */
export const pinLists = defineCollection({
  name: 'circles.pins',
  source: 'none',
  subject: { circle: 'key' },
  schema: z.object({ list: pinsStatement.schema, signed: statement }),
  merge: highest(({ list }) => pinRank(list)),
})

/** By circle id: how many posts the owner held for this account when it joined. */
export const expectedPosts = defineCollection({
  name: 'circles.expected',
  source: 'none',
  subject: { circle: 'key' },
  schema: z.object({ posts: count, time }),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

export const circleIdOf = (owner: string, nonce: string): string => scopedId('circle', owner, nonce)
export const rosterHash = (members: readonly Member[]): string =>
  scopedId('circle-roster', ...activeMembers(members).map(({ id, role }) => `${id} ${role}`))
export const keyHash = (key: string): string => scopedId('circle-key', key)
export const registersHash = (members: readonly Member[]): string =>
  scopedId(
    'circle-registers',
    ...activeMembers(members).map(({ id, role, version, since }) => `${id} ${role} ${version} ${since}`),
  )
/** Names a circle's posts in reconciliation, and is the reason for which its messages are parked. */
export const circleScope = (id: string): string => `circle ${id}`
/** False after concurrent changes on two of the owner's devices, or while a member lacks an update. */
export const hasCurrentKey = (circle: StoredCircle): boolean =>
  circle.epoch.roster === rosterHash(circle.members) && invitedReaders(circle).length === (circle.epoch.invited?.length ?? 0)

/** Whether the list is held after a restore. It must then not be signed again or passed on, and an unknown circle may be a lost one. */
export const isFromBackup = (membership: Membership, account: Did, id: string): boolean =>
  membership.holdOn(account, id) === 'restored'

export const hasAccepted = async (records: RecordReader, id: string): Promise<boolean> =>
  Boolean((await records.get(invitations, id))?.accepted || (await records.get(circles, id)))

/**
 * A circle is stored only once the account has accepted, so an invited reader counts as having joined. But a list without its
 * owner holds only single changes, which came before the whole list.
 */
export const isParticipant = (circle: StoredCircle, account: Did): boolean =>
  can(findMember(circle, account), 'view') ||
  (findMember(circle, circle.owner) !== undefined && invitedReaders(circle).some(({ id }) => id === account))

export async function joinedCircle(records: RecordReader, account: Did, id: string): Promise<StoredCircle | undefined> {
  const circle = await records.get(circles, id)
  return circle && isParticipant(circle, account) ? circle : undefined
}
export const joinedCircles = async (records: RecordReader, account: Did): Promise<StoredCircle[]> =>
  (await records.all(circles)).map(({ value }) => value).filter((circle) => isParticipant(circle, account))

export async function ownedCircle(records: RecordReader, account: Did, id: string): Promise<StoredCircle> {
  const circle = await joinedCircle(records, account, id)
  if (!circle) throw new VivimError('not-found')
  if (circle.owner !== account) throw new VivimError('forbidden', 'Only the circle’s owner can do that.')
  return circle
}

/** Stores only the removals and demotions that `merge` would make, with the key of `epoch`. Returns false if there are none. */
export async function putReductions(
  batch: RecordBatch,
  id: string,
  { epoch, key }: { epoch: string; key: string },
  merge: (known: StoredCircle) => StoredCircle,
): Promise<boolean> {
  const known = await batch.get(circles, id)
  const reduced = known && withReductions(known, merge(known))
  if (!reduced) return false
  batch.put(circles, id, reduced)
  if (!(await batch.get(epochKeys, epochName(id, epoch)))) batch.put(epochKeys, epochName(id, epoch), { circle: id, key })
  return true
}

export async function forgetCircle(batch: RecordBatch, id: string): Promise<void> {
  const owner = (await batch.get(circles, id))?.owner ?? (await batch.get(invitations, id))?.from
  if (owner) batch.put(formerCircles, id, owner)
  batch.delete(circles, id)
  batch.delete(invitations, id)
  if (await batch.get(pinLists, id)) batch.delete(pinLists, id)
  if (await batch.get(expectedPosts, id)) batch.delete(expectedPosts, id)
  for (const { key } of await batch.all(epochKeys, id)) batch.delete(epochKeys, key)
  for (const { key } of await batch.all(joinProofs, id)) batch.delete(joinProofs, key)
  await forgetAnonymous(batch, id)
}
whenDeletionIsRepeated(circles, forgetCircle)
