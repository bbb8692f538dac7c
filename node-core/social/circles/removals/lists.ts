/** The owner's signed list of a circle's removals. Any member can pass it on, and a node only ever adds what a list names. */
import type { ContextWith } from '../../../base/feature.ts'
import type { RecordBatch } from '../../../base/records/index.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { readersIn } from '../roster.ts'
import type { StoredCircle } from '../rules.ts'
import { type CirclesDeps, circles } from '../store.ts'
import { circleRemovals, MAX_LISTED, type RemovalList, removalsStatement } from './messages.ts'
import { type Removal, removalKey } from './removal.ts'
import { digestOf, rankOf, removalLists, removals, removalsOf } from './store.ts'

type Deps = Pick<CirclesDeps, 'delivery'>

export const othersIn = (circle: StoredCircle, account: Did): Did[] => readersIn(circle, new Set([account])).map(({ id }) => id)

export function listOf(all: Iterable<Removal>, circle: string): RemovalList['removed'] {
  const newest = [...all]
    .filter((one) => one.circle === circle && one.state === 'confirmed')
    .sort((a, b) => b.time - a.time || (a.id < b.id ? -1 : 1))
    .slice(0, MAX_LISTED)
  return [...Map.groupBy(newest, ({ by }) => by)].map(([by, group]) => ({ by, ids: group.map(({ id }) => id) }))
}

/** Signs and sends an own circle's list, unless the latest one has the same ids. */
export async function sendList(
  { clock }: ContextWith<'clock'>,
  { delivery }: Deps,
  batch: RecordBatch,
  circle: StoredCircle,
  removed: RemovalList['removed'],
): Promise<void> {
  const { id, owner } = circle
  const [before, digest] = [await batch.get(removalLists, id), digestOf({ removed })]
  if (before?.digest === digest) return
  // The time keeps a restored owner's next list ahead of those that the backup lacks.
  const version = Math.max(clock.now(), (before?.version ?? 0) + 1)
  const signed = await delivery.sign(owner, removalsStatement, { circle: id, version, removed })
  batch.put(removalLists, id, { version, digest, signed })
  const to = othersIn(circle, owner)
  if (to.length > 0) delivery.send(batch, owner, circleRemovals, { circle: id, signed }, to)
}

/** Errors: `proof-invalid`, and `forbidden` unless the circle's owner signed the list. */
export async function takeList(
  { clock, records }: ContextWith<'clock' | 'records'>,
  { delivery }: Deps,
  account: Did,
  signed: Uint8Array,
): Promise<void> {
  const { from, time, body: list } = await delivery.verify(account, removalsStatement, signed)
  await records(account).update(async (batch) => {
    const circle = await batch.get(circles, list.circle)
    if (!circle) return
    if (circle.owner !== from) throw new VivimError('forbidden')
    const known = await removalsOf(records(account))
    for (const { by, ids } of list.removed)
      for (const id of ids) {
        const key = removalKey(circle.id, id)
        if (known.get(key)?.state === 'confirmed') continue
        const before = await batch.get(removals, key)
        const details = before?.by === by ? before : { time: Math.min(time, clock.now()) }
        batch.put(removals, key, { ...details, circle: circle.id, id, by, state: 'confirmed' })
      }
    const [latest, given] = [await batch.get(removalLists, circle.id), { version: list.version, digest: digestOf(list), signed }]
    if (!latest || rankOf(given) > rankOf(latest)) batch.put(removalLists, circle.id, given)
  })
}
