/** A circle's pinned posts: one list that the owner signs and any member can pass on. It holds only ids, which open nothing. */
import { z } from 'zod'
import { storeIfRoom } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { RecordBatch, RecordReader } from '../../base/records/index.ts'
import { MAX_PINS } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { circleId } from '../../contract/social/policy.ts'
import { MAX_SUBJECTS } from '../reconcile/index.ts'
import type { Joining } from './joining.ts'
import { circlePins, type PinList, pinsStatement, statement } from './messages.ts'
import { readersIn } from './roster.ts'
import { can, findMember, type StoredCircle } from './rules.ts'
import { type CirclesDeps, circles, isFromBackup, joinedCircle, ownedCircle, pinLists, pinRank } from './store.ts'
import type { Circles } from './types.ts'

type Delivery = CirclesDeps['delivery']

/** The owner signs each copy again, because the device that signed the list may have been revoked since. */
export async function signedPins(
  delivery: Delivery,
  records: RecordReader,
  account: Did,
  circle: StoredCircle,
): Promise<Uint8Array | undefined> {
  const stored = await records.get(pinLists, circle.id)
  return stored && circle.owner === account ? await delivery.sign(account, pinsStatement, stored.list) : stored?.signed
}

/** Stores a list unless a later one is known. Errors: `proof-invalid`, and `forbidden` unless the circle's owner signed it. */
export async function takePins(
  { records }: ContextWith<'records'>,
  delivery: Delivery,
  account: Did,
  signed: Uint8Array,
): Promise<void> {
  const { from, body: list } = await delivery.verify(account, pinsStatement, signed)
  async function store(batch: RecordBatch): Promise<void> {
    const circle = await batch.get(circles, list.circle)
    if (!circle) return
    if (circle.owner !== from) throw new VivimError('forbidden')
    const known = await batch.get(pinLists, circle.id)
    if (!known || pinRank(list) > pinRank(known.list)) batch.put(pinLists, circle.id, { list, signed })
  }
  await storeIfRoom(() => records(account).update(store))
}

export function createPins(
  context: ContextWith<'clock' | 'records'>,
  { delivery, membership, reconcile }: CirclesDeps,
  joining: Joining,
): Pick<Circles, 'changePins' | 'pins'> {
  const { records, clock } = context
  const listsOf = (account: Did): Promise<PinList[]> =>
    records(account).cached([pinLists], 'lists', async () =>
      (await records(account).all(pinLists)).map(({ value }) => value.list),
    )

  async function sharedWith(account: Did, peer: Did): Promise<{ circle: StoredCircle; rank: string }[]> {
    const shared = []
    for (const list of await listsOf(account)) {
      const circle = await joinedCircle(records(account), account, list.circle)
      if (!circle || !can(findMember(circle, peer), 'view')) continue
      const verdict = await delivery.sendGate.verdict(account, circle.id, peer)
      // Like the posts that they name, pins are passed on after an absence, but not to a list from a backup.
      if (verdict === 'send' || (verdict === 'wait' && !isFromBackup(membership, account, circle.id)))
        shared.push({ circle, rank: pinRank(list) })
    }
    return shared.slice(0, MAX_SUBJECTS)
  }
  const ranksFor = async (account: Did, peer: Did): Promise<[string, string][]> =>
    (await sharedWith(account, peer)).map(({ circle, rank }) => [circle.id, rank])

  delivery.on(circlePins, async ({ account, body }) => {
    await joining.parkIfInvited(account, body.circle)
    await takePins(context, delivery, account, body.signed)
  })
  reconcile.addTopic({
    name: 'pins',
    holdings: z.array(z.tuple([circleId, z.string().max(64)])).max(MAX_SUBJECTS),
    part: statement,
    nothing: [],
    marks: async (account, peer) => new Map(await ranksFor(account, peer)),
    holds: ({ account, peer }) => ranksFor(account, peer),
    async *supply({ account, peer }, theirs) {
      const known = new Map(theirs)
      for (const { circle, rank } of await sharedWith(account, peer)) {
        const signed = rank > (known.get(circle.id) ?? '') && (await signedPins(delivery, records(account), account, circle))
        if (signed) yield signed
      }
    },
    take: ({ account }, signed) => takePins(context, delivery, account, signed),
  })

  return {
    pins: async (account) => new Map((await listsOf(account)).map(({ circle, posts }) => [circle, posts])),
    changePins: (account, id, change) =>
      records(account).update(async (batch) => {
        const circle = await ownedCircle(batch, account, id)
        const before = (await batch.get(pinLists, id))?.list ?? { version: 0, posts: [] }
        const posts = await change(before.posts)
        if (posts.join() === before.posts.join()) return
        if (posts.length > MAX_PINS)
          throw new VivimError('too-large', `A circle has at most ${MAX_PINS} pinned posts. Unpin one first.`)
        // The time keeps a restored owner's next list ahead of those that the backup lacks.
        const list = { circle: id, version: Math.max(clock.now(), before.version + 1), posts }
        const signed = await delivery.sign(account, pinsStatement, list)
        batch.put(pinLists, id, { list, signed })
        const to = readersIn(circle, new Set([account])).map((reader) => reader.id)
        if (to.length > 0) delivery.send(batch, account, circlePins, { circle: id, signed }, to, { group: id })
      }),
  }
}
