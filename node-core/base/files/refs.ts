/** References from log chunks to blobs, such as avatars and share packages. A referenced blob is kept and synced. */
import { sealCell } from '../../log/cells.ts'
import { runQuery, unlistQuery } from '../../log/damage/rows.ts'
import type { AccountKeys } from '../../ports/sealer.ts'
import type { Reader, Transaction } from '../../ports/storage.ts'
import { awaitBlob, blobName, blobPlace } from './rows.ts'

const selectKnown =
  'SELECT 1 FROM small_blob WHERE account = ? AND name = ? UNION ALL SELECT 1 FROM blob_ref WHERE account = ? AND name = ?'

export async function addBlobRef(tx: Transaction, account: number, keys: AccountKeys, chunk: number, id: string): Promise<void> {
  const name = blobName(keys, id)
  if (!(await tx.get(selectKnown, [account, name, account, name]))) await awaitBlob({ tx, event: { account }, keys }, id)
  const sealed = sealCell(keys, blobPlace(account, name), { id })
  await tx.run('INSERT INTO blob_ref (account, chunk, name, sealed) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING', [
    account,
    chunk,
    name,
    sealed,
  ])
  await tx.run('DELETE FROM blob_orphan WHERE account = ? AND name = ?', [account, name])
}

/** Removes a chunk's references. */
export async function releaseBlobRefs(tx: Transaction, account: number, chunk: number): Promise<void> {
  const released = await tx.all<{ name: Uint8Array; sealed: Uint8Array }>(
    'DELETE FROM blob_ref WHERE account = ? AND chunk = ? RETURNING name, sealed',
    [account, chunk],
  )
  for (const { name, sealed } of released) {
    await orphanIfUnused(tx, account, name, sealed)
    // A small blob's row holds its key, which must not outlast the record.
    const blob = [account, name]
    await tx.run(`DELETE FROM small_blob WHERE account = ? AND name = ? AND NOT EXISTS (${selectUse})`, [
      ...blob,
      ...blob,
      ...blob,
    ])
  }
}

const selectUse =
  'SELECT 1 FROM blob WHERE account = ? AND name = ? UNION ALL SELECT 1 FROM blob_ref WHERE account = ? AND name = ?'

/** Queues a blob for deletion, unless a conversation or a reference still uses it. */
export async function orphanIfUnused(tx: Transaction, account: number, name: Uint8Array, sealed: Uint8Array): Promise<void> {
  if (await tx.get(selectUse, [account, name, account, name])) return
  await runQuery(tx, unlistQuery(account, { kind: 'file', name: name.toHex() }))
  await tx.run('DELETE FROM blob_awaited WHERE account = ? AND name = ?', [account, name])
  await tx.run('INSERT INTO blob_orphan (account, name, sealed) VALUES (?, ?, ?) ON CONFLICT DO NOTHING', [account, name, sealed])
}

export const isReferenced = async (reader: Reader, account: number, keys: AccountKeys, id: string): Promise<boolean> =>
  (await reader.get('SELECT 1 FROM blob_ref WHERE account = ? AND name = ?', [account, blobName(keys, id)])) !== undefined
