import type { z } from 'zod'
import { byField, defineCollection, either } from '../../base/records/index.ts'
import { savedFields } from '../../contract/api/library/saved-searches.ts'

export type Saved = z.output<typeof savedFields>

/** By a hash of the words and filters, so two computers that save the same search write one record. */
export const savedSearchRecords = defineCollection<Saved>({
  name: 'library.saved-search',
  source: 'none',
  subject: 'library',
  schema: savedFields,
  merge: byField<Saved>({ keepsPrivate: either }),
  repeated: 'merged',
})
