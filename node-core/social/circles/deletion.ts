/** Deletes an own circle, and repeats what a concurrent change on another computer has undone for the members. */
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { createHomeTask } from '../../base/home-task.ts'
import type { RecordBatch } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import { circleRemoved, DELETED_VERSION } from './messages.ts'
import type { Owner } from './owner.ts'
import type { StoredCircle } from './rules.ts'
import { type CirclesDeps, circles, deletedCircles, forgetCircle, isFromBackup } from './store.ts'

export async function deleteCircle(
  { delivery }: Pick<CirclesDeps, 'delivery'>,
  batch: RecordBatch,
  { id, owner, nonce, members }: StoredCircle,
): Promise<void> {
  const to = members.flatMap((one) => (one.id !== owner && one.state !== 'removed' ? one.id : []))
  if (to.length > 0) delivery.send(batch, owner, circleRemoved, { nonce, version: DELETED_VERSION }, to)
  const versions = members.map((one) => [one.id, to.includes(one.id) ? DELETED_VERSION : one.version])
  const earlier = (await batch.get(deletedCircles, id))?.versions
  batch.put(deletedCircles, id, { nonce, versions: { ...earlier, ...Object.fromEntries(versions) } })
  await forgetCircle(batch, id)
}

/** Runs on each of the account's computers, because the home node may have an earlier release, which sees no conflict. */
export function repeatStricterChanges(
  context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'records' | 'scheduler'>,
  deps: CirclesDeps,
  owner: Pick<Owner, 'rotate'>,
  changed: (account: Did) => Promise<void>,
): FeatureHooks {
  deps.deletions.onOverruled(circles, (batch, account, { key, value }) =>
    value.owner === account ? deleteCircle(deps, batch, value) : forgetCircle(batch, key),
  )

  function contested(account: Did): Promise<string[]> {
    const records = context.records(account)
    return records.cached([circles, deletedCircles], 'contested', async () => {
      const deleted = new Set((await records.all(deletedCircles)).map(({ key }) => key))
      return (await records.all(circles)).flatMap(({ key, value }) => (value.unannounced || deleted.has(key) ? key : []))
    })
  }

  async function repeat(batch: RecordBatch, account: Did, id: string): Promise<void> {
    const circle = await batch.get(circles, id)
    // The deletion comes from an earlier release, or the other change does.
    if (circle && (await batch.get(deletedCircles, id))) await deleteCircle(deps, batch, circle)
    else if (circle?.unannounced && !isFromBackup(deps.membership, account, id)) await owner.rotate(batch, circle)
  }

  return createHomeTask(context, {
    name: 'repeating removals from circles',
    isHome: deps.delivery.canSign,
    watches: [],
    async run(account) {
      const ids = await contested(account)
      for (const id of ids)
        await withAllowance('protective', () => context.records(account).update((batch) => repeat(batch, account, id)))
      if (ids.length > 0) await changed(account)
      return Infinity
    },
  })
}
