/**
 * Members pass on the owner's signed member list and its key, so that a circle works while its owner is offline, and a
 * restored owner gets its own later lists back. A member gives them only to accounts that the list names.
 */

import { storeMembership } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { circleCommand, circleRemoved, joinStatement, rosterStatement, type SignedEpoch } from './messages.ts'
import { notifyOfRole } from './notices.ts'
import type { Offers } from './offers.ts'
import { activeMembers, can, findMember, invitedReaders, type StoredCircle, withLostRoster, withNewerRoster } from './rules.ts'
import {
  type CirclesDeps,
  circleIdOf,
  circleScope,
  circles,
  epochKeys,
  epochName,
  formerCircles,
  hasAccepted,
  hasCurrentKey,
  type Invitation,
  invitations,
  isFromBackup,
  joinedCircle,
  joinProofs,
  keyHash,
  putAsMember,
  putReductions,
  registersHash,
} from './store.ts'

const DEPARTURES_PER_CIRCLE_AND_HOUR = 30
export const CARDS_PER_ANSWER = 100
const CARD_BYTES_PER_ANSWER = 300 * 1024

export interface PassingOnDeps extends CirclesDeps {
  offers: Offers<Invitation>
  changed(account: Did): Promise<void>
}

/** The others who joined after an epoch. The newest come first, because `peer` is least likely to know them. */
export const newestMembers = (circle: StoredCircle, peer: string, after: number): Did[] =>
  [...activeMembers(circle.members), ...invitedReaders(circle)]
    .filter(({ id, since, began = since }) => id !== peer && began > after)
    .sort((a, b) => b.since - a.since)
    .slice(0, CARDS_PER_ANSWER)
    .map(({ id }) => id)

