/**
 * Conversations, messages and units. A conversation is a tree of messages, read one path at a time. `leaf` selects the path
 * through that message to its newest leaf; the default is the active path.
 */

import { z } from 'zod'
import { authors, documentDoubts, fileOrigins } from '../../content.ts'
import { madeKinds } from '../../library/made.ts'
import { steps } from '../../library/steps.ts'
import { defineMethods } from '../../method.ts'
import {
  blobId,
  bytes,
  conversationFilters,
  conversationId,
  count,
  cursor,
  importId,
  label,
  limitOf,
  messageId,
  nothing,
  pageOf,
  role,
  source,
  time,
  title,
  unitId,
} from '../fields.ts'

export const madeKind = z.enum(madeKinds)
const madeFilter = z.array(madeKind).max(madeKinds.length).optional().describe('Only conversations that made one of these.')

/** The filters that listing, finding and selecting share, beyond `conversationFilters`. */
export const libraryFilters = {
  archived: z.boolean().optional(),
  starred: z.boolean().optional(),
  inferred: z.boolean().optional(),
  made: madeFilter,
  minQuestions: count.optional().describe('Only conversations with at least this many of your prompts on the active path.'),
  maxQuestions: count.optional().describe('Only conversations with at most this many.'),
  lastBefore: time.optional().describe('Only conversations whose last message is earlier. `to` asks about their start.'),
}

export const conversationSummary = z
  .object({
    id: conversationId,
    source,
    title: z.string().nullable(),
    created: time.nullable(),
    updated: time.nullable().describe('As imported.'),
    lastMessage: time.optional().describe('When its last message was written, if that differs from `updated`.'),
    models: z.array(z.string()),
    project: z.string().nullable().describe('The project’s name as imported.'),
    projectId: z.string().nullable().describe('The project that it is in now.'),
    projectName: z.string().nullable(),
    projectAliases: z.array(z.string()).optional().describe('Earlier ids of its project, which filters and limits still accept.'),
    private: z.boolean().describe('True if the conversation or its project is private, or for the reason in `privateBy`.'),
    privateBy: z
      .enum(['folder', 'original', 'question'])
      .optional()
      .describe('It worked in a private folder, copies a private conversation, or waits for `projects.answer`.'),
    awaitsAnswer: z
      .boolean()
      .optional()
      .describe('True while it is closed to assistants until `projects.answer` or `uploads.allow`.'),
    uploadedBy: z.object({ id: z.string(), name: z.string() }).optional().describe('The token that brought it.'),
    tags: z.array(z.string()),
    messages: count.describe('Messages of all branches.'),
    branches: count.describe('Messages off the active path.'),
    length: count
      .optional()
      .describe('Prompts and answers on the active path. An estimate for a conversation that 0.6.0 stored.'),
    made: z.array(madeKind).optional().describe('What its answers made, on any branch. Absent if nothing.'),
    starred: z.boolean(),
    archived: z.boolean(),
    inferred: z.boolean().describe('True if the provider has no conversations and the importer reconstructed this thread.'),
    minor: z.boolean().optional().describe('In lists: true for a subagent or an empty test session, which the app folds away.'),
  })
  .meta({ id: 'ConversationSummary' })

const conversation = conversationSummary
  .extend({
    key: z.string().describe('The provider’s own id.'),
    kind: z.string().nullable().describe('The document type, if not a conversation: project, memory …'),
    incarnation: count.describe(
      'How many times it was deleted and re-imported. Events about the conversation include this number.',
    ),
    extra: z.record(z.string(), z.unknown()).optional().describe('Other provider fields, verbatim.'),
    imports: z.array(importId).describe('The imports that added or changed it.'),
    leaves: z
      .array(z.object({ message: messageId, time: time.nullable(), messages: count }))
      .max(200)
      .describe('The last message of each branch, active path first; at most 200.'),
    assistants: z
      .object({
        reads: z.enum(['sessions', 'all', 'none']).describe('The narrowest `reads` that includes it. `none`: it is private.'),
        lastRead: z
          .object({ time, client: z.string() })
          .nullable()
          .describe(
            'When an MCP tool or a token last got more than its title, among the latest 5,000 entries of `assistant.activity`.',
          ),
      })
      .optional()
      .describe('Only in the owner’s answer of `conversations.get`.'),
    leavesTotal: count,
    edited: z
      .object({ title: z.boolean(), archived: z.boolean(), starred: z.boolean() })
      .describe('Which imported fields the user has overridden.'),
  })
  .meta({ id: 'Conversation' })

const node = z
  .object({
    id: messageId,
    parent: messageId.nullable(),
    role,
    time: time.nullable(),
    hidden: z.boolean().optional(),
    folded: z.boolean().optional(),
    units: count,
  })
  .meta({ id: 'TreeNode' })

