/** A member's side of a circle. Each handler derives the circle's id from the sender, so only the owner can affect it. */

import { storeMembership } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { rememberNames } from '../people/index.ts'
import type { AskForKey } from './catch-up.ts'
import { createJoining, type FromOwner, type Joining, type Update } from './joining.ts'
import { circleCards, circleInvite, circleRemoved, circleUpdate, DELETED_VERSION } from './messages.ts'
import { notifyOfRole } from './notices.ts'
import type { Offers } from './offers.ts'
import { takePins } from './pins.ts'
import { can, findMember, mergeCircles, type StoredCircle, storedCircle } from './rules.ts'
import {
  type CirclesDeps,
  circleIdOf,
  circleScope,
  circles,
  epochKeys,
  epochName,
  expectedPosts,
  forgetCircle,
  hasAccepted,
  hasCurrentKey,
  type Invitation,
  invitations,
  isParticipant,
  putAsMember,
  putReductions,
} from './store.ts'

export function receiveFromOwners(
  context: ContextWith<'clock' | 'records' | 'sharedRows' | 'storage'>,
  { delivery, people, notifications, membership, reconcile }: CirclesDeps,
  offers: Offers<Invitation>,
  changed: (account: Did) => Promise<void>,
  askForList: AskForKey,
): Joining {
  const joining = createJoining(context, people, offers, {
    apply: (account, message) =>
      'update' in message
        ? applyUpdate(account, message.from, message.update, message.time)
        : applyCards(account, message).then(() => false),
    changed(account, id) {
      delivery.unpark(account, circleScope(id))
      return changed(account)
    },
  })

  /** The version of the account's own register, or 0. */
  async function knownVersion(account: Did, id: string): Promise<number> {
    const circle = await context.records(account).get(circles, id)
    return (circle && findMember(circle, account)?.version) ?? (await offers.get(account, id))?.version ?? 0
  }
  async function forget(account: Did, id: string): Promise<void> {
    await context.records(account).update((batch) => forgetCircle(batch, id))
    await offers.delete(account, id)
    reconcile.forgetScope(account, circleScope(id))
    delivery.unpark(account, circleScope(id))
    await changed(account)
  }

  const exclusive = createLocks()
  /** An invitation from a mailbox and its withdrawal can arrive at the same time. */
  const onInTurn: typeof delivery.on = (kind, handle) =>
    delivery.on(kind, (message) => exclusive(`${message.account} ${message.from}`, async () => await handle(message)))

  onInTurn(circleInvite, async ({ account, from, time, body }) => {
    if (!isDid(from) || (await people.isBlocked(account, from))) return
    const id = circleIdOf(from, body.nonce)
    if (await offers.isWithdrawn(account, id, { version: body.version, time })) return
    if (body.version <= (await knownVersion(account, id)) || (await offers.get(account, id))?.accepted) return
    const known = await context.records(account).get(circles, id)
    // The account has accepted, and the owner had not heard of it yet.
    if (known && findMember(known, account)?.state === 'invited') return
    // The invitation overtook the removal that came before it.
    if (known) await forget(account, id)
    await offers.put(account, { ...body, id, from, time: context.clock.now(), accepted: false })
    // Remove an earlier invitation's notification first, or the new one would be dropped as a duplicate.
    await notifications.retractAll(account, id)
    await notifications.notify(account, { kind: 'circle-invite', from, subject: id, text: body.settings.name })
  })

  delivery.on(circleCards, async ({ account, from, id, time, body }) => {
    if (isDid(from)) await joining.receive(account, { id, from, time, circle: circleIdOf(from, body.nonce), cards: body })
  })
  delivery.on(circleUpdate, async ({ account, from, id, time, body }) => {
    if (isDid(from)) await joining.receive(account, { id, from, time, circle: circleIdOf(from, body.nonce), update: body })
  })

  async function applyCards(
    account: Did,
    { cards: { cards, names = [], profiles = [] } }: Extract<FromOwner, { cards: unknown }>,
  ): Promise<void> {
    for (const card of cards)
      await delivery.learn(account, card).catch(ignoreErrors('record-invalid', 'record-expired', 'proof-invalid'))
    await people.signedProfiles.learn(account, profiles)
    await rememberNames(people, account, names)
  }

  async function applyUpdate(
    account: Did,
    from: Did,
    { key, complete, signed, pins, posts, ...state }: Update,
    time: number,
  ): Promise<boolean> {
    const records = context.records(account)
    const id = circleIdOf(from, state.nonce)
    const received = { ...state, id, owner: from }
    function merge(known: StoredCircle | undefined): StoredCircle {
      const replaces =
        !known ||
        (complete && (state.epoch.number > known.epoch.number || (state.epoch.id === known.epoch.id && !hasCurrentKey(known))))
      return mergeCircles(replaces ? received : known, received)
    }
    async function store(batch: RecordBatch): Promise<StoredCircle | undefined> {
      if (!(await hasAccepted(batch, id))) return undefined
      const known = await batch.get(circles, id)
      const circle = merge(known)
      // A list from an earlier membership must not pass for the answer to this invitation.
      const own = findMember(circle, account)
      if (!known && own?.state === 'active' && own.version <= ((await batch.get(invitations, id))?.version ?? 0)) return undefined
      if (!storedCircle.safeParse(circle).success) throw new VivimError('too-large')
      putAsMember(batch, account, known, circle, context.clock.now())
      batch.put(epochKeys, epochName(id, state.epoch.id), { circle: id, key, signed })
      if (posts) batch.put(expectedPosts, id, { posts, time: context.clock.now() })
      return circle
    }
    const before = await records.get(circles, id)
    const stored = await storeMembership(
      () => records.update(store),
      async () => {
        if (await records.update((batch) => putReductions(batch, id, { epoch: state.epoch.id, key }, merge)))
          await changed(account)
      },
    )
    await notifyOfRole(notifications, account, before, stored)
    if (stored && pins) await takePins(context, delivery, account, pins).catch(ignoreErrors('proof-invalid', 'forbidden'))
    if (stored && !complete && !hasCurrentKey(stored)) await askForList(account, id, stored.epoch.id, from)
    if (!stored || !isParticipant(stored, account)) return false
    if (can(findMember(stored, account), 'view')) await offers.delete(account, id)
    // Only a new message confirms the list. One that waited in the mailbox may be followed by a removal.
    if (complete) await membership.confirm(account, id, from, { time })
    return true
  }

  onInTurn(circleRemoved, async ({ account, from, time, body }) => {
    const id = circleIdOf(from, body.nonce)
    await offers.noteWithdrawal(account, id, { version: body.version, time })
    const version = await knownVersion(account, id)
    if (version === 0 || body.version < version) return
    const circle = await context.records(account).get(circles, id)
    await notifications.retractAll(account, id)
    const kind = body.version === DELETED_VERSION ? 'circle-deleted' : 'circle-removed'
    if (circle) await notifications.notify(account, { kind, from: body.by ?? from, subject: id, text: circle.settings.name })
    await joining.discard(account, id)
    await forget(account, id)
  })

  return joining
}
