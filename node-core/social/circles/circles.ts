/** Assembles the circles feature. */

import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import type { anonymousPosts } from '../../contract/api/social/anonymous-posts.ts'
import type { circles as methods } from '../../contract/api/social/circles.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { PeerHost } from '../../network/p2p/index.ts'
import { anonymousHandlers, receiveAnonymous } from './anonymous/author.ts'
import { createIssuer } from './anonymous/issuer.ts'
import { catchUpCircles } from './catch-up.ts'
import { repeatStricterChanges } from './deletion.ts'
import { groupOfEarlier } from './earlier-queue.ts'
import { circleHandlers, resolveVivimAccount } from './handlers.ts'
import { checkIncoming } from './incoming.ts'
import { createLinks } from './links.ts'
import { receiveFromOwners } from './member.ts'
import { createOffers } from './offers.ts'
import { createOwner } from './owner.ts'
import { createPins } from './pins.ts'
import { createRemovals } from './removals/removals.ts'
import { rosterOf } from './roster.ts'
import { activeMembers, can, findMember, type StoredCircle } from './rules.ts'
import {
  type CirclesDeps,
  circleScope,
  circles,
  epochKeys,
  epochName,
  expectedPosts,
  invitations,
  joinedCircle,
  joinedCircles,
} from './store.ts'
import { linkCircleTopics } from './topics.ts'
import type { ChangeListener, Circles, Roster } from './types.ts'
import { forgetFinished, receiveRemovals } from './waiting.ts'

/** Some of the posts that the owner counted may never come, such as those of a former member. */
const AWAIT_POSTS_MS = 7 * DAY

export function createCircles(
  context: ContextWith<
    'accounts' | 'clock' | 'failed' | 'onCommit' | 'random' | 'records' | 'scheduler' | 'sharedRows' | 'storage'
  >,
  { host, ...deps }: CirclesDeps & { host: PeerHost },
): Circles & Feature<typeof methods & typeof anonymousPosts> {
  const { delivery, membership, people } = deps
  const listeners: ChangeListener[] = []
  const changed: ChangeListener = async (account, change) => {
    for (const listener of listeners) await listener(account, change).catch(context.failed('applying a circle change'))
  }
  const offers = createOffers(context, people, invitations)
  const owner = createOwner(context, deps, changed)
  const askForKey = catchUpCircles(context, { ...deps, offers, changed, owner })
  delivery.extend({ groupOfEarlier })
  const joining = receiveFromOwners(context, deps, offers, changed, askForKey)
  receiveRemovals(context, deps, joining, changed)
  const issuer = createIssuer(context, deps)
  deps.anonymousRoute.onRequest(issuer.accept)
  receiveAnonymous(context, deps, joining)

  const pins = createPins(context, deps, joining)
  const { task: confirming, ...removals } = createRemovals(context, { ...deps, ...pins }, joining, changed)

  const rosterFor = async (account: Did, circle: StoredCircle): Promise<Roster> =>
    rosterOf(context.records(account), account, circle, {
      hold: membership.holdOn(account, circle.id),
      now: context.clock.now(),
      removals: await removals.removals(account),
    })

  const reading: Pick<Circles, 'epochKey' | 'roster' | 'rosters'> = {
    async roster(account, id) {
      const circle = await joinedCircle(context.records(account), account, id)
      return circle && (await rosterFor(account, circle))
    },
    rosters: async (account) =>
      Promise.all((await joinedCircles(context.records(account), account)).map((circle) => rosterFor(account, circle))),
    epochKey: async (account, id, epoch) => (await context.records(account).get(epochKeys, epochName(id, epoch)))?.key,
  }

  async function visibleCircle(account: Did, id: string, viewer: string | undefined): Promise<StoredCircle | undefined> {
    const circle = await context.records(account).get(circles, id)
    if (circle?.owner !== account) return undefined
    return circle.settings.visibility !== 'secret' || can(findMember(circle, viewer), 'view') ? circle : undefined
  }

  const feature: ReturnType<typeof createCircles> = {
    tasks: [
      confirming,
      repeatStricterChanges(context, deps, owner, changed),
      createHomeTask(context, {
        name: 'rotating circle keys and credentials',
        isHome: (account) => delivery.isHome(account),
        watches: ['circles.', 'delivery.home'],
        async run(account) {
          const nextRotation = await withAllowance('protective', () => owner.rotateDue(account))
          await withAllowance('protective', () => context.records(account).update(forgetFinished))
          await joining.applyAccepted(account)
          return (await issuer.issueDue(account)) ? context.clock.now() : nextRotation
        },
      }),
    ],
    handlers: {
      ...circleHandlers(context, { ...deps, owner, offers, joining, changed }),
      ...anonymousHandlers(context, deps, issuer),
    },
    ...createLinks(context, deps, owner, changed),
    ...pins,
    ...removals,
    async awaitedPosts(account, id) {
      const expected = await context.records(account).get(expectedPosts, id)
      if (!expected || context.clock.now() > expected.time + AWAIT_POSTS_MS) return 0
      // Tombstones count, so that a revocation does not look like a missing post.
      return (await deps.reconcile.heads(account, circleScope(id), 0)).length < expected.posts ? expected.posts : 0
    },
    onChange: (listener) => void listeners.push(listener),
    ...reading,
    ...checkIncoming(context, { ...deps, ...reading, offers, joining, askForKey }),
    async view(account, id, viewer) {
      const circle = await visibleCircle(account, id, viewer)
      if (!circle) return undefined
      const { name, description, visibility } = circle.settings
      const listed = visibility === 'visible' || can(findMember(circle, viewer), 'view')
      return { id, name, description, ...(listed && { members: activeMembers(circle.members).map((member) => member.id) }) }
    },
    async inviteAs(account, id, actor, who) {
      const circle = await visibleCircle(account, id, actor)
      if (!circle) throw new VivimError('not-found')
      // Checked before resolving, so that outsiders cannot make this node send requests.
      if (!can(findMember(circle, actor), 'invite')) throw new VivimError('forbidden')
      await owner.execute(account, id, actor, {
        action: 'invite',
        who: await resolveVivimAccount(people, account, who),
        role: 'member',
      })
    },
  }
  linkCircleTopics(context, host, delivery, feature)
  return feature
}
