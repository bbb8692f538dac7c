/** An agent’s work in one session, and in all sessions of a project. */
import { z } from 'zod'
import { MINUTE } from '../../durations.ts'
import { defineMethods } from '../../method.ts'
import { conversationId, count, time, unitId } from '../fields.ts'
import { projectId } from './projects.ts'

/** A session counts as running for this long after its program wrote to it. */
export const RUNNING_MS = 2 * MINUTE

const modelTokens = z
  .object({
    model: z.string().nullable(),
    input: count.describe('Without what was read from the cache or written to it.'),
    output: count.describe('Includes reasoning.'),
    cacheRead: count,
    cacheWrite: count,
  })
  .meta({ id: 'ModelTokens' })
export type ModelTokens = z.output<typeof modelTokens>
export const tokenKinds = ['input', 'output', 'cacheRead', 'cacheWrite'] as const
export const totalTokens = (tokens: ModelTokens): number => tokenKinds.reduce((sum, kind) => sum + tokens[kind], 0)

const tokens = z.array(modelTokens).describe('Most used model first. Each response counts once. Empty if none are recorded.')
const changedFile = z.object({ path: z.string(), added: count, removed: count, deleted: z.boolean().optional() })
const place = z.object({ conversation: conversationId, title: z.string().nullable(), unit: unitId, time: time.nullable() })
const read = { kind: 'json', callers: 'session', capability: 'read', errors: ['not-found'] } as const
const ofProject = z.strictObject({
  project: projectId,
  private: z.literal(false).optional().describe('Leaves out private conversations.'),
})

export const sessions = defineMethods({
  'conversations.work': {
    ...read,
    http: 'GET /api/v1/conversations/{conversation}/work',
    summary: 'Returns an agent session’s duration, git branch, changed files and tokens. Subagents and all branches count.',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId }),
    output: z.object({
      duration: count.describe('Milliseconds, without pauses of more than 30 minutes.'),
      branch: z.string().nullable(),
      files: z.array(changedFile).describe('In the order of their first change; at most 1,000.'),
      tokens,
    }),
  },
  'conversations.original': {
    ...read,
    http: 'GET /api/v1/conversations/{conversation}/original',
    summary: 'Tells whether the agent program on this computer still has the session, and how to resume it there.',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId }),
    output: z.object({
      command: z.string().nullable().describe('Null if the session is not on this computer.'),
      running: z.boolean().describe('True if the program wrote to the session in the last two minutes.'),
    }),
  },
  'projects.activity': {
    ...read,
    http: 'GET /api/v1/projects/{project}/activity',
    summary: 'Counts a project’s conversations by the week of their last message.',
    reads: 'library',
    input: ofProject.extend({ until: time.describe('The end of the last week.') }),
    output: z.object({ weeks: z.array(count).describe('52 weeks, oldest first.') }),
  },
  'projects.work': {
    ...read,
    http: 'GET /api/v1/projects/{project}/work',
    summary: 'Returns the most changed files, the latest commits and the tokens of a project’s sessions.',
    reads: 'library',
    input: ofProject,
    output: z.object({
      pending: count.describe('Sessions that are not counted yet. Each call reads more of them, newest first.'),
      files: z
        .array(changedFile.extend({ sessions: count, latest: z.array(place).describe('Up to 5 of those sessions.') }))
        .describe('The 20 files that most sessions changed.'),
      commits: z.array(place.extend({ hash: z.string(), subject: z.string() })).describe('The latest 30.'),
      tokens,
    }),
  },
})
