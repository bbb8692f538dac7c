/** Confirms that this computer applies kept changes. Without the record, release 0.9.0 says that this computer needs an update. */
import { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'

/** By device. */
const confirmations = defineCollection({
  name: 'devices.applies-kept',
  source: 'none',
  subject: 'account',
  schema: z.literal(true),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

const selectKept = 'SELECT 1 FROM device WHERE account = ? AND kept IS NOT NULL'

export async function confirmKept(
  { accountOf, reader, records }: ContextWith<'accountOf' | 'reader' | 'records'>,
  account: Did,
): Promise<void> {
  const { id, device } = accountOf(account)
  if (!(await reader.get(selectKept, [id])) || (await records(account).get(confirmations, device))) return
  const write = () => records(account).update((batch) => batch.put(confirmations, device, true))
  // After a rebuild, the next commit tries again.
  await withAllowance('protective', write).catch(ignoreErrors('unavailable', 'forbidden', 'event-revoked', 'event-fork'))
}
