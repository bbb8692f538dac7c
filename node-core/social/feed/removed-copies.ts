/** The private posts whose copy the user has removed. They are in the log, so that no computer of the account takes them again. */
import { z } from 'zod'
import { defineCollection, lastWriter } from '../../base/records/index.ts'

export const removedCopies = defineCollection({
  name: 'feed.removed-copy',
  source: 'none',
  subject: { post: 'key', timeline: 'any' },
  schema: z.object({ author: z.string() }),
  group: ({ author }) => author,
  merge: lastWriter,
  repeated: 'merged',
})
