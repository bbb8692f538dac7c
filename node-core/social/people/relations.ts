/** Handlers that list and change relationships. */

import type { RecordBatch } from '../../base/records/index.ts'
import type { PersonDetails, people } from '../../contract/api/social/people.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { isFediverse } from '../../contract/social/actor-kind.ts'
import { isDid, isOutdated } from '../../network/delivery/index.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { blocked, followers, following, muted, trusted } from './collections.ts'
import type { PeopleDeps } from './deps.ts'
import type { Directory } from './directory.ts'
import type { Follows } from './follows.ts'
import { blockMessage } from './messages.ts'
import { requireProfile } from './profile.ts'
import type { Requests } from './requests.ts'
import { personOf } from './rules.ts'

const PEOPLE_PER_STEP = 16

export function relationHandlers(deps: PeopleDeps, directory: Directory, follows: Follows, requests: Requests) {
  const { delivery, notifications, reconcile } = deps
  const { records } = deps.context

  async function detailsOfAll(account: Did, ids: readonly string[]): Promise<PersonDetails[]> {
    const { getMany } = records(account)
    const [followed, followedBy, mutes, blocks] = await Promise.all([
      getMany(following, ids),
      getMany(followers, ids),
      getMany(muted, ids),
      getMany(blocked, ids),
    ])
    async function one(id: string, n: number): Promise<PersonDetails> {
      const profile = await directory.profile(account, id)
      return {
        ...personOf(id, profile),
        bio: profile?.bio ?? '',
        url: profile?.url ?? null,
        vivim: isDid(id),
        self: id === account,
        following: followed[n]?.state ?? 'none',
        follower: followedBy[n] ? 'accepted' : (await follows.isWaiting(account, id)) ? 'pending' : 'none',
        muted: mutes[n] ?? false,
        blocked: blocks[n] ?? false,
        lastHeard: (await delivery.lastHeard(account, id)) ?? null,
        ...(id !== account && isOutdated(await delivery.contact(account, id)) && { outdated: true as const }),
      }
    }
    return await Promise.all(ids.map(one))
  }
  const details = async (account: Did, id: string) => (await detailsOfAll(account, [id]))[0] as PersonDetails

  const change =
    (apply: (batch: RecordBatch, account: Did, id: string) => void | Promise<void>, find = directory.other) =>
    async ({ who }: { who: string }, { account }: { account: Did }): Promise<PersonDetails> => {
      await requireProfile(deps, account)
      const id = await find(account, who)
      await records(account).update((batch) => apply(batch, account, id))
      if (await records(account).get(blocked, id)) await requests.dropFrom(account, id)
      const result = await details(account, id)
      if (result.blocked || result.muted) await notifications.retractAll(account, id)
      return result
    }

  return {
    async 'people.list'({ relation, ...page }, { account }) {
      const { items, next } = await records(account).list<unknown>({ following, followers, muted, blocked }[relation], page)
      const ids = items.map(({ key }) => key)
      return { items: await mapInSteps(ids, PEOPLE_PER_STEP, (some) => detailsOfAll(account, some)), next: next as Cursor | null }
    },
    'people.get': ({ person }, { account }) => details(account, person),
    async 'people.lookup'({ who }, { account }) {
      await requireProfile(deps, account)
      return await details(account, await directory.resolve(account, who, true))
    },
    'people.follow': change(async (batch, account, id) => {
      // The request would stay pending for ever, because the other server could neither check nor answer it.
      if (isFediverse(id) && !delivery.profileUrl() && (await delivery.isHome(account)))
        throw new VivimError(
          'conflict',
          'Following a Fediverse account needs a public address with a public profile. Give this node one first.',
        )
      await follows.follow(batch, account, id)
    }, directory.resolve),
    'people.unfollow': change(follows.unfollow),
    'people.remove-follower': change(follows.removeFollower),
    'people.mute': change(async (batch, account, id) => {
      batch.put(muted, id, true)
      await directory.keep(batch, account, id)
    }),
    'people.unmute': change((batch, _, id) => batch.delete(muted, id)),
    'people.block': change(async (batch, account, id) => {
      await follows.unfollow(batch, account, id)
      await follows.removeFollower(batch, account, id)
      await directory.keep(batch, account, id)
      batch.delete(trusted, id)
      batch.put(blocked, id, true)
      if (!isDid(id)) delivery.send(batch, account, blockMessage, { active: true }, [id])
    }),
    'people.unblock': change(async (batch, account, id) => {
      if (!isDid(id) && (await batch.get(blocked, id))) delivery.send(batch, account, blockMessage, { active: false }, [id])
      // What they sent during the block was refused.
      if (isDid(id) && (await batch.get(blocked, id))) batch.afterCommit(() => reconcile.request(account, id))
      batch.delete(blocked, id)
    }),
  } satisfies Partial<Handlers<typeof people>>
}
