/** When members catch up, each supplies the owner's latest list, and its own removals that still wait for the owner. */
import { z } from 'zod'
import type { ContextWith } from '../../../base/feature.ts'
import type { Did } from '../../../contract/ids.ts'
import { circleId } from '../../../contract/social/policy.ts'
import { postId } from '../../../contract/social/post.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { MAX_SUBJECTS } from '../../reconcile/index.ts'
import { can, findMember } from '../rules.ts'
import { type CirclesDeps, joinedCircles } from '../store.ts'
import { listOf } from './lists.ts'
import { type RemovalRequest, removalRequest, removalsStatement, signedList } from './messages.ts'
import { digestOf, rankOf, removalLists, removalsOf, requestFor } from './store.ts'

/** The most unconfirmed removals that one member supplies for one circle. */
export const MAX_WAITING = 200

interface Takers {
  takeList(account: Did, signed: Uint8Array): Promise<void>
  takeRequest(account: Did, from: Did, request: RemovalRequest): Promise<void>
}

export function catchUpRemovals({ records }: ContextWith<'records'>, { delivery, reconcile }: CirclesDeps, takers: Takers): void {
  /** The common circles that have removals. */
  async function sharedWith(account: Did, peer: Did) {
    const all = [...(await removalsOf(records(account))).values()]
    const shared = []
    for (const circle of all.length > 0 ? await joinedCircles(records(account), account) : []) {
      if (!can(findMember(circle, peer), 'view')) continue
      const list = await records(account).get(removalLists, circle.id)
      const waiting = all.filter((one) => one.circle === circle.id && one.state === 'waiting' && [account, peer].includes(one.by))
      if (list || waiting.length > 0) shared.push({ circle, list, rank: list ? rankOf(list) : '', waiting, all })
    }
    return shared.slice(0, MAX_SUBJECTS)
  }

  reconcile.addTopic({
    name: 'removals',
    passesBlock: true,
    /** `waiting` has the peer's removals that this node knows of. */
    holdings: z
      .array(z.object({ circle: circleId, rank: z.string().max(64), waiting: z.array(postId).max(MAX_WAITING) }))
      .max(MAX_SUBJECTS),
    part: z.union([signedList, removalRequest]),
    nothing: [],
    marks: async (account, peer) =>
      new Map(
        (await sharedWith(account, peer)).map(({ circle, rank, waiting }) => [
          circle.id,
          scopedId('removals-mark', rank, ...waiting.map(({ id }) => id).sort()),
        ]),
      ),
    holds: async ({ account, peer }) =>
      (await sharedWith(account, peer)).map(({ circle, rank, waiting }) => ({
        circle: circle.id,
        rank,
        waiting: waiting.flatMap(({ id, by }) => (by === peer ? id : [])).slice(0, MAX_WAITING),
      })),
    async *supply({ account, peer }, holdings) {
      for (const { circle, list, rank, waiting, all } of await sharedWith(account, peer)) {
        const theirs = holdings.find((one) => one.circle === circle.id)
        if (list && rank > (theirs?.rank ?? '')) {
          const removed = listOf(all, circle.id)
          // The owner signs each copy again, because the device that signed the list may have been revoked since.
          yield circle.owner === account && digestOf({ removed }) === list.digest
            ? await delivery.sign(account, removalsStatement, { circle: circle.id, version: list.version, removed })
            : list.signed
        }
        for (const { id, by, request } of waiting)
          if (request && by === account && !theirs?.waiting.includes(id)) yield requestFor(circle, peer, request)
      }
    },
    take: ({ account, peer }, part) =>
      part instanceof Uint8Array ? takers.takeList(account, part) : takers.takeRequest(account, peer, part),
  })
}
