/** Renames with retries. Windows refuses to rename a file while a virus scanner or indexer has it open. */
import { rename as renameOnce } from 'node:fs/promises'
import { setTimeout as wait } from 'node:timers/promises'

const RETRY_DELAYS_MS = [10, 30, 100, 300, 1000, 3000]
const lockedCodes: readonly unknown[] = ['EPERM', 'EACCES', 'EBUSY']

export async function rename(
  from: string,
  to: string,
  { platform = process.platform, attempt = renameOnce } = {},
): Promise<void> {
  for (const delay of platform === 'win32' ? RETRY_DELAYS_MS : []) {
    try {
      return await attempt(from, to)
    } catch (error) {
      if (!lockedCodes.includes((error as NodeJS.ErrnoException).code)) throw error
      await wait(delay)
    }
  }
  await attempt(from, to)
}
