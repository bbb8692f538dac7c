/** Lists the copies that would remain after some conversations are deleted. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { postId } from '../../social/ids.ts'
import { conversationId, count } from '../fields.ts'

const titled = <Id extends z.ZodType>(id: Id) => z.array(z.object({ id, title: z.string().nullable() }))

const remains = z.object({
  shares: titled(postId).describe('Sent shares that are not revoked. An expired one still holds its text.'),
  drafts: titled(postId).describe('Drafts of shares. `shares.revoke` discards one.'),
  conversations: titled(conversationId).describe('Forks, continuations, saved snippets and the copies that share links gave.'),
  messages: count.describe('Chat messages in which you sent a part. They stay until you delete them.'),
})
export type Remains = z.output<typeof remains>

export const deleting = defineMethods({
  'conversations.remains': {
    http: 'POST /api/v1/conversation-remains',
    shows: ['library', 'shares'],
    summary: 'Lists the copies of these conversations that deleting them would not erase. Tokens cannot read those afterwards.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ conversations: z.array(conversationId).min(1).max(10_000) }),
    output: remains,
    errors: [],
  },
})
