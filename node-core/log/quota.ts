/** An account's storage quota. */
import { VivimError } from '../contract/errors.ts'
import type { Transaction } from '../ports/storage.ts'

/** Selects the quota (0: unlimited) and the bytes used by the log and files. */
export const selectUsed =
  'SELECT quota, files + (SELECT coalesce(sum(used), 0) FROM device d WHERE d.account = a.id) AS used FROM account a WHERE id = ?'

/** Throws `quota-exceeded` if `bytes` more would exceed the fraction `allowance` of the account's quota. */
export async function assertWithinQuota(tx: Transaction, account: number, bytes: number, allowance = 1): Promise<void> {
  const row = await tx.get<{ quota: number; used: number }>(selectUsed, [account])
  if (row && row.quota !== 0 && row.used + bytes > row.quota * allowance) throw new VivimError('quota-exceeded')
}
