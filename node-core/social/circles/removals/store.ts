/** The records of a circle's removed posts and replies, and the rule for who may remove them. */
import { z } from 'zod'
import { defineCollection, highest, type Records } from '../../../base/records/index.ts'
import { count } from '../../../contract/api/fields.ts'
import { outranks } from '../../../contract/social/policy.ts'
import { scopedId } from '../../../crypto/scoped-id.ts'
import { can, findMember, type StoredCircle } from '../rules.ts'
import { circles } from '../store.ts'
import { type RemovalList, type RemovalRequest, signedList } from './messages.ts'
import { type Removal, type Removals, removal, removalKey, states } from './removal.ts'

/** They stay when the account leaves the circle, so that nothing comes back if it returns. */
export const removals = defineCollection({
  name: 'circles.removal',
  source: 'none',
  subject: { circle: ({ circle }) => circle, post: ({ id, request }) => request?.post ?? id },
  schema: removal,
  merge: highest(({ state, request }) => 2 * states.indexOf(state) + (request ? 1 : 0)),
  repeated: 'merged',
})

export const digestOf = ({ removed }: Pick<RemovalList, 'removed'>): string =>
  scopedId('circle-removals', ...removed.flatMap(({ ids }) => ids).sort())
/** The highest wins. The digest decides between lists that two of the owner's computers gave the same version. */
export const rankOf = ({ version, digest }: { version: number; digest: string }): string =>
  String(version).padStart(16, '0') + digest.slice(0, 8)
/** By circle id: the owner's latest list, to pass on. */
export const removalLists = defineCollection({
  name: 'circles.removal-list',
  source: 'none',
  subject: { circle: 'key' },
  schema: z.object({ version: count, digest: z.string(), signed: signedList }),
  merge: highest((list) => rankOf(list)),
  repeated: 'merged',
})

/** Whether `who` may remove what `writer` wrote, and read reports about them. A former member's replies stay, and have no rank. */
export function mayModerate(circle: StoredCircle, who: string, writer: string): boolean {
  const [actor, target] = [findMember(circle, who), findMember(circle, writer)]
  return !!actor && !!target && can(actor, 'remove') && (target.state === 'removed' || outranks(actor.role, target.role))
}

/** The reason is only for the writer and the moderators. */
export const requestFor = (circle: StoredCircle, who: string, request: RemovalRequest): RemovalRequest =>
  who === request.writer || can(findMember(circle, who), 'remove') ? request : { ...request, reason: '' }

/** Nodes keep no history of roles, so a waiting removal counts only while the current list allows it. */
export const isAllowed = (circle: StoredCircle, { by, request }: Removal): boolean =>
  request !== undefined && mayModerate(circle, by, request.writer)

/** After a change, it reads only the changed records. */
export const storedRemovals = (records: Records): Promise<readonly Removal[]> =>
  records.derived(removals, 'stored', ({ value }) => value)

/** All removals, each in the state that the current member list gives it. */
export const removalsOf = (records: Records): Promise<Removals> =>
  records.cached([removals, circles], 'current', async () => {
    const current = new Map<string, Removal>()
    for (const value of await storedRemovals(records)) {
      const circle = value.state === 'waiting' ? await records.get(circles, value.circle) : undefined
      current.set(
        removalKey(value.circle, value.id),
        circle && !isAllowed(circle, value) ? { ...value, state: 'refused' } : value,
      )
    }
    return current
  })
