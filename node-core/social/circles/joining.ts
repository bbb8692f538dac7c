/**
 * What an invited person receives before they answer. The owner's lists, keys and cards wait in a bounded cache, and posts are
 * parked, so none of them enters the log without consent. Accepting then needs no reply from the owner.
 */

import type { z } from 'zod'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { Parked } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import type { People } from '../people/index.ts'
import type { circleCards, circleUpdate } from './messages.ts'
import type { Offers } from './offers.ts'
import { circleScope, hasAccepted, type Invitation, invitations, joinedCircle } from './store.ts'

const limits = { items: 1000, bytes: 16 * 1024 * 1024, age: 30 * DAY }

export type Update = z.output<typeof circleUpdate.schema>
/** A message from a circle's owner. */
export type FromOwner = { id: string; circle: string; from: Did; time: number } & (
  | { update: Update }
  | { cards: z.output<typeof circleCards.schema> }
)
interface Member {
  /** Stores a message. Returns whether it changed a circle that the account has joined. */
  apply(account: Did, message: FromOwner): Promise<boolean>
  /** Called after the last of several messages, so that no parked post is opened with an outdated list. */
  changed(account: Did, circle: string): Promise<void>
}

export interface Joining {
  /** Applies the message, or keeps it if the account has not accepted. */
  receive(account: Did, message: FromOwner): Promise<void>
  /** Applies what was kept for the invitations that are accepted, also those accepted on another device. */
  applyAccepted(account: Did): Promise<void>
  discard(account: Did, circle: string): Promise<void>
  /** Throws `Parked` if the account is invited to the circle, and does not have it yet. */
  parkIfInvited(account: Did, circle: string): Promise<void>
  /** The same, for any such circle that `who` is in. */
  parkIfInvitedWith(account: Did, who: string): Promise<void>
}

const listedIn = (message: FromOwner): string[] => ('update' in message ? message.update.members.map(({ id }) => id) : [])

export function createJoining(
  context: ContextWith<'clock' | 'records' | 'storage'>,
  people: Pick<People, 'isTrusted'>,
  offers: Offers<Invitation>,
  member: Member,
): Joining {
  const { records } = context
  const kept = createCache<FromOwner>(context, {
    name: 'circles.before-joining',
    source: 'none',
    subject: 'none',
    time: () => context.clock.now(),
    groups: ({ circle }) => [circle],
    limits: () => limits,
  })
  const exclusive = createLocks()
  const keptFor = async (account: Did, circle: string): Promise<FromOwner[]> =>
    (await kept.list(account, { group: circle, limit: limits.items })).items.sort((a, b) => a.time - b.time)

  async function applyKept(account: Did, circle: string, ...later: FromOwner[]): Promise<void> {
    const messages = await keptFor(account, circle)
    let hasChanged = false
    for (const message of [...messages, ...later]) if (await member.apply(account, message)) hasChanged = true
    if (messages.length > 0) await kept.deleteGroup(account, circle)
    if (hasChanged) await member.changed(account, circle)
  }

  async function parkIfInvited(account: Did, circle: string): Promise<void> {
    if ((await offers.get(account, circle)) && !(await joinedCircle(records(account), account, circle)))
      throw new Parked(circleScope(circle), 'if-room')
  }

  return {
    parkIfInvited,
    discard: kept.deleteGroup,
    receive: (account, message) =>
      exclusive(account, async () => {
        const { id, circle, from } = message
        if (await hasAccepted(records(account), circle)) return await applyKept(account, circle, message)
        // Mail can overtake the invitation.
        if (listedIn(message).includes(account) || (await offers.get(account, circle)) || (await people.isTrusted(account, from)))
          await kept.put(account, `${circle} ${id}`, message)
      }),
    applyAccepted: (account) =>
      exclusive(account, async () => {
        for (const { key, value } of await records(account).all(invitations)) if (value.accepted) await applyKept(account, key)
      }),
    async parkIfInvitedWith(account, who) {
      for (const { id } of await offers.all(account))
        if ((await keptFor(account, id)).some((message) => listedIn(message).includes(who))) await parkIfInvited(account, id)
    },
  }
}