const message = z
  .object({
    id: messageId,
    key: z.string().describe('The provider’s id, or one generated by the importer.'),
    conversation: conversationId,
    parent: messageId.nullable(),
    role,
    author: z.string().optional().describe('A tool’s or agent’s name.'),
    time: time.nullable(),
    updated: time.optional(),
    model: z.string().optional(),
    hidden: z.boolean().optional().describe('True if the provider hides this message.'),
    folded: z.boolean().optional().describe('True if collapsed by default, like a system prompt.'),
    parts: z.array(z.looseObject({ type: z.string() })).describe('The message’s content parts, in order.'),
    extra: z.record(z.string(), z.unknown()).optional().describe('Other provider fields, verbatim.'),
  })
  .meta({ id: 'Message' })

export const unitKinds = [
  'prose',
  'heading',
  'list',
  'quote',
  'code',
  'table',
  'math',
  'image',
  'html',
  'reasoning',
  'tool-call',
  'tool-result',
  'artifact',
  'attachment',
  'unknown',
] as const

export const unit = z
  .object({
    id: unitId,
    message: messageId,
    role,
    kind: z.enum(unitKinds),
    text: z
      .string()
      .describe('The unit’s exact slice of the original message. User edits are notes with `edits`; see “notes.list”.'),
    code: z.string().optional().describe('For code blocks: the text between the fences.'),
    language: z.string().optional(),
    part: count.describe('The index of the message part that contains the unit.'),
    writtenBy: z.enum(authors).optional().describe('Who wrote it. A default share holds what the person and the model said.'),
    typed: z.boolean().optional().describe('True if the person typed it, although it looks like a program’s text.'),
    name: z.string().optional().describe('The name of the tool, artifact or attachment.'),
    title: z.string().optional(),
    url: z.string().optional(),
    data: z.unknown().optional().describe('Raw tool input or output, or a part of unknown type.'),
    call: z.string().optional().describe('Pairs a tool call with its result, if the provider gave an id.'),
    error: z.boolean().optional().describe('True if the tool reported an error.'),
    steps: steps.optional().describe('What an agent did here, if the call’s name, input and result do not tell.'),
    recalled: z.boolean().optional().describe('True if VIVIM told an agent this. It is not indexed, recalled or shared.'),
    doubt: z.enum(documentDoubts).optional().describe('For a document: why its text may differ from what the provider showed.'),
    file: z
      .object({
        kind: z.enum(['image', 'audio', 'video', 'file']),
        mime: z.string(),
        origin: z.enum(fileOrigins).optional().describe('Absent if unknown, which counts as uploaded.'),
        size: bytes.optional(),
        width: count.optional(),
        height: count.optional(),
        blob: blobId.optional().describe('Absent when the export did not hold the bytes.'),
      })
      .optional(),
    citations: z
      .array(
        z.object({
          number: count.describe('Numbered from 1 within the part. Repeated sources share a number.'),
          start: count.optional().describe('The passage in the unit’s text, in UTF-16 code units; absent: the text as a whole.'),
          end: count.optional(),
          title: z.string().optional(),
          url: z.string().optional().describe('http or https.'),
          quote: z.string().optional(),
          public: z
            .boolean()
            .optional()
            .describe('True for a public web page. Absent for uploads, drives, mail and the unknown.'),
        }),
      )
      .optional()
      .describe('Cited sources. Citations of the whole text appear on its last unit.'),
    // Message-level fields appear only on the first unit.
    first: z.boolean().optional().describe('True at the first unit of a message.'),
    time: time.optional(),
    model: z.string().optional(),
    author: z.string().optional(),
    hidden: z.boolean().optional(),
    folded: z.boolean().optional(),
    setAside: z.boolean().optional().describe('True if the message’s `extra` holds text that a program added to it.'),
    siblings: z
      .object({
        index: count.describe('From 0, in the order of time.'),
        count,
        previous: messageId.optional(),
        next: messageId.optional(),
      })
      .optional()
      .describe('Alternative branches. Present on the first unit of a message with siblings.'),
  })
  .meta({ id: 'Unit' })

/** Pages through one path with `next` and `previous`. `cursor` takes precedence over `at`, and `at` over `start`. */
const pathInput = z.strictObject({
  conversation: conversationId,
  leaf: messageId.optional().describe('Any message of the path to read; absent: the active path.'),
  cursor: cursor.optional(),
  limit: limitOf(50),
})
const pathPage = <T extends z.ZodType>(item: T) =>
  pageOf(item).extend({
    previous: cursor.nullable(),
    leaf: messageId.nullable().describe('The end of the path that was read; null in an empty conversation.'),
  })

