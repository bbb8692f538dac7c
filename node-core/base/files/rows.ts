/** Row formats of the blob tables, which the library and records share. */
import type { BlobId } from '../../contract/ids.ts'
import { openCell, sealCell } from '../../log/cells.ts'
import type { AccountKeys } from '../../ports/sealer.ts'
import type { Transaction } from '../../ports/storage.ts'

/** The content of a `blob_awaited` row. */
export interface AwaitedBlob {
  id: string
  /** Search documents whose text is in the blob. */
  unread: [conversation: number, ordinal: number][]
}

/** The keyed hash that identifies a blob in tables. */
export const blobName = (keys: AccountKeys, id: string): Uint8Array => keys.keyed('blob', id)
/** Associated data of a `blob`, `blob_ref` or `blob_orphan` row. */
export const blobPlace = (account: number, name: Uint8Array): string => `blob/${account}/${name.toHex()}/sealed`
/** Associated data of a `blob_awaited` column. */
export const awaitedPlace = (account: number, name: Uint8Array, column: 'sealed' | 'pieces'): string =>
  `blob_awaited/${account}/${name.toHex()}/${column}`

/** Decrypts the blob id of a `blob`, `blob_ref` or `blob_orphan` row. */
export const blobIn = (account: number, keys: AccountKeys, name: Uint8Array, sealed: Uint8Array): BlobId =>
  openCell<{ id: BlobId }>(keys, blobPlace(account, name), sealed).id

/** Marks a blob as possibly missing, so that sync fetches it. `unread` is a document to index once it arrives. */
export async function awaitBlob(
  { tx, event: { account }, keys }: { tx: Transaction; event: { account: number }; keys: AccountKeys },
  id: string,
  unread?: { conversation: number; ordinal: number },
): Promise<void> {
  const name = blobName(keys, id)
  const place = awaitedPlace(account, name, 'sealed')
  const row = await tx.get<{ sealed: Uint8Array }>('SELECT sealed FROM blob_awaited WHERE account = ? AND name = ?', [
    account,
    name,
  ])
  if (row && !unread) return
  const awaited = row ? openCell<AwaitedBlob>(keys, place, row.sealed) : { id, unread: [] }
  if (unread) awaited.unread.push([unread.conversation, unread.ordinal])
  await tx.run(
    'INSERT INTO blob_awaited (account, name, sealed) VALUES (?, ?, ?) ON CONFLICT (account, name) DO UPDATE SET sealed = excluded.sealed',
    [account, name, sealCell(keys, place, awaited)],
  )
}
