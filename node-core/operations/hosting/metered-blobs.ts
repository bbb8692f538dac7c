/** Counts the files that features store, such as attachments and share packages, against the account's quota. */

import { currentAllowance } from '../../base/allowance.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { usageOf } from '../../log/quota.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { Query, Reader } from '../../ports/storage.ts'

/** Redacting a share stores its package again, and the old one stays until it is swept. */
const PROTECTIVE_BYTES = 256 * 1024 * 1024

interface MeterDeps {
  reader: Reader
  accountOf(did: Did): { id: number }
  write(queries: readonly Query[]): Promise<void>
  /** Frees the disk's reserve if it is needed. A stream cannot be written again after a failure. */
  beforeProtective(): Promise<void>
}

/** `put` can fail with `quota-exceeded`. Deletions are not subtracted here: maintenance recounts the files. */
export function meteredBlobs(blobs: Blobs, { reader, accountOf, write, beforeProtective }: MeterDeps): Blobs {
  return {
    async put(did, bytes, signal) {
      const { id } = accountOf(did)
      const usage = () => usageOf(reader, id)
      const count = (added: number) =>
        write([{ sql: 'UPDATE account SET files = files + ? WHERE id = ?', parameters: [added, id] }])
      if (currentAllowance() === Infinity) await beforeProtective()
      const stored = await blobs.put(did, bytes, signal)
      if (stored.added <= 0 || !(await usage()).quota) return stored
      // Counted before the check, so that concurrent uploads see each other.
      await count(stored.added)
      const after = await usage()
      if (!after.quota || after.used <= Math.min(after.quota * currentAllowance(), after.quota + PROTECTIVE_BYTES)) return stored
      await blobs.delete(did, stored.id)
      await count(-stored.added)
      throw new VivimError('quota-exceeded')
    },
    size: (...call) => blobs.size(...call),
    read: (...call) => blobs.read(...call),
    delete: (...call) => blobs.delete(...call),
    sweep: (...call) => blobs.sweep(...call),
    used: (...call) => blobs.used(...call),
  }
}