const outlineEntry = z
  .object({
    unit: unitId.describe('The question’s first unit, or the heading.'),
    message: messageId,
    index: count.describe('The unit’s zero-based index in the path. Pass it as `at` to `conversations.units`.'),
    kind: z.enum(['question', 'heading']),
    level: z.int().min(0).max(6).describe('1 to 6 for a heading, 0 for a question.'),
    text: z.string().max(120).describe('One line of plain text, truncated with “…”.'),
  })
  .meta({ id: 'OutlineEntry' })

export const conversations = defineMethods({
  'conversations.list': {
    http: 'GET /api/v1/conversations',
    shows: ['library'],
    summary: 'Lists conversations that match the filters, newest first.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      ...conversationFilters,
      ...libraryFilters,
      import: importId.optional(),
      unchanged: z.boolean().optional().describe('With `import`: also lists the conversations that it held but did not change.'),
      order: z.enum(['updated', 'created']).default('updated').describe('`updated` sorts by the last message.'),
      cursor: cursor.optional(),
      limit: limitOf(50),
    }),
    output: pageOf(conversationSummary),
    errors: [],
  },
  'conversations.get': {
    http: 'GET /api/v1/conversations/{conversation}',
    shows: ['library'],
    summary: 'One conversation without its messages.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId }),
    output: conversation,
    errors: ['not-found'],
  },
  'conversations.tree': {
    http: 'GET /api/v1/conversations/{conversation}/tree',
    summary: 'Every message of every branch, without its text, parents first.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      conversation: conversationId,
      cursor: cursor.optional(),
      limit: z.int().min(1).max(5000).default(5000).describe('Maximum items per page.'),
    }),
    output: pageOf(node).extend({ current: messageId.nullable().describe('The end of the active path.') }),
    errors: ['not-found'],
  },
  'conversations.messages': {
    http: 'GET /api/v1/conversations/{conversation}/messages',
    summary: 'Lists the messages on one path, with their content.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: pathInput.extend({ start: messageId.optional().describe('The first page begins at this message.') }),
    output: pathPage(message),
    errors: ['not-found'],
  },
  'conversations.units': {
    http: 'GET /api/v1/conversations/{conversation}/units',
    summary: 'Lists the units on one path, for display.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    shows: ['library'],
    input: pathInput.extend({
      start: z.union([unitId, messageId]).optional().describe('The first page begins at this unit or message.'),
      document: z.string().max(2000).optional().describe('Lists only the versions of the artifact with this `name`.'),
      at: count.optional().describe('The first page begins at the unit of this index in the path; from 0.'),
    }),
    output: pathPage(unit).extend({
      total: count.describe('Units of the whole path.'),
      offset: count.describe('The index in the path of the page’s first unit.'),
    }),
    errors: ['not-found'],
  },
  'conversations.outline': {
    http: 'GET /api/v1/conversations/{conversation}/outline',
    shows: ['library'],
    summary: 'Returns a path’s outline: the user’s questions and the answers’ headings. Skips hidden messages.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      conversation: conversationId,
      leaf: messageId.optional().describe('Any message of the path; absent: the active path.'),
      cursor: cursor.optional(),
      limit: z.int().min(1).max(2000).default(2000).describe('Maximum items per page.'),
    }),
    output: pageOf(outlineEntry),
    errors: ['not-found'],
  },
  'conversations.edit': {
    http: 'PATCH /api/v1/conversations/{conversation}',
    summary: 'Overrides the title, archived or starred state. Null restores the imported value.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({
      conversation: conversationId,
      title: title.nullable().optional(),
      archived: z.boolean().nullable().optional(),
      starred: z.boolean().nullable().optional(),
    }),
    output: conversation,
    errors: ['not-found', 'storage-full'],
  },
  'conversations.delete': {
    http: 'DELETE /api/v1/conversations/{conversation}',
    summary: 'Permanently deletes a conversation and erases its content.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId }),
    output: nothing,
    errors: ['not-found', 'storage-full'],
  },
  'messages.get': {
    http: 'GET /api/v1/messages/{message}',
    summary: 'Returns a message with its content.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ message: messageId }),
    output: message,
    errors: ['not-found'],
  },
  'units.get': {
    http: 'GET /api/v1/units/{unit}',
    shows: ['library'],
    summary: 'One unit.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ unit: unitId }),
    output: unit,
    errors: ['not-found'],
  },
  'facets.get': {
    http: 'GET /api/v1/facets',
    shows: ['library'],
    summary: 'Lists filter values with counts, most frequent first.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ private: z.literal(false).optional().describe('Leaves private conversations out.') }),
    output: z.object({
      sources: z.array(z.object({ value: source, count })),
      models: z.array(z.object({ value: label, count })),
      projects: z.array(z.object({ value: label, id: z.string(), count })),
      tags: z.array(z.object({ value: label, count })),
    }),
    errors: [],
  },
})
