/** An agent’s work in one session, and in all sessions of a project. */
import { z } from 'zod'
import { MINUTE } from '../../durations.ts'
import { defineMethods } from '../../method.ts'
import { conversationId, count, cursor, limitOf, pageOf, source, time, unitId } from '../fields.ts'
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

const commit = z.object({
  hash: z.string().describe('Empty if the session did not print it.'),
  subject: z.string(),
  unit: unitId,
  time: time.nullable(),
})
const failure = z.object({ command: z.string(), error: z.string().describe('Up to three lines of its output.'), unit: unitId })
const fix = failure.extend({
  explanation: z.string().describe('What the agent said before the change. May be empty.'),
  files: z.array(z.string()),
  change: z.string().describe('The first changed lines, or the commands that were run instead.'),
  fix: unitId.describe('The first step of the change.'),
  edits: z.array(unitId).describe('The first 10 edits of the change. Empty if commands fixed it.'),
  passed: unitId.describe('The run that passed.'),
})
export type Fix = z.output<typeof fix>

const ending = z.object({
  outcome: z.array(z.string()).describe('Up to two lines, in the transcript’s own words and without credentials.'),
  branch: z.string().nullable(),
  unfinished: z.boolean().describe('True if the last turn has no closing answer.'),
})
const outcome = ending.extend({
  conversation: conversationId,
  failing: z.string().nullable().describe('A command that failed at the end, and did not pass again.'),
})
export type Outcome = z.output<typeof outcome>

const sessionSummary = ending
  .extend({
    pullRequest: z.string().nullable().describe('Its address.'),
    failing: failure.nullable(),
    turns: count,
    files: z.array(
      changedFile.extend({
        name: z.string().describe('The path within the project, if it is there.'),
        edits: z.array(unitId).describe('The first 50 calls that changed it.'),
      }),
    ),
    commits: z.array(commit),
    fixes: z.array(fix).describe('Commands that failed and later passed; the last 200.'),
  })
  .meta({ id: 'SessionSummary' })
export type SessionSummary = z.output<typeof sessionSummary>

const turn = z.object({
  unit: unitId.describe('The start of its prompt.'),
  time: time.nullable(),
  asked: z.string(),
  ended: z.string().describe('What its closing answer reports. May be empty.'),
  answer: unitId.nullable(),
  unfinished: z.boolean(),
  files: z.array(z.string()),
  commits: z.array(commit),
})
export type SummaryTurn = z.output<typeof turn>

export const MAX_OUTCOMES = 50
export const MAX_BLAME_LINES = 500
const code = z.string().max(100_000)
export const blamedText = code
  .min(1)
  .refine((text) => text.trimEnd().split('\n').length <= MAX_BLAME_LINES, `must have at most ${MAX_BLAME_LINES} lines`)
const neighbours = code.refine((text) => text.split('\n').length <= 20, 'must have at most 20 lines').optional()
const lineNumbers = z.array(count).describe('Lines of `text`, from 1.')
const blameItem = place.extend({
  source,
  turn: unitId.describe('The start of the turn. `unit` is the edit.'),
  prompt: z.string(),
  explanation: z.string().describe('What the agent said before the edit. May be empty.'),
  ended: z.string(),
  path: z.string().describe('The file’s path at the time.'),
  lines: lineNumbers,
  link: z.string(),
})
export type BlameItem = z.output<typeof blameItem>
const pending = count.describe('Sessions that are not read yet. Each call reads more of them.')
const blame = z.object({
  items: z.array(blameItem).describe('The turn that wrote most of the lines is first.'),
  unknown: lineNumbers.describe('The lines that no stored edit wrote.'),
  common: lineNumbers.describe('The lines that are too short or too common to tell.'),
  pending,
})
export type Blame = z.output<typeof blame>

export const sessions = defineMethods({
  'conversations.summary': {
    ...read,
    http: 'GET /api/v1/conversations/{conversation}/summary',
    shows: ['library'],
    summary: 'Tells what a session did. Undone turns, failed edits and reverted commits are left out.',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId }),
    output: sessionSummary,
  },
  'conversations.turns': {
    ...read,
    http: 'GET /api/v1/conversations/{conversation}/turns',
    summary: 'Lists the turns of the active path: what was asked, how it ended, and its files and commits.',
    reads: 'library',
    input: z.strictObject({ conversation: conversationId, cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(turn).extend({ total: count }),
  },
  'conversations.outcomes': {
    ...read,
    http: 'POST /api/v1/conversations/outcomes',
    summary: 'Returns the outcomes of those conversations that are agents’ sessions.',
    reads: 'library',
    input: z.strictObject({ conversations: z.array(conversationId).min(1).max(MAX_OUTCOMES) }),
    output: z.object({ items: z.array(outcome), pending }),
    errors: [],
  },
  'projects.blame': {
    ...read,
    http: 'POST /api/v1/projects/{project}/blame',
    summary: 'Finds the turns whose edits wrote these lines, among a project’s sessions.',
    reads: 'library',
    input: z.strictObject({
      project: projectId,
      path: z.string().min(1).max(4096).describe('The file’s path now. It is compared as text, and never opened.'),
      text: blamedText,
      before: neighbours.describe('A few lines above `text`. They tell common lines apart.'),
      after: neighbours.describe('A few lines below it.'),
    }),
    output: blame,
  },
  'conversations.work': {
    ...read,
    http: 'GET /api/v1/conversations/{conversation}/work',
    shows: ['library'],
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
    shows: ['library'],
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
    shows: ['library'],
    input: ofProject.extend({ until: time.describe('The end of the last week.') }),
    output: z.object({ weeks: z.array(count).describe('52 weeks, oldest first.') }),
  },
  'projects.work': {
    ...read,
    http: 'GET /api/v1/projects/{project}/work',
    shows: ['library'],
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
