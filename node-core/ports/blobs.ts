/**
 * File bytes, content-addressed and sealed; events and projections refer to them by {@link BlobId}.
 * Acceptance suite: `tests/acceptance/blobs.ts`. Errors: `blob-not-found`, `storage-full`, `storage-corrupt`.
 */
import type { BlobId, Did } from '../contract/ids.ts'

export interface Blobs {
  /** Stores a stream durably, deduplicated per account. Returns its id, size and added disk bytes (0 for a duplicate). */
  put(account: Did, bytes: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<{ id: BlobId; size: number; added: number }>
  /** Size in bytes, or undefined where this account has no such blob. */
  size(account: Did, id: BlobId): Promise<number | undefined>
  /** Reads the range [start, end). Each frame is authenticated before it is yielded. */
  read(account: Did, id: BlobId, range?: { start: number; end: number }, signal?: AbortSignal): AsyncIterable<Uint8Array>
  /** Deletes a blob. Idempotent. */
  delete(account: Did, id: BlobId): Promise<void>
  /**
   * Deletes blobs not in `keep` that were last stored before `before` (epoch milliseconds), while `shouldContinue` returns true.
   * Returns the count.
   */
  sweep(account: Did, keep: ReadonlySet<BlobId>, before: number, shouldContinue?: () => boolean): Promise<number>
  /** In a cluster, makes the unfinished deletions of the account's former holders fail. Call it before using a blob. */
  takeOver?(account: Did): Promise<void>
  /** Bytes on disk of one account. */
  used(account: Did): Promise<number>
}
