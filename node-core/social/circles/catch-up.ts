/** What circles hold and supply when contacts catch up: the member list, its keys and the members' cards. */

import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { count, did } from '../../contract/api/fields.ts'
import type { Did } from '../../contract/ids.ts'
import { circleId } from '../../contract/social/policy.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Group } from '../membership/index.ts'
import { givenName, givenNames, rememberNames } from '../people/index.ts'
import { type Answered, type Asked, MAX_SUBJECTS } from '../reconcile/index.ts'
import { circleRemoved, type SignedEpoch, signedEpoch, statement } from './messages.ts'
import type { Owner } from './owner.ts'
import { CARDS_PER_ANSWER, createPassingOn, newestMembers, type PassingOnDeps } from './passing-on.ts'
import { phoneMembers, phoneMembersOf } from './phone-members.ts'
import { readersIn } from './roster.ts'
import { activeMembers, can, findMember, type StoredCircle } from './rules.ts'
import {
  circleScope,
  circles,
  deletedCircles,
  epochKeys,
  epochName,
  hasCurrentKey,
  isFromBackup,
  joinedCircles,
  waitingChanges,
} from './store.ts'
import { waitingIn } from './waiting.ts'

/** A restored owner's mark for an unconfirmed list. It differs from every member's mark, so they compare their lists. */
const HELD_MARK = 'held'
/** The reasons for a hold, as the wire names them. */
const doubts = { restored: 'restored', away: 'outdated', none: undefined } as const
const EARLIER_KEYS = 20
const UPDATES_PER_MEMBER_AND_HOUR = 3

/** Which list a node has. `doubt`: it comes from a backup, or the mail about a removal may have expired. */
const version = z.object({
  circle: circleId,
  number: count,
  id: z.string().max(64),
  doubt: z.enum(['restored', 'outdated']).optional(),
  /** Those whose removal waits for the owner. */
  removing: z.array(did).max(MAX_SUBJECTS).optional(),
})
/** `isWhole` is false if an update to the list is missing. `wanted` names the epochs of parked posts. */
const heldCircle = version.extend({ isWhole: z.boolean(), wanted: z.array(circleId).max(EARLIER_KEYS) })
const part = z.union([
  signedEpoch,
  version.extend({ cards: z.array(statement).max(CARDS_PER_ANSWER), names: z.array(givenName).max(CARDS_PER_ANSWER) }),
  /** The same for a circle that the answering node does not know. */
  z.object({ circle: circleId, refused: z.literal('not-a-member') }),
])
type Version = z.output<typeof version>
type HeldCircle = z.output<typeof heldCircle>
type Part = z.output<typeof part>

/** Asks the sender of a post, the owner and other members for an epoch that this node lacks. */
export type AskForKey = (account: Did, circle: string, epoch: string, from: Did) => Promise<void>

const othersIn = (circle: StoredCircle, account: Did): Did[] =>
  activeMembers(circle.members).flatMap(({ id }) => (id === account ? [] : id))
const groupOf = (circle: StoredCircle, account: Did): Group => ({
  id: circle.id,
  kind: 'circle',
  name: circle.settings.name,
  owner: circle.owner,
  others: othersIn(circle, account),
  scope: circleScope(circle.id),
  removers: circle.members.flatMap((member) => (member.id !== account && can(member, 'remove') ? member.id : [])),
})

const unknownCircle = (circle: string): HeldCircle => ({ circle, number: 0, id: '', isWhole: false, wanted: [] })

