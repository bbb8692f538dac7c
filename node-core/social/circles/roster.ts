/** Builds the view of a circle that other features use to choose recipients. */

import type { RecordReader } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import type { Membership } from '../membership/index.ts'
import { phoneMembersOf } from './phone-members.ts'
import { type Removals, removalKey } from './removals/removal.ts'
import { activeMembers, can, findMember, invitedReaders, type Member, type OpenLink, type StoredCircle } from './rules.ts'
import { hasCurrentKey, joinTimes, postGrants } from './store.ts'
import type { Roster } from './types.ts'
import { waitingIn } from './waiting.ts'

const byId = (members: readonly Member[]): Map<string, Member> => new Map(members.map((one) => [one.id, one]))

export const openLinksOf = ({ epoch }: Partial<StoredCircle>, now: number): OpenLink[] =>
  epoch?.links?.filter(({ expires }) => expires > now) ?? []

/** The people who are invited, and those who may still use a link. */
export const invitedCountOf = (circle: StoredCircle, now: number): number =>
  circle.members.filter(({ state }) => state === 'invited').length + openLinksOf(circle, now).length

function awaitedSinceOf(circle: StoredCircle, account: Did, grants: Roster['grants'], now: number): number {
  const hasKey = byId(invitedReaders(circle))
  const people = circle.members.filter(({ id, state, began }) => state === 'invited' && began !== undefined && !hasKey.has(id))
  const firstEpoch = (since: number, hasEarlier = false): number => (hasEarlier || circle.settings.history ? 0 : since)
  return Math.min(
    ...people.map(({ id, since }) => firstEpoch(since, grants.get(id)?.from === 0)),
    ...openLinksOf(circle, now).map(({ since, earlierPosts }) => firstEpoch(since, earlierPosts && circle.owner === account)),
  )
}

/** Everyone who gets the circle's posts. A removal counts as soon as it is known, even if it waits for the owner. */
export const readersIn = (circle: StoredCircle, removing: ReadonlySet<string>): Member[] =>
  [...activeMembers(circle.members), ...invitedReaders(circle)].filter(({ id }) => !removing.has(id))

export async function rosterOf(
  records: RecordReader,
  account: Did,
  circle: StoredCircle,
  { hold, now, removals }: { hold: ReturnType<Membership['holdOn']>; now: number; removals: Removals },
): Promise<Roster> {
  const grants = new Map((await records.all(postGrants, circle.id)).map(({ value }) => [value.who, value]))
  const waiting = await waitingIn(records, circle)
  const removing = new Set<string>(waiting.flatMap(({ command }) => (command.action === 'remove' ? command.who : [])))
  const readers = readersIn(circle, removing)
  const isMember = ({ id, state }: Member): boolean => state === 'active' || id === account
  const invited = [...circle.members, ...readers].flatMap(({ id, state }) => (state === 'invited' ? id : []))
  return {
    id: circle.id,
    name: circle.settings.name,
    history: circle.settings.history,
    version: circle.epoch.number,
    members: byId(readers.filter(isMember)),
    invited: byId(readers.filter((one) => !isMember(one))),
    phones: await phoneMembersOf(records, circle.id),
    awaitedSince: awaitedSinceOf(circle, account, grants, now),
    removing,
    former: byId(circle.members.filter(({ state }) => state === 'removed')),
    unconfirmed: new Set([...invited, ...removing]),
    isConfirmed: can(findMember(circle, account), 'view'),
    grants,
    joined: (await records.get(joinTimes, circle.id)) ?? 0,
    isRemoved: (id) => removals.get(removalKey(circle.id, id))?.state === 'confirmed',
    mayPassOn: hasCurrentKey(circle) && hold !== 'restored',
    epoch: hasCurrentKey(circle) ? circle.epoch.id : undefined,
  }
}
