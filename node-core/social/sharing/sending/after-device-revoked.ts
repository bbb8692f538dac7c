/** Lets the home node go through a collection once after each revocation of a device, and again after its changes are kept. */
import { z } from 'zod'
import { withAllowance } from '../../../base/allowance.ts'
import type { ContextWith, FeatureHooks } from '../../../base/feature.ts'
import { createHomeTask } from '../../../base/home-task.ts'
import { type Collection, defineCollection, lastWriter, type RecordBatch } from '../../../base/records/index.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Delivery } from '../../../network/delivery/index.ts'

const RECORDS_PER_PAGE = 50
/** By collection: the revocations and kept changes after which it was last gone through. */
const finished = defineCollection({
  name: 'sharing.signed-again',
  source: 'none',
  subject: 'none',
  schema: z.string(),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

const selectRevoked = `SELECT count(*) AS devices, coalesce(sum(kept), 0) AS kept FROM device d WHERE account = ? AND cut IS NOT NULL
  AND EXISTS (SELECT 1 FROM record r WHERE r.account = d.account AND r.collection = ?)`

/** Makes the home node go through every collection again, because it has skipped some records. */
export async function signAgainAfterRevocations(batch: RecordBatch): Promise<void> {
  for (const { key } of await batch.all(finished)) batch.delete(finished, key)
}

/** `handle` must be safe to repeat. */
export function afterRevocations<T>(
  context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'records' | 'scheduler' | 'storage'>,
  { isHome }: Pick<Delivery, 'isHome'>,
  collection: Collection<T>,
  handle: (account: Did, page: readonly { key: string; value: T }[]) => Promise<void>,
): FeatureHooks {
  const { name } = collection

  async function handleAll(account: Did, signal: AbortSignal): Promise<void> {
    const records = context.records(account)
    const revoked = await records.cached([], `revoked devices ${name}`, () =>
      context.reader.get<{ devices: number; kept: number }>(selectRevoked, [context.accountOf(account).id, name]),
    )
    const state = `${revoked?.devices} ${revoked?.kept}`
    if (!revoked?.devices || (await records.get(finished, name)) === state) return
    await records.assertIndexed()
    let cursor: string | undefined
    do {
      if (signal.aborted) return
      const page = await records.list(collection, { cursor, limit: RECORDS_PER_PAGE })
      await handle(account, page.items)
      cursor = page.next ?? undefined
    } while (cursor)
    await records.update((batch) => batch.put(finished, name, state))
  }

  return createHomeTask(context, {
    name: `signing ${name} again`,
    watches: ['delivery.home', finished.name],
    isHome,
    async run(account, signal) {
      // The commit that ends a rebuild or a pause runs this again.
      await withAllowance('protective', () => handleAll(account, signal)).catch(ignoreErrors('unavailable'))
      return Infinity
    },
  })
}
