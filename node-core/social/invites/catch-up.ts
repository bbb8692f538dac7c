/**
 * Rebuilds the reply to an invite from the inviter's follows and member lists, so that a friendship outlasts the invite's record
 * and the reply's mail. The signed lists themselves come with the topic of circles.
 */
import { z } from 'zod'
import type { Did } from '../../contract/ids.ts'
import type { InvitesDeps } from './deps.ts'
import { MAX_MORE_CIRCLES, type Welcome, welcome } from './messages.ts'

/** Undefined unless the two follow each other. It names only circles that `who` is still in, so it undoes no removal. */
export async function welcomeFor({ people, circles }: InvitesDeps, account: Did, who: Did): Promise<Welcome | undefined> {
  if (!(await people.isFollower(account, who)) || !(await people.isSubscribed(account, who))) return undefined
  const [circle = null, ...more] = (await circles.rosters(account))
    .filter(({ members }) => members.get(account)?.role === 'owner' && members.has(who))
    .map(({ id }) => id)
  return { profile: await people.introduction(account), circle, moreCircles: more.slice(0, MAX_MORE_CIRCLES) }
}

interface InvitedSide {
  /** Whether the user has asked to be the inviter's friend, and has no answer. */
  awaitsWelcome(account: Did, inviter: Did): Promise<boolean>
  takeWelcome(account: Did, inviter: Did, given: Welcome): Promise<void>
}

export function catchUpInvites(deps: InvitesDeps, { awaitsWelcome, takeWelcome }: InvitedSide): void {
  deps.reconcile.addTopic({
    name: 'invites',
    holdings: z.boolean(),
    part: welcome,
    nothing: false,
    marks: async (account, peer) => new Map((await awaitsWelcome(account, peer)) ? [['reply', 'awaited']] : []),
    holds: ({ account, peer }) => awaitsWelcome(account, peer),
    async *supply({ account, peer }, isAwaited) {
      const found = isAwaited && (await welcomeFor(deps, account, peer))
      if (found) yield found
    },
    take: ({ account, peer }, given) => takeWelcome(account, peer, given),
  })
}
