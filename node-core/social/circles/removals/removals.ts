/**
 * Removes a post or a reply from a circle. The moderator tells all members, who hide it if their own member list allows the removal.
 * Only the owner's signed list makes it final. See `social/feed/removed.ts` for what happens to the text.
 */
import { withAllowance } from '../../../base/allowance.ts'
import type { ContextWith, FeatureHooks } from '../../../base/feature.ts'
import { createHomeTask } from '../../../base/home-task.ts'
import type { RecordBatch } from '../../../base/records/index.ts'
import { DAY } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { postIdOf } from '../../../crypto/scoped-id.ts'
import { isDid, Parked } from '../../../network/delivery/index.ts'
import { createLocks } from '../../../util/lock.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import type { Joining } from '../joining.ts'
import { activeMembers, findMember, type StoredCircle } from '../rules.ts'
import { type CirclesDeps, circleScope, circles, isFromBackup, joinedCircle, joinedCircles } from '../store.ts'
import type { Circles } from '../types.ts'
import { waitingIn } from '../waiting.ts'
import { catchUpRemovals, MAX_WAITING } from './catch-up.ts'
import { listOf, othersIn, sendList, takeList } from './lists.ts'
import { circleRemovals, postRemoving, type RemovalRequest, removalRefused } from './messages.ts'
import { type Removal, removalKey } from './removal.ts'
import { digestOf, isAllowed, mayModerate, removalLists, removals, removalsOf, requestFor, storedRemovals } from './store.ts'

const REQUESTS_PER_SENDER_AND_HOUR = 300
const REFUSALS_PER_SENDER_AND_DAY = 20

