/** The owner's side of a circle: it applies every change, makes the keys and informs the members. */

import { markProtective, storeIfRoom } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { isDid, Parked } from '../../network/delivery/index.ts'
import { givenNames, rememberNames } from '../people/index.ts'
import { anonymousPostsSince, sendAnonymous } from './anonymous/store.ts'
import type { Update } from './joining.ts'
import {
  CARDS_PER_MESSAGE,
  circleCards,
  circleCommand,
  circleInvite,
  circleRemoved,
  circleUpdate,
  rosterStatement,
} from './messages.ts'
import { notifyOfAnswer, notifyOfRemoval } from './notices.ts'
import { signedPins } from './pins.ts'
import { openLinksOf } from './roster.ts'
import {
  activeMembers,
  applyCommand,
  type Command,
  findMember,
  invitedReaders,
  isReduction,
  MAX_INVITED_READERS,
  type Member,
  mergeMembers,
  type StoredCircle,
} from './rules.ts'
import {
  type CirclesDeps,
  circleScope,
  circles,
  epochKeys,
  epochName,
  hasCurrentKey,
  isFromBackup,
  joinedCircles,
  joinProofs,
  keyHash,
  registersHash,
  rosterHash,
} from './store.ts'
import type { ChangeListener } from './types.ts'

/** The cards and profiles of one message stay below this, so that a large profile cannot make it fail. */
const CARDS_BYTES = 160 * 1024

const sizeOf = (parts: readonly Uint8Array[]): number => parts.reduce((sum, { length }) => sum + length, 0)
const idsOf = (members: readonly Member[]): Did[] => members.map(({ id }) => id)
/** Everyone who gets the key from the owner. */
const othersIn = (circle: StoredCircle): Member[] =>
  [...activeMembers(circle.members), ...invitedReaders(circle)].filter(({ id }) => id !== circle.owner)
const rotationTime = (circle: StoredCircle): number =>
  hasCurrentKey(circle) && !circle.unannounced ? circle.epoch.created + circle.settings.rotateDays * DAY : 0

/** The next update also announces a merge, which may hold a removal, unless the key was made for the current list. */
export const additionTo = (circle: StoredCircle): Addition => (rotationTime(circle) > 0 ? 'addition' : undefined)

const withoutAuthor = ({ by: _, ...member }: Member): Member => member
const withAuthor = (member: Member, owner: Did, from: string, { action }: Command): Member =>
  from !== owner && isDid(from) && (action === 'remove' || action === 'assign') ? { ...member, by: from } : withoutAuthor(member)

/** Lets the messages about a change wait for others, to share their mails. */
type Addition = 'addition' | undefined
/** What a `circle.command` can bring with it. */
type Attached = Partial<Record<'card' | 'proof' | 'signedProfile', Uint8Array | undefined>>

export interface Owner {
  /** Stores the circle under a new key, and sends all of it to the members. `addition`: the change takes nothing from anyone. */
  rotate(batch: RecordBatch, circle: Omit<StoredCircle, 'epoch'> & Partial<StoredCircle>, purpose?: Addition): Promise<void>
  /** Stores a changed register under a new key, and tells everyone concerned. */
  saveMember(batch: RecordBatch, before: StoredCircle, member: Member): Promise<void>
  sendInvitation(batch: RecordBatch, circle: StoredCircle, invited: Member, purpose?: Addition): void
  /** Sends a member the whole circle, or a former member their removal. Error: `not-found`. */
  sendAgain(account: Did, circle: string, who: string): Promise<void>
  /** Applies a command by `from`. Errors: those of `applyCommand`. */
  execute(account: Did, circle: string, from: string, command: Command, attached?: Attached): Promise<void>
  /** Replaces keys that are too old or were made for other members. Returns when the next one is due. */
  rotateDue(account: Did): Promise<number>
}

