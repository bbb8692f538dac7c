/** An account's storage quota. */
import { VivimError } from '../contract/errors.ts'
import type { Reader, Transaction } from '../ports/storage.ts'

const quotaOf = async (reader: Reader, account: number): Promise<{ quota: number; files: number }> =>
  (await reader.get('SELECT quota, files FROM account WHERE id = ?', [account])) ?? { quota: 0, files: 0 }

/** The bytes of an account's stored chunks. */
export const logBytes = async (reader: Reader, account: number): Promise<number> =>
  (await reader.get<{ used: number | null }>('SELECT sum(used) AS used FROM device WHERE account = ?', [account]))?.used ?? 0

/** The quota (0: unlimited), and the bytes used by the log and files. */
export async function usageOf(reader: Reader, account: number): Promise<{ quota: number; used: number }> {
  const [{ quota, files }, log] = await Promise.all([quotaOf(reader, account), logBytes(reader, account)])
  return { quota, used: files + log }
}

/** Throws `quota-exceeded` if `bytes` more would exceed the fraction `allowance` of the account's quota. */
export async function assertWithinQuota(tx: Transaction, account: number, bytes: number, allowance = 1): Promise<void> {
  const { quota, files } = await quotaOf(tx, account)
  if (quota !== 0 && files + (await logBytes(tx, account)) + bytes > quota * allowance) throw new VivimError('quota-exceeded')
}