export function createRemovals(
  context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'records' | 'scheduler'>,
  deps: CirclesDeps & Pick<Circles, 'changePins'>,
  joining: Pick<Joining, 'parkIfInvited'>,
  changed: (account: Did) => Promise<void>,
): Pick<Circles, 'moderatorsOver' | 'parkUntilKnown' | 'removals' | 'removePost'> & { task: FeatureHooks } {
  const { clock, records } = context
  const { delivery, membership, notifications } = deps
  const mayRequest = createRateLimiter(clock, REQUESTS_PER_SENDER_AND_HOUR)
  const mayRefuse = createRateLimiter(clock, REFUSALS_PER_SENDER_AND_DAY, DAY)
  const all = async (account: Did): Promise<Removal[]> => [...(await removalsOf(records(account))).values()]

  async function requireRoom(account: Did, circle: string, by: Did): Promise<void> {
    const waiting = (await all(account)).filter((one) => one.circle === circle && one.by === by && one.state === 'waiting')
    if (waiting.length >= MAX_WAITING)
      throw new VivimError('too-many-requests', `${MAX_WAITING} removals are waiting for the circle’s owner.`)
    if (!mayRequest(account, by)) throw new VivimError('too-many-requests')
  }

  async function parkUntilKnown(account: Did, id: string, epoch = 0): Promise<void> {
    await joining.parkIfInvited(account, id)
    const circle = await records(account).get(circles, id)
    // An owner's list is the latest, unless it comes from a backup.
    const isBehind = circle?.owner === account ? isFromBackup(membership, account, id) : circle && epoch > circle.epoch.number
    if (isBehind) throw new Parked(circleScope(id), 'if-room')
  }

  function sendRefusal(batch: RecordBatch, circle: StoredCircle, { id, by }: Removal): void {
    const to = othersIn(circle, circle.owner)
    if (to.length > 0) delivery.send(batch, circle.owner, removalRefused, { circle: circle.id, id, by }, to)
  }

  /** Stores what has become of the waiting removals. The owner's home node confirms or refuses each, and sends its list. */
  async function decide(account: Did): Promise<void> {
    const current = await all(account)
    if (current.length === 0) return
    for (const circle of await joinedCircles(records(account), account)) {
      if (isFromBackup(membership, account, circle.id)) continue
      const isOwner = circle.owner === account
      const waiting = (await storedRemovals(records(account))).filter(
        (one) => one.circle === circle.id && one.state === 'waiting',
      )
      for (const one of waiting) if (isOwner || !isAllowed(circle, one)) await decideOne(account, removalKey(circle.id, one.id))
      const removed = isOwner ? listOf(await all(account), circle.id) : []
      if (removed.length === 0 || (await records(account).get(removalLists, circle.id))?.digest === digestOf({ removed }))
        continue
      const ids = new Set(removed.flatMap((group) => group.ids))
      await deps.changePins(account, circle.id, async (pinned) => pinned.filter((id) => !ids.has(id)))
      await records(account).update((batch) => sendList(context, deps, batch, circle, removed))
    }
  }

  async function decideOne(account: Did, key: string): Promise<void> {
    const refused = await records(account).update(async (batch) => {
      const removal = await batch.get(removals, key)
      const circle = removal?.state === 'waiting' && (await batch.get(circles, removal.circle))
      if (!removal || !circle) return undefined
      if (isAllowed(circle, removal))
        return void (circle.owner === account && batch.put(removals, key, { ...removal, state: 'confirmed' }))
      batch.put(removals, key, { ...removal, state: 'refused' })
      if (circle.owner === account) sendRefusal(batch, circle, removal)
      return { removal, circle }
    })
    if (refused) await notifyOfRefusal(account, refused.circle, refused.removal)
  }

  async function notifyOfRefusal(account: Did, { id, owner, settings }: StoredCircle, removal: Removal): Promise<void> {
    const about = { subject: id, circle: { id, name: settings.name }, key: removal.id }
    if (removal.by === account) await notifications.notify(account, { kind: 'circle-removal-refused', from: owner, ...about })
  }

  const exclusive = createLocks()
  async function decideAndApply(account: Did): Promise<void> {
    if (await delivery.isHome(account)) await exclusive(account, () => withAllowance('protective', () => decide(account)))
    await changed(account)
  }

  async function takeRequest(account: Did, by: Did, request: RemovalRequest): Promise<void> {
    const id = postIdOf(request.writer, request.key)
    const key = removalKey(request.circle, id)
    const removal: Removal = {
      circle: request.circle,
      id,
      by,
      time: Math.min(request.time, clock.now()),
      state: 'waiting',
      request,
    }
    const isTaken = await records(account).update(async (batch) => {
      const circle = await batch.get(circles, request.circle)
      if (!circle || !findMember(circle, by)) return false
      const known = (await removalsOf(records(account))).get(key)
      // The owner's list may overtake the request, which has the reason.
      if (known?.state === 'confirmed' && known.by === by && !known.request) batch.put(removals, key, { ...known, request })
      else if (known && known.state !== 'refused') return false
      else if (isAllowed(circle, removal)) {
        await requireRoom(account, circle.id, by)
        batch.put(removals, key, removal)
      } else {
        // Members who have not heard of a change of roles have hidden the text.
        const wasChanged = circle.owner === account && request.epoch < circle.epoch.number
        if (wasChanged && mayRefuse(account, by)) sendRefusal(batch, circle, removal)
        return false
      }
      return true
    })
    if (isTaken) await decideAndApply(account)
  }
  async function applyList(account: Did, signed: Uint8Array): Promise<void> {
    await takeList(context, deps, account, signed)
    await decideAndApply(account)
  }

  delivery.on(postRemoving, async ({ account, from, body }) => {
    await parkUntilKnown(account, body.circle, body.epoch)
    if (isDid(from)) await takeRequest(account, from, body)
  })
  delivery.on(circleRemovals, async ({ account, body }) => {
    await joining.parkIfInvited(account, body.circle)
    await applyList(account, body.signed)
  })
  delivery.on(removalRefused, async ({ account, from, body }) => {
    const circle = await records(account).get(circles, body.circle)
    if (circle?.owner !== from) return
    const key = removalKey(circle.id, body.id)
    const refused = await records(account).update(async (batch) => {
      const removal = await batch.get(removals, key)
      if (removal?.state !== 'waiting' || removal.by !== body.by) return undefined
      batch.put(removals, key, { ...removal, state: 'refused' })
      return removal
    })
    if (!refused) return
    await notifyOfRefusal(account, circle, refused)
    await changed(account)
  })
  catchUpRemovals(context, deps, { takeList: applyList, takeRequest })

  return {
    task: createHomeTask(context, {
      name: 'confirming removals of posts',
      isHome: (account) => delivery.isHome(account),
      watches: ['circles.', 'delivery.home'],
      run: (account) => exclusive(account, () => withAllowance('protective', () => decide(account))).then(() => Infinity),
    }),
    parkUntilKnown,
    removals: (account) => removalsOf(records(account)),
    async moderatorsOver(account, id, writer) {
      const circle = await joinedCircle(records(account), account, id)
      if (!circle) return []
      const leaving = (await waitingIn(records(account), circle)).filter(({ command }) => command.action === 'remove')
      return activeMembers(circle.members)
        .map((member) => member.id)
        .filter((who) => mayModerate(circle, who, writer) && !leaving.some(({ command }) => command.who === who))
    },
    async removePost(account, given) {
      const id = postIdOf(given.writer, given.key)
      const key = removalKey(given.circle, id)
      await records(account).update(async (batch) => {
        const circle = await joinedCircle(batch, account, given.circle)
        if (!circle) throw new VivimError('not-found')
        if (!mayModerate(circle, account, given.writer))
          throw new VivimError('forbidden', 'Your role in this circle does not allow that.')
        await requireRoom(account, circle.id, account)
        const request = { ...given, epoch: circle.epoch.number, time: clock.now() }
        batch.put(removals, key, { circle: circle.id, id, by: account, time: request.time, state: 'waiting', request })
        for (const [reason, to] of Map.groupBy(othersIn(circle, account), (who) => requestFor(circle, who, request).reason))
          delivery.send(batch, account, postRemoving, { ...request, reason }, to)
      })
      await decideAndApply(account)
    },
  }
}
