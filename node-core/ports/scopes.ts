/** Resolves partial-sync scopes to chunks. */

import type { SyncScope } from '../contract/api/sync.ts'
import type { BlobId, ConversationId } from '../contract/ids.ts'

export interface Scopes {
  /** Keys (`log/chunk-place.ts`) of the imported chunks currently in scope. */
  partsIn(account: number, scope: SyncScope): Promise<ReadonlySet<number>>
  /** The digests and size of a conversation's stored chunks, and its files. Undefined if it is not in the library. */
  contentOf(
    account: number,
    conversation: ConversationId,
  ): Promise<{ parts: Uint8Array[]; bytes: number; files: BlobId[] } | undefined>
}
