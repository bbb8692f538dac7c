/** Text that a user has begun in the app. It stays on this node, encrypted, so that browsers need not store it. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'

const place = z.string().min(1).max(300).describe('Where the text was typed. The client chooses the name.')
const base = { kind: 'json', callers: 'session', capability: 'share', errors: [] } as const

export const drafts = defineMethods({
  'drafts.get': {
    ...base,
    http: 'GET /api/v1/drafts',
    summary: 'Returns an unsent post, reply, message or note. The text is empty if there is none.',
    reads: 'library',
    input: z.strictObject({ place }),
    output: z.object({ text: z.string() }),
  },
  'drafts.set': {
    ...base,
    http: 'POST /api/v1/drafts',
    summary: 'Keeps an unsent post, reply, message or note. Empty text discards it. The newest 100 are kept.',
    reads: 'library',
    input: z.strictObject({ place, text: z.string().max(100_000) }),
    output: z.object({
      withheld: z
        .boolean()
        .optional()
        .describe('The text holds a recovery phrase, or an invite, pairing or sign-in link. The place now has no draft.'),
    }),
  },
})
