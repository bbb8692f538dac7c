/** Selecting many conversations, and changing them in one call. Moving and Private are in `projects.ts`. */
import { z } from 'zod'
import { MAX_TAG_LENGTH } from '../../content.ts'
import { defineMethods } from '../../method.ts'
import { conversationFilters, conversationId, count, importId } from '../fields.ts'
import { libraryFilters } from './conversations.ts'
import { conversationIds, widenedTokens } from './projects.ts'
import { search } from './search.ts'

const { q, kind, role } = search['search.find'].input.shape

const outcome = z.object({
  changed: z.array(conversationId).describe('Those that were not so already. The opposite call with them is an undo.'),
  missing: count.describe('How many were skipped, because they do not exist or are closed to the caller.'),
})
const write = { kind: 'json', callers: 'session', capability: 'write', reads: 'library', errors: ['storage-full'] } as const

export const bulk = defineMethods({
  'conversations.select': {
    http: 'GET /api/v1/conversation-selection',
    summary:
      'Lists every conversation that has the words and passes the filters. Typos, beginnings of words and meaning do not count.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'everything',
    input: z.strictObject({
      q: q.optional().describe('As for `search.find`, without file: and commit:.'),
      kind,
      role,
      ...conversationFilters,
      private: z.literal(true).optional().describe('Only private conversations.'),
      ...libraryFilters,
      import: importId.optional(),
      folded: z.literal(false).optional().describe('Leaves out the minor sessions that the app’s list folds away.'),
    }),
    output: z.object({
      items: z.array(z.object({ id: conversationId, archived: z.boolean(), private: z.boolean() })),
      next: z.null(),
    }),
    errors: [],
  },
  'conversations.tag': {
    ...write,
    http: 'POST /api/v1/conversation-tags',
    summary: 'Adds a tag to many conversations, or removes it from them.',
    input: z.strictObject({
      conversations: conversationIds,
      tag: z.string().trim().min(1).max(MAX_TAG_LENGTH),
      on: z.boolean().default(true),
      preview: z.boolean().optional().describe('Returns the effects, and changes nothing.'),
    }),
    output: outcome.extend({
      widened: widenedTokens.describe('Tokens that are limited to the tag and gain conversations. Needs the `admin` scope.'),
    }),
  },
  'conversations.archive': {
    ...write,
    http: 'POST /api/v1/conversation-archivings',
    summary: 'Archives many conversations, or takes them out of the archive.',
    input: z.strictObject({ conversations: conversationIds, archived: z.boolean().default(true) }),
    output: outcome,
  },
  'conversations.delete-many': {
    ...write,
    http: 'POST /api/v1/conversation-deletions',
    summary: 'Permanently deletes many conversations. If it is interrupted, each is either deleted or untouched.',
    input: z.strictObject({ conversations: conversationIds }),
    output: outcome.extend({ changed: z.array(conversationId).describe('Those that were deleted.') }),
  },
})
