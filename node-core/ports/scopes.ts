/** Resolves partial-sync scopes to chunks. */
import type { SyncScope } from '../contract/api/sync.ts'

export interface Scopes {
  /** Keys (`log/chunk-place.ts`) of the imported chunks currently in scope. */
  partsIn(account: number, scope: SyncScope): Promise<ReadonlySet<number>>
}
