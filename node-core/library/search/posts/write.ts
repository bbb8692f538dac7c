/** Changes the index of posts, on the writer's thread. */
import type { RandomBytes } from '../../../ports/clock.ts'
import type { PostIndexChange } from '../../../ports/documents.ts'
import type { Sealer } from '../../../ports/sealer.ts'
import type { Transactor } from '../../../ports/storage.ts'
import { clearAccount, deleteDocuments, insertSegment } from '../projection.ts'
import { prepareSegment } from '../segments/prepare.ts'
import { bumpVersion } from '../tables.ts'
import { postStorage } from './tables.ts'

export async function changePostIndex(
  storage: Transactor,
  account: number,
  sealer: Sealer,
  random: RandomBytes,
  { clear, removed = [], added = [], queries = [] }: PostIndexChange,
): Promise<void> {
  const segment = added.length > 0 && prepareSegment(added, sealer, random, account)
  await postStorage(storage).transaction(async (tx) => {
    if (clear) {
      await clearAccount(tx, account)
      await tx.run('DELETE FROM post_search_document WHERE account = ?', [account])
    }
    for (const number of removed) {
      await deleteDocuments(tx, account, number, 'all')
      await tx.run('DELETE FROM post_search_document WHERE account = ? AND number = ?', [account, number])
    }
    for (const number of new Set(added.map(({ conversation }) => conversation))) {
      // This keeps the version at or above every number in use.
      await tx.run(bumpVersion, [account])
      await tx.run('INSERT INTO post_search_document (account, number) VALUES (?, ?)', [account, number])
    }
    if (segment) await insertSegment(tx, account, segment)
    for (const { sql, parameters } of queries) await tx.run(sql, parameters)
  })
}
