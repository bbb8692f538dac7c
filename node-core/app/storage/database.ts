/** Chooses the database for a worker thread. PostgreSQL's driver is loaded only in a cluster. */
import type { BucketOptions } from '../../adapters/blobs-s3/bucket.ts'
import { openSqliteReader } from '../../adapters/storage-sqlite/reader.ts'
import type { Reader } from '../../ports/storage.ts'

/** The cluster settings that a worker thread needs. */
export interface SharedStore {
  readonly url: string
  /** This process's id in the lease table. */
  readonly holder: string
  readonly leaseMs: number
  /** The folder of blobs that all nodes mount. */
  readonly blobs: string
  /** Replaces that folder. */
  readonly bucket?: BucketOptions | undefined
}

export async function openReader(directory: string, shared: SharedStore | undefined): Promise<Reader & AsyncDisposable> {
  if (!shared) return await openSqliteReader({ directory })
  const { PostgresReader } = await import('../../adapters/storage-postgres/reader.ts')
  return new PostgresReader(shared.url)
}
