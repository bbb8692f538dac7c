/** The MCP tools as a model sees them. */

import { z } from 'zod'
import { conversationId, cursor, label, source, targetId, title, unitId } from '../../contract/api/fields.ts'
import { blamedText } from '../../contract/api/library/sessions.ts'
import { MAX_SNIPPET_LENGTH, retoldMessages } from '../../contract/api/library/snippets.ts'
import type { Access } from '../../contract/api/tokens.ts'
import { postId } from '../../contract/social/post.ts'
import { DATE_FORMS } from './days.ts'

const filters = {
  project: label.optional().describe('A project’s name or id.'),
  source: source.optional().describe('`claude` is the web chat, and `claude-code` the agent.'),
  from: z.string().max(40).optional().describe(`The first day: ${DATE_FORMS}.`),
  to: z.string().max(40).optional().describe('The last day, in the same forms.'),
}

const searchInput = z.strictObject({
  query: z
    .string()
    .trim()
    .min(1)
    .max(100_000)
    .describe(
      'Words, a question or a pasted error, "phrases", prefixes* and -exclusions. file:PATH and commit:HASH find the sessions that changed a file or made a commit.',
    ),
  limit: z.int().min(1).max(50).default(10),
  cursor: cursor.optional(),
})

export const toolDefinitions = {
  search: {
    title: 'Search your conversations',
    scope: 'read',
    description:
      'Searches the user’s sessions with every agent, their web chats and their notes. Gives the best passage of each conversation, and in `ended` how that turn ended. A session also has its `outcome`, and an error that was solved its `fix`. Pass `next` as `cursor` for more results.',
    input: searchInput.extend({
      ...filters,
      conversation: conversationId.optional().describe('Gives every matching passage of this conversation instead.'),
      limit: z.int().min(1).max(50).optional().describe('Default: 5.'),
    }),
  },
  list_conversations: {
    title: 'List your conversations',
    scope: 'read',
    description:
      'Lists the user’s conversations, newest first, each with the start of its last answer in `ended`. A session also has its `outcome`.',
    input: z.strictObject({
      ...filters,
      titlesOnly: z.boolean().optional().describe('Leaves out `ended` and `outcome`.'),
      outcomesOnly: z.boolean().optional().describe('Leaves out `ended`.'),
      limit: z.int().min(1).max(50).optional().describe('Default: 10.'),
      cursor: cursor.optional(),
    }),
  },
  read_conversation: {
    title: 'Read a conversation',
    scope: 'read',
    description: 'Reads one page of a conversation, with its commands and edits. Pass `next` as `cursor` for the following page.',
    input: z.strictObject({
      conversation: conversationId,
      start: unitId.optional().describe('Begin at this unit, such as a search result’s.'),
      overview: z.boolean().optional().describe('Gives a line or two for each turn, with ids for `start`. Begin with this.'),
      talkOnly: z.boolean().optional().describe('Gives only prompts and answers, with each tool call as one line.'),
      hidden: z.boolean().optional().describe('Also returns messages that the provider hides, such as memories.'),
      cursor: z
        .string()
        .regex(/^\d{1,9}\.\d{1,9}\.[a-z0-9-]{1,60}$/)
        .optional(),
    }),
  },
  blame: {
    title: 'Find who wrote a line',
    scope: 'read',
    description:
      'Finds the sessions that wrote lines of code, with the prompt and the agent’s explanation. Use it to learn why code is as it is.',
    input: z.strictObject({
      path: z.string().min(1).max(4096).describe('The file’s path, absolute if possible.'),
      text: blamedText.describe('The lines as they stand in the file. Include a few around a short one.'),
      project: filters.project.describe('A project’s name or id. Default: the one that holds `path`, or else all.'),
    }),
  },
  read_memory: {
    title: 'Read notes and memories',
    scope: 'read',
    description:
      'Gives the user’s notes for you, and what other assistants or computers remember about a project and about the user. Pass `next` as `cursor` for more.',
    input: z.strictObject({
      project: filters.project.describe('A project’s name or id. Default: the one that you work in.'),
      cursor: z
        .string()
        .regex(/^\d{1,9}$/)
        .optional(),
    }),
  },
  save_snippet: {
    title: 'Save to VIVIM',
    scope: 'write',
    description: 'Saves a chat or a text to the user’s private library. Give either `messages` or `text`.',
    input: z.strictObject({
      messages: retoldMessages.optional().describe('For “save this”: the exchange, word for word as far as you can.'),
      text: z.string().min(1).max(MAX_SNIPPET_LENGTH).optional(),
      title: title.optional(),
    }),
  },
  draft_share: {
    title: 'Draft a share',
    scope: 'write',
    description: 'Drafts a share. Nothing is sent until the user confirms it in VIVIM. To share this chat, save it first.',
    input: z.strictObject({
      items: z.array(targetId).min(1).max(200).describe('Ids of a conversation or of its units.'),
      comment: z.string().max(5000).optional(),
      circle: label.optional().describe('The name of the circle that the user means, such as “family”.'),
    }),
  },
  search_shared: {
    title: 'Search what was shared',
    scope: 'read',
    description:
      'Searches the conversations that people shared with the user’s circles, such as a team, and their replies. An error that they solved comes with its `fix`.',
    input: searchInput,
  },
  read_post: {
    title: 'Read a shared conversation',
    scope: 'read',
    description: 'Reads one page of a shared conversation. Pass `next` as `cursor` for the following page.',
    input: z.strictObject({
      post: postId,
      cursor: z
        .string()
        .regex(/^\d{1,9}\.\d{1,9}$/)
        .optional(),
    }),
  },
  list_replies: {
    title: 'List replies',
    scope: 'read',
    description: 'Lists replies, such as review comments, newest first, with the passages that they quote.',
    input: z.strictObject({
      post: postId.optional().describe('Default: the user’s own recent shares.'),
      limit: z.int().min(1).max(50).default(20),
      cursor: z
        .string()
        .regex(/^\d{1,9}$/)
        .optional(),
    }),
  },
} as const

export type ToolName = keyof typeof toolDefinitions
export type ToolInput<Name extends ToolName> = z.output<(typeof toolDefinitions)[Name]['input']>

const sharedTools = ['search_shared', 'read_post', 'list_replies'] as const
export type SharedToolName = (typeof sharedTools)[number]

export const isSharedTool = (tool: ToolName): boolean => sharedTools.some((name) => name === tool)

/** Why this access does not include the tool, if it does not. */
export function refusalOf(tool: ToolName, scopes: Access['scopes'], hasCircles: boolean): string | undefined {
  const { scope } = toolDefinitions[tool]
  if (!scopes.includes(scope)) return `This tool needs the “${scope}” scope.`
  return isSharedTool(tool) && !hasCircles
    ? 'This tool needs access to a circle. The user can give it on a project’s page.'
    : undefined
}
