/** The files of all accounts: blobs and staged uploads. */

import type { OpenAccount } from '../../base/accounts.ts'
import { withSmallBlobs } from '../../base/files/small-blobs.ts'
import type { Did } from '../../contract/ids.ts'
import type { Blobs } from '../../ports/blobs.ts'
import { openBlobs, openStaging } from './files.ts'
import type { StoreWith } from './store.ts'

export interface AccountFiles {
  readonly blobs: Blobs
  /** Cancels the unfinished deletions of the account's former holders in a cluster. */
  takeOver(did: Did): Promise<void>
  /** Deletes the blobs and staged uploads of a closed account. */
  deleteAll(account: OpenAccount): Promise<void>
}

export async function openAccountFiles(
  store: StoreWith<'accountOf' | 'cluster' | 'config' | 'keysOf' | 'random' | 'reader' | 'write'>,
): Promise<AccountFiles> {
  const { config, reader, random, accountOf, cluster } = store
  /** Closed accounts whose files are being deleted. */
  const deleting = new Map<Did, OpenAccount>()
  const blobs = await openBlobs(config.dataDirectory, (did) => deleting.get(did) ?? accountOf(did), random, cluster)
  return {
    blobs: withSmallBlobs(blobs, store),
    takeOver: async (did) => await blobs.takeOver?.(did),
    async deleteAll(account) {
      deleting.set(account.did, account)
      try {
        await blobs.sweep(account.did, new Set(), Number.POSITIVE_INFINITY)
      } finally {
        deleting.delete(account.did)
      }
      const sql = "SELECT staged FROM import WHERE account = ? AND staged <> ''"
      for (const { staged } of await reader.all<{ staged: string }>(sql, [account.id]))
        await openStaging(config.dataDirectory, account, random).remove(staged)
    },
  }
}
