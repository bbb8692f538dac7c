/** Storing an import's files within the account's quota. */
import { VivimError } from '../../../contract/errors.ts'
import type { BlobId, Did } from '../../../contract/ids.ts'
import { usageOf } from '../../../log/quota.ts'
import type { Blobs } from '../../../ports/blobs.ts'
import type { Query, Reader } from '../../../ports/storage.ts'

export interface FileStoreDeps {
  account: { id: number; did: Did }
  blobs: Pick<Blobs, 'put' | 'delete' | 'used'>
  reader: Reader
  write(queries: readonly Query[]): Promise<void>
  signal: AbortSignal
}
export interface FileStore {
  /** Stores a blob and returns its id. Errors: `quota-exceeded` (nothing is stored), and those of {@link Blobs.put}. */
  store(bytes: AsyncIterable<Uint8Array>): Promise<BlobId>
  /** Updates the account's storage usage. Call when the import ends. */
  settle(): Promise<void>
}

export function fileStore({ account, blobs, reader, write, signal }: FileStoreDeps): FileStore {
  /** Blob bytes added by this import. */
  let added = 0
  const room = async (): Promise<{ quota: number; used: number }> => {
    const row = await usageOf(reader, account.id)
    return { quota: row.quota, used: row.used + added }
  }
  return {
    async store(bytes) {
      const { quota } = await room()
      const put = await blobs.put(account.did, quota === 0 ? bytes : upTo(quota, bytes), signal)
      added += put.added
      // Check after writing: only then is it known whether the blob was a duplicate, which uses no quota.
      if (quota !== 0 && put.added > 0 && (await room()).used > quota) {
        added -= put.added
        await blobs.delete(account.did, put.id)
        throw new VivimError('quota-exceeded')
      }
      return put.id
    },
    async settle() {
      if (added === 0) return
      await write([{ sql: 'UPDATE account SET files = files + ? WHERE id = ?', parameters: [added, account.id] }])
      added = 0
    },
  }
}

/** Aborts the stream as soon as it exceeds the whole quota. */
async function* upTo(most: number, bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let size = 0
  for await (const piece of bytes) {
    size += piece.length
    if (size > most) throw new VivimError('quota-exceeded')
    yield piece
  }
}
