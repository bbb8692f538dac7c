/**
 * Blobs that are stored as a row, in the transaction of the record that refers to them. A file would cost two more disk syncs.
 * Readers, including other devices, cannot tell them from files.
 */

import { hash } from 'node:crypto'
import { attempt } from '../../contract/attempt.ts'
import type { BlobId, Did } from '../../contract/ids.ts'
import { blobIdOf } from '../../crypto/blob-id.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { AccountKeys, KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import { restoreBox, trimBox } from './padded-box.ts'
import { blobName } from './rows.ts'

interface SmallBlobDeps {
  reader: Reader
  keysOf: KeysOf
  accountOf(did: Did): { id: number }
  write(queries: readonly Query[]): Promise<void>
}

const placeOf = (account: number, name: Uint8Array): string => `small_blob/${account}/${name.toHex()}`
const removal = (account: number, name: Uint8Array): Query => ({
  sql: 'DELETE FROM small_blob WHERE account = ? AND name = ?',
  parameters: [account, name],
})

/** The id of a package that was encrypted with `key`, and the statements that store it and count it against the quota. */
export function smallBlob(
  account: number,
  keys: AccountKeys,
  { bytes, key }: { bytes: Uint8Array; key: Uint8Array },
  now: number,
): { id: BlobId; queries: Query[] } {
  const id = blobIdOf(hash('sha256', bytes, 'buffer'))
  const name = blobName(keys, id)
  const sealed = keys.sealer.seal(placeOf(account, name), trimBox(bytes, key))
  const queries = [
    {
      sql: 'INSERT INTO small_blob (account, name, stored, sealed) VALUES (?, ?, ?, ?) ON CONFLICT DO NOTHING',
      parameters: [account, name, now, sealed],
    },
    { sql: 'UPDATE account SET files = files + ? WHERE id = ? AND quota <> 0', parameters: [sealed.length, account] },
  ]
  return { id, queries }
}

/** Adds the rows to what `files` holds. `put` always writes a file. */
export function withSmallBlobs(files: Blobs, { reader, keysOf, accountOf, write }: SmallBlobDeps): Blobs {
  async function find(did: Did, blob: BlobId): Promise<Uint8Array | undefined> {
    const { id } = accountOf(did)
    const name = blobName(keysOf(id), blob)
    const row = await reader.get<{ sealed: Uint8Array }>('SELECT sealed FROM small_blob WHERE account = ? AND name = ?', [
      id,
      name,
    ])
    // A repair stores a file in place of a damaged row.
    return row && attempt(() => restoreBox(keysOf(id).sealer.open(placeOf(id, name), row.sealed)))
  }

  return {
    put: (...call) => files.put(...call),
    size: async (did, blob) => (await find(did, blob))?.length ?? (await files.size(did, blob)),
    async *read(did, blob, range, signal) {
      const bytes = await find(did, blob)
      if (bytes) yield bytes.subarray(range?.start, range?.end)
      else yield* files.read(did, blob, range, signal)
    },
    async delete(did, blob) {
      const { id } = accountOf(did)
      const row = removal(id, blobName(keysOf(id), blob))
      if (await reader.get('SELECT 1 FROM small_blob WHERE account = ? AND name = ?', row.parameters)) await write([row])
      await files.delete(did, blob)
    },
    async sweep(did, keep, before, shouldContinue = () => true) {
      const { id } = accountOf(did)
      const sql = 'SELECT name FROM small_blob WHERE account = ? AND stored < ?'
      const old = await reader.all<{ name: Uint8Array }>(sql, [id, Math.min(before, Number.MAX_SAFE_INTEGER)])
      const kept = new Set(old.length > 0 ? [...keep].map((blob) => blobName(keysOf(id), blob).toHex()) : [])
      const unused = shouldContinue() ? old.filter(({ name }) => !kept.has(name.toHex())) : []
      if (unused.length > 0) await write(unused.map(({ name }) => removal(id, name)))
      return unused.length + (await files.sweep(did, keep, before, shouldContinue))
    },
    async used(did) {
      const sql = 'SELECT coalesce(sum(length(sealed)), 0) AS bytes FROM small_blob WHERE account = ?'
      return ((await reader.get<{ bytes: number }>(sql, [accountOf(did).id]))?.bytes ?? 0) + (await files.used(did))
    },
  }
}
