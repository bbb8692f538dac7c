/** Own shares that came back after a restore without their files. Each is stored as an excerpt until the files arrive. */

import { type Cache, createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import { LATEST_ANSWER_MS } from '../../../contract/durations.ts'
import type { BlobId, Did } from '../../../contract/ids.ts'
import type { Snapshot } from '../rules/share-record.ts'

export const incompleteLimits = { items: 200, bytes: Infinity, age: LATEST_ANSWER_MS }

export interface Incomplete {
  id: string
  /** The contact that sent the share back after the restore. */
  from: Did
  whole: Snapshot
  /** The package of the excerpt that the share has meanwhile. */
  excerpt: BlobId
}
/** By `excerpt`. */
export type IncompleteShares = Cache<Incomplete>

export const createIncompleteShares = (context: ContextWith<'clock' | 'storage'>): IncompleteShares =>
  createCache(context, {
    name: 'sharing.incomplete',
    source: 'post',
    subject: 'none',
    time: () => context.clock.now(),
    limits: () => incompleteLimits,
  })
