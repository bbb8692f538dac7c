import type { ApiCall } from '../../assistants/host.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { ScopeOf } from '../../contract/scope.ts'
import type { Library } from '../../library/conversations/index.ts'
import type { ImportJobs } from '../../library/imports/index.ts'
import type { Groups } from '../../library/projects/index.ts'

/** What merging needs of each of the two nodes. */
export interface MergeSide {
  readonly context: ContextWith<'blobs' | 'caches' | 'clock' | 'keysOf' | 'reader' | 'records' | 'sharedRows' | 'writer'>
  readonly account: OpenAccount
  readonly library: Library
  readonly jobs: Pick<ImportJobs, 'receive' | 'undo'>
  readonly scopeOf: ScopeOf
  readonly call: ApiCall
  groupsOf(account: number): Promise<Groups>
}
