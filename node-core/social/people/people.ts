/** Assembles the people feature, and enforces blocks on all delivery traffic. */

import type { Feature } from '../../base/feature.ts'
import type { Collection } from '../../base/records/index.ts'
import type { people } from '../../contract/api/social/people.ts'
import type { Did } from '../../contract/ids.ts'
import { takesPrivate, takesPublic } from '../../contract/social/actor-kind.ts'
import { isDid } from '../../network/delivery/index.ts'
import { blocked, followers, following, trusted } from './collections.ts'
import type { PeopleDeps } from './deps.ts'
import { createFollows } from './follows.ts'
import { createLookups } from './lookups.ts'
import { createMedia } from './media.ts'
import { createProfile, requireProfile } from './profile.ts'
import type { Profiles } from './profiles.ts'
import { recoverRelations } from './recovery.ts'
import { relationHandlers } from './relations.ts'
import { createRequests } from './requests.ts'
import { publicProfile } from './rules.ts'
import { createSignedProfiles } from './signed-profiles.ts'
import type { People } from './types.ts'

/**
 * A block must not stop a withdrawal, a report, or the key changes of a circle that both people belong to. Catching up has a
 * filter of its own, and exchanges only member lists across a block.
 */
const passesBlock =
  /^people\.(unfollow|reject|block|report)$|^(circles?|consent|catch-up)\.|^reconcile\.summary$|^chats\.(update|join|leave)$|delete$/
/**
 * Message types that reach their handler even from a blocked VIVIM account. The handler still refuses the message,
 * but may first send a rejection, or send or apply a deletion.
 */
const answeredDespiteBlock = /^(people\.follow|feed\.(reply|thread))$/

export function createPeople(
  context: PeopleDeps['context'],
  { profiles, ...others }: Omit<PeopleDeps, 'context'> & { profiles: Profiles },
): People & Feature<typeof people> {
  const deps = { context, ...others }
  const { records } = context
  const { delivery } = deps
  const profile = createProfile(deps)
  const { directory, has, isBlocked, isHidden } = profiles
  const media = createMedia(deps, directory)
  const requests = createRequests(deps, directory)
  const follows = createFollows(deps, directory, requests)

  const followListeners: Parameters<People['beforeFollow']>[0][] = []
  const relations = relationHandlers(deps, directory, follows, requests)
  recoverRelations(deps, directory)

  async function keysOf(account: Did, collection: Collection<unknown>, group?: string): Promise<ReadonlySet<string>> {
    const { cached, all } = records(account)
    return await cached([collection], `keys ${group}`, async () => new Set((await all(collection, group)).map(({ key }) => key)))
  }
  /** A block made on one node wins over a follow that another node stored concurrently. */
  async function unblocked(account: Did, collection: Collection<unknown>, group?: string): Promise<string[]> {
    const excluded = await keysOf(account, blocked)
    return [...(await keysOf(account, collection, group))].filter((id) => !excluded.has(id))
  }

  delivery.extend({
    // Without receipts, both sides would mail their messages again and again.
    filter: async ({ account, peer, direction, type, isWithdrawal }) =>
      isWithdrawal ||
      passesBlock.test(type) ||
      type === 'delivery.receipt' ||
      (direction === 'in' && isDid(peer) && answeredDespiteBlock.test(type)) ||
      !(await isBlocked(account, peer)),
  })

  return {
    ...profile,
    ...directory,
    ...createLookups(context, directory),
    signedProfiles: createSignedProfiles(deps, directory),
    isBlocked,
    blocked: async (account) => [...(await keysOf(account, blocked))],
    isHidden,
    requireProfile: (account) => requireProfile(deps, account),
    followers: async (account) => (await unblocked(account, followers)).filter(takesPublic),
    following: async (account) => (await unblocked(account, following, 'accepted')).filter(takesPublic),
    isFollower: async (account, id) => (await has(account, followers, id)) && !(await isBlocked(account, id)),
    isFollowing: async (account, id) => (await records(account).get(following, id))?.state === 'accepted',
    followId: async (account, id) => (await records(account).get(following, id))?.follow,
    isSubscribed: (account, id) => has(account, following, id),
    isTrusted: async (account, id) =>
      ((await has(account, following, id)) || (await has(account, trusted, id))) && !(await isBlocked(account, id)),
    trust: (batch, id) => batch.put(trusted, id, true),
    async localFollowersOf(id) {
      const found: Did[] = []
      for (const { did } of context.accounts()) if (await has(did, following, id)) found.push(did)
      return found
    },
    async trim(account) {
      await media.trim(account)
      await requests.trim(account)
    },
    fetchMedia: media.fetchMedia,
    defineRequest: requests.define,
    follow: (account, id) => records(account).update((batch) => follows.follow(batch, account, id)),
    async endFollows(batch, account, id) {
      await follows.unfollow(batch, account, id)
      await follows.removeFollower(batch, account, id)
    },
    async endVivimFollows(account) {
      for (const id of new Set([...(await keysOf(account, following)), ...(await keysOf(account, followers))]))
        if (isDid(id))
          await records(account).update(async (batch) => {
            await follows.unfollow(batch, account, id)
            await follows.removeFollower(batch, account, id)
          })
    },
    befriend: follows.befriend,
    followInviter: follows.followInviter,
    cancelFollow: follows.cancelFollow,
    disownFollow: follows.disownFollow,
    async friends(account) {
      const followed = await keysOf(account, following, 'accepted')
      return (await unblocked(account, followers)).filter(takesPrivate).filter((id) => followed.has(id))
    },
    beforeFollow: (listener) => void followListeners.push(listener),
    introduction: async (account) => publicProfile(await requireProfile(deps, account), delivery.profileUrl()),
    onFollower: follows.onFollower,
    handlers: {
      ...profile.handlers,
      ...requests.handlers,
      ...relations,
      async 'people.follow'(input, call) {
        for (const listener of followListeners) await listener(call.account, input.who)
        return await relations['people.follow'](input, call)
      },
      'people.avatar': ({ person }, { account }) => media.avatar(account, person),
    },
  }
}
