/** The MCP tools as a model sees them. */
import { z } from 'zod'
import { conversationId, cursor, targetId, title, unitId } from '../../contract/api/fields.ts'
import { MAX_SNIPPET_LENGTH } from '../../contract/api/library/snippets.ts'

export const toolDefinitions = {
  search: {
    scope: 'read',
    description: 'Searches the user’s saved AI conversations and notes. Pass `next` as `cursor` for more results.',
    input: z.strictObject({
      query: z.string().trim().min(1).max(1000).describe('Words, "phrases", prefixes* and -exclusions.'),
      limit: z.int().min(1).max(50).default(10),
      cursor: cursor.optional(),
    }),
  },
  read_conversation: {
    scope: 'read',
    description: 'Reads one page of a conversation. Pass `next` as `cursor` for the following page.',
    input: z.strictObject({
      conversation: conversationId,
      start: unitId.optional().describe('Begin at this unit, such as a search result’s.'),
      hidden: z.boolean().optional().describe('Also returns messages that the provider hides, such as memories.'),
      cursor: z
        .string()
        .regex(/^\d{1,9}\.\d{1,9}\.[a-z0-9-]{1,60}$/)
        .optional(),
    }),
  },
  save_snippet: {
    scope: 'write',
    description: 'Saves a text to the user’s private library.',
    input: z.strictObject({ text: z.string().min(1).max(MAX_SNIPPET_LENGTH), title: title.optional() }),
  },
  draft_share: {
    scope: 'write',
    description: 'Drafts a share. Nothing is sent until the user picks an audience and confirms it in the app.',
    input: z.strictObject({
      items: z.array(targetId).min(1).max(200).describe('Ids of a conversation or of its units.'),
      comment: z.string().max(5000).optional(),
    }),
  },
} as const

export type ToolName = keyof typeof toolDefinitions
export type ToolInput<Name extends ToolName> = z.output<(typeof toolDefinitions)[Name]['input']>
export type ToolResult = Record<string, unknown>