export function catchUpCircles(context: ContextWith<'clock' | 'records'>, deps: PassingOnDeps & { owner: Owner }): AskForKey {
  const { records, clock } = context
  const { delivery, membership, reconcile, people, owner } = deps
  const lists = createPassingOn(context, deps)
  /** By account: the epochs that parked posts named, and who sent those. Parked posts are tried again at each start. */
  const gaps = new LRUCache<Did, { circle: string; epoch: string; from: Did }[]>(entryLimit(1000))
  const mayUpdate = createRateLimiter(clock, UPDATES_PER_MEMBER_AND_HOUR)
  const find = (account: Did, id: string): Promise<StoredCircle | undefined> => records(account).get(circles, id)
  const hasKey = async (account: Did, id: string, epoch: string): Promise<boolean> =>
    (await records(account).get(epochKeys, epochName(id, epoch))) !== undefined
  const sharedWith = async (account: Did, peer: Did): Promise<StoredCircle[]> =>
    (await joinedCircles(records(account), account)).filter((circle) => can(findMember(circle, peer), 'view'))

  const removingIn = async (account: Did, circle: StoredCircle): Promise<Did[]> =>
    (await waitingIn(records(account), circle)).flatMap(({ command }) => (command.action === 'remove' ? command.who : []))

  async function versionOf(account: Did, peer: Did, circle: StoredCircle): Promise<Version> {
    const { id, epoch } = circle
    const doubt = doubts[membership.doubtOn(account, id) ?? 'none']
    const removing = (await removingIn(account, circle)).filter((who) => who !== peer).slice(0, MAX_SUBJECTS)
    return { circle: id, number: epoch.number, id: epoch.id, doubt, removing }
  }

  async function confirm({ account, peer, time }: Answered, theirs: Version): Promise<void> {
    const circle = await find(account, theirs.circle)
    // A list from a backup confirms nothing, except to the owner, who may have nobody else to ask.
    if (!circle || theirs.number === 0 || (theirs.doubt === 'restored' && circle.owner !== account)) return
    const removing = await removingIn(account, circle)
    // A restored owner applies the waiting removals only after its hold.
    const lacksRemoval =
      !(circle.owner === account && isFromBackup(membership, account, circle.id)) &&
      theirs.removing?.some((who) => !removing.includes(who) && can(findMember(circle, who), 'view'))
    const isSure = !theirs.doubt && theirs.id === circle.epoch.id && !removing.includes(peer)
    const answer = lacksRemoval || (await lists.isBehind(account, circle.id, theirs)) ? 'newer' : isSure ? 'sure' : 'unsure'
    await membership.confirm(account, circle.id, peer, { time, answer })
  }

  /** Has the owner's node send its ordinary update, or repeat a removal. */
  async function updateAsOwner({ account, peer }: Asked, { id, owner: ownedBy }: StoredCircle): Promise<void> {
    if (ownedBy === account && !isFromBackup(membership, account, id) && mayUpdate(account, id + peer))
      await owner.sendAgain(account, id, peer)
  }

  /** The keys of parked posts, and of those that may still be on their way. */
  async function* earlierKeys({ account, peer }: Asked, circle: StoredCircle, theirs: HeldCircle): AsyncIterable<SignedEpoch> {
    const hasSkipped = circle.epoch.number > theirs.number + 1
    const { items = [] } = hasSkipped ? await records(account).list(epochKeys, { group: circle.id, limit: EARLIER_KEYS }) : {}
    const latest = items.map(({ key }) => key.slice(epochName(circle.id, '').length))
    for (const epoch of new Set([...theirs.wanted, ...latest.filter((id) => id !== circle.epoch.id)])) {
      const offer = await lists.offerOf(account, circle, epoch, peer, theirs.wanted.includes(epoch) ? 0 : theirs.number)
      if (offer) yield { signed: offer.signed, key: offer.key }
    }
  }

  async function* supplyList(asked: Asked, circle: StoredCircle, theirs: HeldCircle): AsyncIterable<Part> {
    const { account, peer } = asked
    const { epoch } = circle
    const isOwner = peer === circle.owner
    // A restored owner may have lost a list whose number it has since used again.
    const lacksList = theirs.id === epoch.id ? !theirs.isWhole : theirs.number <= epoch.number || (isOwner && asked.isRestored)
    const offer = lacksList ? await lists.offerOf(account, circle, epoch.id, peer) : undefined
    if (offer) yield offer
    if (lacksList && !offer?.members) await updateAsOwner(asked, circle)
    // An owner tells a lost list by its key being unknown, so it gets no key without its list unless a post needs it.
    yield* earlierKeys(asked, circle, isOwner ? { ...theirs, number: epoch.number } : theirs)
    // This part alone would cost a mail that tells the peer nothing. Someone who stays away will need it to end a hold.
    if (!offer && !theirs.doubt && !asked.isRenewed) return
    const after = offer ? (theirs.isWhole ? theirs.number : 0) : Infinity
    const names = await givenNames(people, account, newestMembers(circle, peer, after))
    yield { ...(await versionOf(account, peer, circle)), names, cards: await lists.cardsOf(account, circle, peer, after) }
  }

  async function repeatDeletion({ account, peer }: Asked, id: string): Promise<void> {
    const { nonce, versions } = (await records(account).get(deletedCircles, id)) ?? {}
    const version = versions?.[peer]
    if (nonce && version && mayUpdate(account, id + peer))
      await records(account).update((batch) => delivery.send(batch, account, circleRemoved, { nonce, version }, [peer]))
  }

  async function refuse(asked: Asked, { circle: id, doubt }: HeldCircle): Promise<Part> {
    const { account, peer } = asked
    const circle = await find(account, id)
    if (circle && findMember(circle, peer)?.state === 'removed') await updateAsOwner(asked, circle)
    if (!circle) await repeatDeletion(asked, id)
    // If both nodes were restored, this one may have joined again since its backup.
    if (!circle && !(doubt === 'restored' && isFromBackup(membership, account, id))) await lists.leaveAgain(account, peer, id)
    return { circle: id, refused: 'not-a-member' }
  }

  reconcile.addTopic({
    name: 'circles',
    passesBlock: true,
    holdings: z.array(heldCircle).max(MAX_SUBJECTS),
    part,
    nothing: [],
    peers: async (account) => (await joinedCircles(records(account), account)).flatMap((circle) => othersIn(circle, account)),
    async marks(account, peer) {
      const marks = new Map<string, string>()
      for (const { id, owner, epoch } of await sharedWith(account, peer))
        if (peer === owner || !isFromBackup(membership, account, id)) marks.set(id, `${epoch.number} ${epoch.id}`)
        else if (owner === account) marks.set(id, HELD_MARK)
      return marks
    },
    async holds({ account, peer }) {
      const held = new Map<string, HeldCircle>()
      for (const circle of await sharedWith(account, peer))
        held.set(circle.id, { ...(await versionOf(account, peer, circle)), isWhole: hasCurrentKey(circle), wanted: [] })
      for (const { circle, epoch, from } of gaps.get(account) ?? []) {
        // The sender of a post may be a member whom this node does not know yet.
        if (from === peer && !held.has(circle)) held.set(circle, unknownCircle(circle))
        if (!(await hasKey(account, circle, epoch))) held.get(circle)?.wanted.push(epoch)
      }
      return [...held.values()].slice(0, MAX_SUBJECTS)
    },
    async *supply(asked, theirs) {
      const named = new Map(theirs.map((one) => [one.circle, one]))
      for (const circle of await sharedWith(asked.account, asked.peer)) {
        const known = named.get(circle.id)
        named.delete(circle.id)
        if (known) await confirm(asked, known)
        // The end of a hold can replace the key.
        const current = (await find(asked.account, circle.id)) ?? circle
        // A member who does not name the circle may never have received the owner's reply to their invite.
        if (known || asked.isRestored || circle.owner === asked.account)
          yield* supplyList(asked, current, known ?? unknownCircle(circle.id))
      }
      for (const unshared of named.values()) yield await refuse(asked, unshared)
    },
    async take(answered, given) {
      const { account, peer } = answered
      if ('signed' in given) return await lists.adopt(account, peer, given)
      // Only the owner's own message ends a membership.
      if ('refused' in given) return
      const circle = (await sharedWith(account, peer)).find(({ id }) => id === given.circle)
      if (!circle) return
      await lists.learnCards(account, given.cards)
      await rememberNames(
        people,
        account,
        given.names.filter(({ id }) => findMember(circle, id)),
      )
      await confirm(answered, given)
    },
  })

  membership.addGroups({
    kind: 'circle',
    groups: async (account) => (await joinedCircles(records(account), account)).map((circle) => groupOf(circle, account)),
    find: (account, id) =>
      records(account).cached([circles, waitingChanges, phoneMembers], `readers ${id}`, async () => {
        const circle = await find(account, id)
        if (!circle) return undefined
        const readers = readersIn(circle, new Set(await removingIn(account, circle)))
        const phones = await phoneMembersOf(records(account), id)
        return { ...groupOf(circle, account), readers: new Set([...readers.map((one) => one.id), ...phones.keys()]) }
      }),
    async resume(account, { id }) {
      await owner.rotateDue(account)
      delivery.unpark(account, circleScope(id))
      await deps.changed(account)
    },
  })

  return async (account, id, epoch, from) => {
    const others = (gaps.get(account) ?? []).filter((gap) => gap.epoch !== epoch || gap.from !== from)
    gaps.set(account, [...others, { circle: id, epoch, from }].slice(-EARLIER_KEYS))
    async function isOpen(): Promise<boolean> {
      const circle = await find(account, id)
      return !circle || !hasCurrentKey(circle) || !(await hasKey(account, id, epoch))
    }
    reconcile.requestCircle(account, id, { author: from, reason: epochName(id, epoch), isOpen })
  }
}
