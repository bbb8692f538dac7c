/** API tokens, and access by AI assistants. */

import { z } from 'zod'
import { entityPattern } from '../ids.ts'
import { defineMethods } from '../method.ts'
import { circleId } from '../social/policy.ts'
import {
  assistantReads,
  conversationId,
  count,
  cursor,
  did,
  label,
  limitOf,
  nothing,
  pageOf,
  time,
  workingFolder,
} from './fields.ts'

/** There is no admin scope: a token must not create credentials that outlive it. */
export const tokenScopes = ['read', 'write', 'share'] as const
export const allTokenScopes = [...tokenScopes, 'messages', 'add', 'upload'] as const
export const assistantToolNames = [
  'search',
  'read_conversation',
  'save_snippet',
  'draft_share',
  'search_shared',
  'read_post',
  'list_replies',
  'list_conversations',
  'blame',
  'read_memory',
] as const

const tokenId = z.string().regex(entityPattern)
const access = z.object({
  name: label,
  scopes: z
    .array(z.enum(allTokenScopes))
    .min(1)
    .max(4)
    .default(['read'])
    .describe(
      '`messages` opens the chats with friends. `add` allows only the browser extension’s captures, and `upload` only `uploads.send`. Each of those two stands alone.',
    ),
  reads: assistantReads.optional().describe('Absent: all. `sessions` restricts the token to MCP.'),
  tags: z.array(label).max(20).default([]).describe('Only conversations with one of these tags. Restricts the token to MCP.'),
  projects: z
    .array(label)
    .max(20)
    .default([])
    .describe('Only conversations in projects with these ids, or imported with these project names. Restricts the token to MCP.'),
  circles: z
    .array(circleId)
    .max(20)
    .optional()
    .describe('Also what was shared with these circles, and the replies to your shares. Restricts the token to MCP.'),
  showSecrets: z.boolean().optional().describe('MCP returns credentials instead of removing them.'),
})
export type Access = z.output<typeof access>

/** Whether the token can only add conversations. */
export const readsNothing = ({ scopes }: Pick<Access, 'scopes'>): boolean => scopes.includes('add') || scopes.includes('upload')

/** Whether the token has a limit, and so works only with MCP. */
export const isLimited = ({ reads, tags, projects, circles }: Pick<Access, 'reads' | 'tags' | 'projects' | 'circles'>): boolean =>
  reads === 'sessions' || tags.length + projects.length + (circles?.length ?? 0) > 0

const connector = z
  .object({
    client: z.string().describe('Its OAuth client id.'),
    resource: z.string().describe('The only address at which it works.'),
    device: did.optional().describe('The paired device that approved it, and with which it ends.'),
  })
  .describe('Present for an app that signed in by OAuth.')

export const apiToken = access
  .extend({
    id: tokenId,
    created: time,
    expires: time.nullable(),
    lastUsed: time.nullable(),
    connector: connector.optional(),
    unknownTags: z.array(z.string()).optional().describe('Those of `tags` that no conversation has, so that they open nothing.'),
    secretLinks: z
      .literal(true)
      .optional()
      .describe('It reads the secret links of shares without the `share` scope, because it was created before 0.10.0.'),
  })
  .meta({ id: 'ApiToken' })
export type ApiToken = z.output<typeof apiToken>

export const readsSecretLinks = (token: ApiToken): boolean =>
  token.secretLinks ?? (token.scopes.includes('share') && !isLimited(token))

const activity = z.object({
  id: z.string(),
  time,
  client: z.string(),
  tool: z.enum([...assistantToolNames, 'api']).describe('`api`: a token’s reads through the API, during up to ten minutes.'),
  subject: z.string().describe('The search query, or the id of the conversation, post or draft. For `api`, the methods.'),
  error: z.string().nullable(),
  requests: count.optional().describe('For `api`: how many reads.'),
  bulk: z
    .enum(['export', 'stream'])
    .optional()
    .describe('For `api`: the requests were exports, or opened streams. Each kind has entries of its own.'),
  conversations: z
    .array(z.object({ id: conversationId, title: z.string().nullable() }))
    .describe('Up to three of those that it read, with their present titles. Deleted ones are left out.'),
  conversationCount: count.describe('How many it read. For several exports, at least as many as the largest held.'),
})
export type AssistantActivity = z.output<typeof activity>

export const tokens = defineMethods({
  'tokens.create': {
    http: 'POST /api/v1/tokens',
    summary: 'Creates an API token. The secret is returned only once. Every scope but `add` and `upload` includes reading.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ ...access.shape, expires: time.nullable().default(null) }),
    output: apiToken.extend({ token: z.string() }),
    errors: [],
  },
  'tokens.list': {
    http: 'GET /api/v1/tokens',
    shows: [],
    summary: 'Lists API tokens, newest first.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: pageOf(apiToken),
    errors: [],
  },
  'tokens.revoke': {
    http: 'DELETE /api/v1/tokens/{token}',
    summary: 'Revokes an API token and closes its open streams.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ token: tokenId }),
    output: nothing,
    errors: ['not-found'],
  },
})

export const assistant = defineMethods({
  'assistant.call': {
    http: 'POST /api/v1/assistant/calls',
    summary: 'Runs an MCP tool for “vivim mcp”.',
    kind: 'json',
    callers: 'local',
    input: z.strictObject({
      ...access.shape,
      folder: workingFolder.optional(),
      tool: z.enum(assistantToolNames),
      input: z.record(z.string(), z.unknown()).default({}),
    }),
    output: z.record(z.string(), z.unknown()),
    errors: ['not-found'],
  },
  'assistant.activity': {
    http: 'GET /api/v1/assistant/activity',
    shows: [],
    summary: 'Lists recent MCP tool calls and tokens’ reads, newest first.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(activity),
    errors: [],
  },
})
