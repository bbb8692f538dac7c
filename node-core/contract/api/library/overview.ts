/** What the library holds, for its owner alone. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { count, source } from '../fields.ts'

/** A smaller library has no subjects. */
export const MIN_FOR_SUBJECTS = 30

const read = {
  shows: ['library'],
  kind: 'json',
  callers: 'session',
  capability: 'read',
  reads: 'everything',
  errors: [],
} as const

export const libraryOverview = defineMethods({
  'library.months': {
    ...read,
    http: 'GET /api/v1/library/months',
    summary: 'Counts conversations by the month of their last message and by assistant, oldest first.',
    input: z.strictObject({ timeZone: z.string().max(100).default('UTC').describe('Such as Europe/Madrid.') }),
    output: z.object({
      items: z.array(z.object({ month: z.string().describe('Such as 2026-03.'), source, count })),
      next: z.null(),
      undated: count,
    }),
  },
  'library.subjects': {
    ...read,
    http: 'GET /api/v1/library/subjects',
    summary: 'Suggests the library’s subjects, the clearest first. Each is a search.',
    input: z.strictObject({ wait: z.boolean().optional().describe('Answers only once the subjects are worked out.') }),
    output: z.object({
      items: z.array(
        z.object({
          id: z.string().describe('Stays the same as long as `q` does, and reveals none of its words.'),
          name: z.string(),
          q: z.string(),
          count,
        }),
      ),
      next: z.null(),
      pending: z.literal(true).optional().describe('They are being worked out in the background.'),
    }),
  },
})
