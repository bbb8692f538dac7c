/**
 * Lets the user check the shares that a restore brought back. A backup lacks later revocations and corrections. Friends return some
 * of those, but only once they are online, and nobody else knows of a link or of a page without followers.
 */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { postId } from '../../social/ids.ts'
import { count, nothing, time } from '../fields.ts'

const ofOwner = { kind: 'json', callers: 'session', capability: 'admin', input: z.strictObject({}), errors: [] } as const

const restoredShares = z.object({
  items: z.array(z.object({ id: postId, title: z.string().nullable(), created: time, link: z.boolean(), public: z.boolean() })),
  next: z.null(),
  closed: z.boolean().describe('True until then: this node gives none of them to a new reader.'),
  replies: count.optional().describe('How many of your public replies wait with them.'),
  messages: count.optional().describe('How many messages that were queued in the backup are not sent yet.'),
  profile: z.boolean().optional().describe('Whether your name, bio and picture are withheld.'),
})
export type RestoredShares = z.output<typeof restoredShares>

export const holdsMoreThanLinks = ({ items, replies, messages, profile }: RestoredShares): boolean =>
  Boolean(replies || messages || profile) || items.some(({ link }) => !link)
export const needsConfirmation = (restored: RestoredShares): boolean => restored.items.length > 0 || holdsMoreThanLinks(restored)

export const restoredLinks = defineMethods({
  'shares.restored-links': {
    ...ofOwner,
    http: 'GET /api/v1/restored-links',
    shows: ['shares', 'account'],
    summary: 'Lists the shares and links that a restore brought back, until `shares.keep-links`.',
    output: restoredShares,
  },
  'shares.keep-links': {
    ...ofOwner,
    http: 'POST /api/v1/restored-links/keep',
    summary: 'Confirms that the restored shares, links, queued messages and profile may get new readers.',
    output: nothing,
  },
})
