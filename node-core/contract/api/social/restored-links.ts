/**
 * Lets the user check the links that a restore brought back. A backup lacks later revocations. Friends resend those of posts, but
 * nobody else knows that a link was revoked.
 */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { postId } from '../../social/ids.ts'
import { nothing, time } from '../fields.ts'

const ofOwner = { kind: 'json', callers: 'session', capability: 'admin', input: z.strictObject({}), errors: [] } as const

export const restoredLinks = defineMethods({
  'shares.restored-links': {
    ...ofOwner,
    http: 'GET /api/v1/restored-links',
    shows: ['shares', 'account'],
    summary: 'Lists the links that a restore brought back, until `shares.keep-links`.',
    output: z.object({
      items: z.array(z.object({ id: postId, title: z.string().nullable(), created: time })),
      next: z.null(),
      closed: z.boolean().describe('True until then: this node serves none of them.'),
    }),
  },
  'shares.keep-links': {
    ...ofOwner,
    http: 'POST /api/v1/restored-links/keep',
    summary: 'Confirms that the restored links which you have not revoked may open.',
    output: nothing,
  },
})