export function createOwner(
  context: ContextWith<'clock' | 'random' | 'records'>,
  { delivery, notifications, people, membership, reconcile }: CirclesDeps,
  changed: ChangeListener,
): Owner {
  /** Whether an invited person gets the key is decided when they are invited. */
  function nextReaders({ members, epoch }: Parameters<Owner['rotate']>[1], member?: Member): Member[] {
    const ids = new Set(idsOf(epoch?.invited ?? []))
    if (member?.began !== undefined && ids.size < MAX_INVITED_READERS) ids.add(member.id)
    return members.filter(({ id, state }) => state === 'invited' && ids.has(id))
  }

  async function withNewEpoch(
    batch: RecordBatch,
    circle: Parameters<Owner['rotate']>[1],
    member?: Member,
  ): Promise<StoredCircle> {
    const { owner, nonce, settings, members } = circle
    const key = Buffer.from(context.random(32)).toString('base64url')
    const number = (circle.epoch?.number ?? 0) + 1
    const created = context.clock.now()
    const invited = nextReaders(circle, member)
    const links = openLinksOf(circle, created)
    const epoch = {
      id: toBase32(context.random(16)),
      number,
      created,
      roster: rosterHash(members),
      ...(invited.length > 0 && { invited }),
      ...(links.length > 0 && { links }),
    }
    const body = { nonce, settings, epoch, key: keyHash(key), members: registersHash(members) }
    const signed = await delivery.sign(owner, rosterStatement, body)
    batch.put(epochKeys, epochName(circle.id, epoch.id), { circle: circle.id, key, signed })
    return { ...circle, epoch }
  }

  async function sendUpdate(
    batch: RecordBatch,
    circle: StoredCircle,
    to: readonly Member[],
    { only, purpose, ...forNewMember }: { only?: Member; purpose?: Addition } & Pick<Update, 'pins' | 'posts'> = {},
  ): Promise<void> {
    if (to.length === 0) return
    const { id, owner, nonce, settings, epoch, members } = circle
    const stored = await batch.get(epochKeys, epochName(id, epoch.id))
    if (!stored) throw new VivimError('unavailable', 'The circle’s key has not synced yet.')
    const body = {
      nonce,
      settings,
      epoch,
      key: stored.key,
      signed: stored.signed,
      // Naming who removed each former member would not leave room for the largest circle in one message.
      members: (only ? [only] : members).map((one) => (one.state === 'removed' ? withoutAuthor(one) : one)),
      complete: !only,
      ...forNewMember,
    }
    delivery.send(batch, owner, circleUpdate, body, idsOf(to), { purpose })
  }

  async function sendCards(
    batch: RecordBatch,
    { owner, nonce }: StoredCircle,
    of: readonly Member[],
    to: readonly Member[],
    purpose?: Addition,
  ): Promise<void> {
    if (to.length === 0) return
    for (let at = 0; at < of.length; at += CARDS_PER_MESSAGE) {
      const ids = idsOf(of.slice(at, at + CARDS_PER_MESSAGE))
      // The owner's card comes with the message itself.
      const contacts = await Promise.all(ids.filter((id) => id !== owner).map((id) => delivery.contact(owner, id)))
      const cards = contacts.flatMap((contact) => (contact ? [contact.bytes] : []))
      const names = await givenNames(people, owner, ids)
      const profiles: Uint8Array[] = []
      for (const id of ids) {
        const profile = await people.signedProfiles.find(batch, owner, id)
        if (profile && sizeOf([...cards, ...profiles, profile]) <= CARDS_BYTES) profiles.push(profile)
      }
      delivery.send(batch, owner, circleCards, { nonce, cards, names, profiles }, idsOf(to), { purpose })
    }
  }

  async function rotate(batch: RecordBatch, before: Parameters<Owner['rotate']>[1], purpose?: Addition): Promise<void> {
    if (before.epoch && isFromBackup(membership, before.owner, before.id)) throw new VivimError('members-awaited')
    const { unannounced = [], ...rest } = before
    const circle = await withNewEpoch(batch, rest)
    batch.put(circles, circle.id, circle)
    await sendUpdate(batch, circle, othersIn(circle), { purpose })
    for (const who of unannounced) if (findMember(circle, who)?.state === 'removed') await refresh(batch, circle, who)
  }

  function sendInvitation(batch: RecordBatch, circle: StoredCircle, { id, role, version }: Member, purpose?: Addition): void {
    const { owner, nonce, settings } = circle
    const memberCount = activeMembers(circle.members).length
    if (role !== 'owner')
      delivery.send(batch, owner, circleInvite, { nonce, settings, role, version, memberCount }, [id], { purpose })
  }

  async function sendWhole(batch: RecordBatch, circle: StoredCircle, member: Member): Promise<void> {
    const others = circle.members.filter(({ id, state }) => id !== member.id && state !== 'removed')
    // The cards are queued first, so that they leave in the mail of the update, which is sent at once.
    await sendCards(batch, circle, others, [member], 'addition')
    const heads = await reconcile.heads(circle.owner, circleScope(circle.id), circle.settings.history ? 0 : member.since)
    const posts = heads.filter(({ removed }) => !removed).length
    const pins = await signedPins(delivery, batch, circle.owner, circle)
    await sendUpdate(batch, circle, [member], { ...(pins && { pins }), ...(posts > 0 && { posts }) })
  }

  async function saveMember(batch: RecordBatch, before: StoredCircle, member: Member): Promise<void> {
    const merged = { ...before, members: mergeMembers(before.members, [member]) }
    if (isFromBackup(membership, before.owner, before.id)) {
      // A new list would replace the members' proof of later ones, so they get it when the hold ends.
      batch.put(circles, merged.id, merged)
      return void delivery.send(batch, merged.owner, circleRemoved, { nonce: merged.nonce, version: member.version }, [member.id])
    }
    const circle = await withNewEpoch(batch, merged, member)
    batch.put(circles, circle.id, circle)
    const { id, state, version, by } = member
    const readers = othersIn(circle)
    const others = readers.filter((other) => other.id !== id)
    const purpose = isReduction(findMember(before, id), member) ? undefined : additionTo(before)
    if (state === 'invited') sendInvitation(batch, circle, member)
    if (state === 'removed') delivery.send(batch, circle.owner, circleRemoved, { nonce: circle.nonce, version, by }, [id])
    else await sendCards(batch, circle, [member], others, purpose)
    await sendUpdate(batch, circle, others, { only: member, purpose })
    if (idsOf(readers).includes(id)) await sendWhole(batch, circle, member)
    if (state === 'active' && findMember(before, id)?.state !== 'active')
      for (const post of await anonymousPostsSince(batch, circle.id, member.since))
        sendAnonymous(delivery, batch, circle, post, [id])
  }

  /** Sends a member the whole circle, and tells a former member of their removal. */
  async function refresh(batch: RecordBatch, circle: StoredCircle, who: string): Promise<void> {
    const member = findMember(circle, who)
    if (!member || member.state === 'invited') throw new VivimError('not-found')
    if (member.state === 'removed')
      return void delivery.send(
        batch,
        circle.owner,
        circleRemoved,
        { nonce: circle.nonce, version: member.version, by: member.by },
        [who],
      )
    await sendWhole(batch, circle, member)
  }

  const apply: Owner['execute'] = async (account, id, from, command, { card, proof, signedProfile } = {}) => {
    const before = await context.records(account).update(async (batch) => {
      const circle = await batch.get(circles, id)
      if (circle?.owner !== account) throw new VivimError('not-found')
      const member = applyCommand(circle, from, command)
      // Anyone can leave, and the owner can remove. Other changes would hand a new key to a list that may be out of date.
      const isAlwaysAllowed = command.action === 'leave' || (from === account && command.action === 'remove')
      if (isFromBackup(membership, account, id) && !isAlwaysAllowed) throw new VivimError('members-awaited')
      if (member && isReduction(findMember(circle, member.id), member)) markProtective()
      if (card) await delivery.learn(account, card)
      if (proof && command.action === 'accept') batch.put(joinProofs, `${id}/${from}`, { circle: id, proof })
      if (member && command.action === 'accept') people.signedProfiles.keep(batch, member.id, signedProfile)
      if (member?.state === 'removed') batch.delete(joinProofs, `${id}/${member.id}`)
      if (member) await saveMember(batch, circle, withAuthor(member, account, from, command))
      // A member who accepts again may have lost the circle.
      else if (command.action === 'accept') await refresh(batch, circle, from)
      return circle
    })
    await notifyOfAnswer(notifications, before, from, command)
    await notifyOfRemoval({ notifications, people }, before, from, command)
    delivery.unpark(account, circleScope(id))
    await changed(account, { isJoin: command.action === 'invite' || command.action === 'accept' })
  }

  async function execute(...call: Parameters<Owner['execute']>): Promise<void> {
    const [account, , from, { action }] = call
    if (from === account) return await apply(...call)
    if (await storeIfRoom(() => apply(...call), 'control')) return
    // If an invitation or a promotion waited for room, it would undo a removal that was sent after it.
    throw action === 'accept'
      ? new VivimError('quota-exceeded')
      : new VivimError('forbidden', 'The circle’s owner is out of storage.')
  }

  async function parkIfHeld(account: Did, id: string): Promise<void> {
    if (isFromBackup(membership, account, id) && (await context.records(account).get(circles, id)))
      throw new Parked(circleScope(id))
  }
  delivery.on(circleCommand, async ({ account, from, body }) => {
    const isLeaving = body.command.action === 'leave'
    if (!isLeaving) await parkIfHeld(account, body.circle)
    const { command, name } = body
    const circle = name && (await context.records(account).get(circles, body.circle))
    if (name && circle && command.action === 'invite' && applyCommand(circle, from, command))
      await rememberNames(people, account, [{ ...name, id: command.who }])
    await execute(account, body.circle, from, body.command, body)
    // A former member never confirms the list, so the hold must not wait for them.
    if (isLeaving && isDid(from)) await membership.confirm(account, body.circle, from)
  })

  return {
    async sendAgain(account, id, who) {
      await parkIfHeld(account, id)
      await context.records(account).update(async (batch) => {
        const circle = await batch.get(circles, id)
        if (circle?.owner !== account) throw new VivimError('not-found')
        await refresh(batch, circle, who)
      })
    },
    rotate,
    execute,
    saveMember,
    sendInvitation,
    async rotateDue(account) {
      const records = context.records(account)
      const owned = (await joinedCircles(records, account)).filter(
        ({ id, owner }) => owner === account && !isFromBackup(membership, account, id),
      )
      const isDue = (circle: StoredCircle): boolean => rotationTime(circle) <= context.clock.now()
      for (const { id } of owned.filter(isDue))
        await records.update(async (batch) => {
          const circle = await batch.get(circles, id)
          if (circle && isDue(circle)) await rotate(batch, circle)
        })
      return Math.min(...owned.map(rotationTime))
    },
  }
}