export function createPassingOn(context: ContextWith<'clock' | 'records'>, deps: PassingOnDeps) {
  const { records, clock } = context
  const { delivery, membership, reconcile, offers, changed } = deps
  const maySend = createRateLimiter(clock, DEPARTURES_PER_CIRCLE_AND_HOUR)

  /** Error: `not-a-member`, also for an unknown circle. */
  async function sharedCircle(account: Did, id: string, peer: string): Promise<StoredCircle> {
    const circle = await joinedCircle(records(account), account, id)
    if (!circle || !can(findMember(circle, peer), 'view')) throw new VivimError('not-a-member')
    return circle
  }

  /** Undefined if the epoch is unsigned, not `after` that number or older than the peer's membership, or this node's list is incomplete. */
  async function offerOf(
    account: Did,
    circle: StoredCircle,
    epoch: string,
    peer: string,
    after = 0,
  ): Promise<SignedEpoch | undefined> {
    const { key, signed } = (await records(account).get(epochKeys, epochName(circle.id, epoch))) ?? {}
    if (!key || !signed || !hasCurrentKey(circle) || (isFromBackup(membership, account, circle.id) && peer !== circle.owner))
      return undefined
    const { body } = (await delivery.verify(account, rosterStatement, signed).catch(ignoreInvalid)) ?? {}
    if (!body || body.epoch.number <= after || body.epoch.number < (findMember(circle, peer)?.since ?? Infinity)) return undefined
    if (body.members !== registersHash(circle.members)) return { signed, key }
    const joined = (await records(account).get(joinProofs, `${circle.id}/${peer}`))?.proof
    return { signed, key, members: activeMembers(circle.members), joined }
  }

  /** A circle that this node does not know is taken only if the account provably made it or joined it. */
  async function hasJoined(
    batch: RecordBatch,
    account: Did,
    circle: StoredCircle,
    proof: Uint8Array | undefined,
  ): Promise<boolean> {
    const invitation = await batch.get(invitations, circle.id)
    if (invitation?.accepted) return (findMember(circle, account)?.version ?? 0) > invitation.version
    const backup = reconcile.restoredFrom(account)
    if (backup === undefined || !isFromBackup(membership, account, circle.id)) return false
    if (circle.owner === account) return circle.epoch.created > backup
    const joined = proof && (await delivery.verify(account, joinStatement, proof).catch(ignoreInvalid))
    return joined?.from === account && joined.body.circle === circle.id && joined.time > backup
  }

  /** Error: `proof-invalid`. */
  async function adopt(account: Did, from: Did, { signed, key, members, joined }: SignedEpoch): Promise<void> {
    const { from: owner, body } = await delivery.verify(account, rosterStatement, signed)
    const isWhole = !members || (members.every(({ state }) => state === 'active') && registersHash(members) === body.members)
    if (body.key !== keyHash(key) || !isWhole) throw new VivimError('proof-invalid')
    const { nonce, settings, epoch } = body
    const id = circleIdOf(owner, nonce)
    const received = members && { id, owner, nonce, settings, epoch, members }
    async function store(batch: RecordBatch): Promise<boolean> {
      const known = await batch.get(circles, id)
      const hadKey = (await batch.get(epochKeys, epochName(id, epoch.id))) !== undefined
      const isMember = received && findMember(received, account)
      if (!known && !(isMember && (await hasJoined(batch, account, received, joined)))) return false
      if (!hadKey) batch.put(epochKeys, epochName(id, epoch.id), { circle: id, key, signed })
      if (!isMember) return true
      if (!known) putAsMember(batch, account, known, received, clock.now())
      else if (owner !== account) {
        const completes = epoch.id === known.epoch.id && !hasCurrentKey(known)
        if (epoch.number > known.epoch.number || completes)
          putAsMember(batch, account, known, withNewerRoster(known, received), clock.now())
      } else if (!hadKey) {
        const merged = withLostRoster(known, received)
        // Two lists with one number: no key fits both, so the next rotation sends everyone the merged list.
        const isFork = epoch.number === known.epoch.number
        batch.put(circles, id, isFork ? { ...merged, epoch: { ...merged.epoch, roster: epoch.id } } : merged)
        // The outbox that would have repeated these removals is lost.
        for (const { id: who, state, version } of merged.members)
          if (state === 'removed' && findMember(known, who)?.state !== 'removed')
            delivery.send(batch, account, circleRemoved, { nonce, version }, [who])
      }
      return true
    }
    async function storeRemovals(): Promise<void> {
      if (!received || owner === account || !findMember(received, account)) return
      const merge = (known: StoredCircle) => (epoch.number > known.epoch.number ? withNewerRoster(known, received) : known)
      if (await records(account).update((batch) => putReductions(batch, id, { epoch: epoch.id, key }, merge)))
        await changed(account)
    }
    const before = await records(account).get(circles, id)
    const isTaken = await storeMembership(() => records(account).update(store), storeRemovals)
    if (!isTaken) return received && from === owner ? await offerAgain(account, received) : undefined
    await notifyOfRole(deps.notifications, account, before, await records(account).get(circles, id))
    await offers.delete(account, id)
    delivery.unpark(account, circleScope(id))
    await changed(account)
  }

  /** Without proof that the account joined, the owner's list is only an invitation. */
  async function offerAgain(account: Did, circle: StoredCircle): Promise<void> {
    const { id, nonce, settings, owner, members } = circle
    const own = findMember(circle, account)
    if (!own || own.role === 'owner' || (await offers.get(account, id)) || (await deps.people.isBlocked(account, owner))) return
    // A restored account may have joined again since its backup.
    if (reconcile.restoredFrom(account) === undefined && (await records(account).get(formerCircles, id))) return
    const invitation = { id, nonce, settings, role: own.role, memberCount: members.length, version: own.version - 1 }
    await offers.put(account, { ...invitation, from: owner, time: clock.now(), accepted: false })
  }

  async function cardsOf(account: Did, circle: StoredCircle, peer: string, after: number): Promise<Uint8Array[]> {
    const cards: Uint8Array[] = []
    let size = 0
    for (const id of newestMembers(circle, peer, after)) {
      const card = (await delivery.contact(account, id))?.bytes
      size += card?.length ?? 0
      if (card && size <= CARD_BYTES_PER_ANSWER) cards.push(card)
    }
    return cards
  }
  async function learnCards(account: Did, cards: readonly Uint8Array[]): Promise<void> {
    for (const card of cards) await delivery.learn(account, card).catch(ignoreInvalid)
  }

  /** An owner who still lists a former member has lost their departure in a restore. */
  async function leaveAgain(account: Did, owner: Did, id: string): Promise<void> {
    if ((await records(account).get(formerCircles, id)) !== owner || (await offers.get(account, id))) return
    await records(account).update(async (batch) => {
      if (!(await hasAccepted(batch, id)) && maySend(account, id))
        delivery.send(batch, account, circleCommand, { circle: id, command: { action: 'leave' } }, [owner])
    })
  }

  /** Whether another member's epoch shows a list that this node lacks. */
  async function isBehind(account: Did, id: string, theirs: { number: number; id: string }): Promise<boolean> {
    const known = await records(account).get(circles, id)
    if (!known) return isFromBackup(membership, account, id) || (await hasAccepted(records(account), id))
    if (theirs.number > known.epoch.number) return true
    return known.owner === account && !(await records(account).get(epochKeys, epochName(id, theirs.id)))
  }

  return { sharedCircle, offerOf, adopt, cardsOf, learnCards, leaveAgain, isBehind }
}

function ignoreInvalid(error: unknown): undefined {
  if (!isVivimError(error, 'proof-invalid', 'record-invalid', 'record-expired')) throw error
}
