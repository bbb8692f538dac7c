/** A member's side of a circle. Each handler derives the circle's id from the sender, so only the owner can affect it. */

import { storeMembership } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid } from '../../network/delivery/index.ts'
import { circleCards, circleInvite, circleRefresh, circleRemoved, circleUpdate } from './messages.ts'
import type { Offers } from './offers.ts'
import { can, findMember, mergeCircles, type StoredCircle, storedCircle } from './rules.ts'
import {
  type CirclesDeps,
  circleIdOf,
  circleScope,
  circles,
  epochKeys,
  epochName,
  forgetCircle,
  hasAccepted,
  hasCurrentKey,
  type Invitation,
  putReductions,
} from './store.ts'

export function receiveFromOwners(
  context: ContextWith<'clock' | 'records'>,
  { delivery, people, notifications, reconcile }: CirclesDeps,
  offers: Offers<Invitation>,
  changed: (account: Did) => Promise<void>,
): void {
  /** The version of the account's own register, or 0. */
  async function knownVersion(account: Did, id: string): Promise<number> {
    const circle = await context.records(account).get(circles, id)
    return (circle && findMember(circle, account)?.version) ?? (await offers.get(account, id))?.version ?? 0
  }
  async function forget(account: Did, id: string): Promise<void> {
    await offers.delete(account, id)
    await context.records(account).update((batch) => forgetCircle(batch, id))
    reconcile.forgetScope(account, circleScope(id))
    delivery.unpark(account, circleScope(id))
    await changed(account)
  }

  delivery.on(circleInvite, async ({ account, from, body }) => {
    if (!isDid(from) || (await people.isBlocked(account, from))) return
    const id = circleIdOf(from, body.nonce)
    if (body.version <= (await knownVersion(account, id)) || (await offers.get(account, id))?.accepted) return
    // The invitation overtook the removal that came before it.
    if (await context.records(account).get(circles, id)) await forget(account, id)
    await offers.put(account, { ...body, id, from, time: context.clock.now(), accepted: false })
    await notifications.notify(account, { kind: 'circle-invite', from, subject: id, text: body.settings.name })
    notifications.refresh(account, 'circles')
  })

  delivery.on(circleCards, async ({ account, from, body }) => {
    if (!(await hasAccepted(context.records(account), circleIdOf(from, body.nonce)))) return
    for (const card of body.cards) await delivery.learn(account, card).catch(ignoreErrors('record-invalid', 'record-expired'))
  })

  delivery.on(circleUpdate, async ({ account, from, body: { key, complete, signed, ...state } }) => {
    if (!isDid(from)) return
    const records = context.records(account)
    const id = circleIdOf(from, state.nonce)
    const received = { ...state, id, owner: from }
    function merge(known: StoredCircle | undefined): StoredCircle {
      const replaces =
        !known ||
        (complete && (state.epoch.number > known.epoch.number || (state.epoch.id === known.epoch.id && !hasCurrentKey(known))))
      return mergeCircles(replaces ? received : known, received)
    }
    async function store(batch: RecordBatch): Promise<boolean> {
      if (!(await hasAccepted(batch, id))) return false
      const circle = merge(await batch.get(circles, id))
      if (!storedCircle.safeParse(circle).success) throw new VivimError('too-large')
      batch.put(circles, id, circle)
      batch.put(epochKeys, epochName(id, state.epoch.id), { circle: id, key, signed })
      if (!complete && !hasCurrentKey(circle)) delivery.send(batch, account, circleRefresh, { circle: id }, [from])
      return can(findMember(circle, account), 'view')
    }
    const joined = await storeMembership(
      () => records.update(store),
      async () => {
        if (await records.update((batch) => putReductions(batch, id, { epoch: state.epoch.id, key }, merge)))
          await changed(account)
      },
    )
    if (!joined) return
    await offers.delete(account, id)
    if (complete) await reconcile.confirmMembers(account, id, from)
    delivery.unpark(account, circleScope(id))
    await changed(account)
  })

  delivery.on(circleRemoved, async ({ account, from, body }) => {
    const id = circleIdOf(from, body.nonce)
    const version = await knownVersion(account, id)
    if (version === 0 || body.version < version) return
    const circle = await context.records(account).get(circles, id)
    await notifications.retractAll(account, id)
    if (circle) await notifications.notify(account, { kind: 'circle-removed', from, subject: id, text: circle.settings.name })
    await forget(account, id)
    notifications.refresh(account, 'circles')
  })
}
