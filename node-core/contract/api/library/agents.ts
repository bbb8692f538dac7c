/** Continuing a conversation elsewhere, and connecting agent programs on the node's computer. */
import { z } from 'zod'
import { entityPattern } from '../../ids.ts'
import { continuationBudgets } from '../../library/continuation.ts'
import { defineMethods } from '../../method.ts'
import { assistantReads, conversationId, count, messageId, pageOf } from '../fields.ts'
import { suggestion } from './watching.ts'

export const continuingPrograms = ['codex', 'opencode', 'claude-code'] as const
export type ContinuingProgram = (typeof continuingPrograms)[number]
export const agentClients = ['codex', 'claude-code', 'gemini-cli', 'opencode', 'cursor', 'claude-desktop'] as const
export type AgentClient = (typeof agentClients)[number]
export const agentNames: Readonly<Record<AgentClient, string>> = {
  'codex': 'Codex',
  'claude-code': 'Claude Code',
  'gemini-cli': 'Gemini CLI',
  'opencode': 'opencode',
  'cursor': 'Cursor',
  'claude-desktop': 'Claude Desktop',
}
/** `command` is the `vivim` command itself. */
export const setupTargets = [...agentClients, 'command'] as const
export type SetupTarget = (typeof setupTargets)[number]

const source = (budget: number) => ({
  id: z
    .string()
    .regex(entityPattern)
    .describe('A conversation, or a post that allows saving. A post is saved to the library first.'),
  leaf: messageId.optional().describe('Selects a branch; absent: the active one.'),
  budget: z.int().min(2000).max(continuationBudgets.file).default(budget).describe('Maximum characters of history.'),
  showSecrets: z.boolean().optional().describe('Keeps credentials, which are otherwise removed.'),
})
const cut = {
  budget: count,
  omitted: count.describe('Messages that were left out or shortened to fit the budget.'),
}
const continuation = z.object({
  id: conversationId,
  title: z.string(),
  turns: z
    .array(z.object({ role: z.enum(['user', 'assistant']), text: z.string() }))
    .describe('The first is a notice that names the source. Tool calls are quoted text.'),
  prompt: z.string().describe('The same as one text, for a web chat.'),
  missingFiles: z.array(z.string()).describe('The names of the files whose content is left out.'),
  ...cut,
})
export type Continuation = z.output<typeof continuation>

const setup = z.object({
  target: z.enum(setupTargets),
  folder: z.string().optional().describe('The program’s own folder, if the user added it.'),
  found: z.boolean().describe('Whether the program has been used on this computer.'),
  installed: z.boolean(),
  recall: z.boolean().optional().describe('Whether its sessions start with a brief. Absent if they cannot.'),
  hookChanged: z.boolean().optional().describe('An earlier hook was just rewritten. Codex must trust it again.'),
  reads: assistantReads.optional().describe('What its entry lets it read. Absent if it has none.'),
  readsChosen: z.boolean().optional().describe('False for an entry that reads everything because nobody has chosen.'),
  limited: z.boolean().optional().describe('Whether its entry also limits it to tags or projects.'),
  files: z
    .array(z.object({ path: z.string(), content: z.string().describe('What VIVIM adds to the file.') }))
    .describe('The brief’s hook is last.'),
  problem: z.string().optional().describe('Why the files cannot be changed.'),
})
export type Setup = z.output<typeof setup>

const setupPlan = z.object({
  programs: z.array(setup).describe('Those that were found.'),
  folders: z.array(suggestion.extend({ problem: z.string().optional().describe('Why it could not be watched.') })),
})
export type SetupPlan = z.output<typeof setupPlan>

const path = z.string().min(1).max(4096).describe('The folder of Codex, Claude Code or Gemini CLI, such as one in WSL.')
const recall = z.boolean().default(true).describe('Adds the brief at the start of each session.')
const reads = assistantReads.optional().describe('Absent: an existing entry keeps its access, and a new one gets “all”.')

export const agents = defineMethods({
  'continuations.prepare': {
    http: 'POST /api/v1/continuations',
    summary: 'Turns a conversation or a post into history for another assistant. A post also needs the capability to save it.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({
      ...source(continuationBudgets.prompt),
      whole: z
        .boolean()
        .optional()
        .describe('Keeps tool calls whole, and adds the text of files. Each document appears in its last version.'),
    }),
    output: continuation,
    errors: ['not-found'],
  },
  'continuations.find-session': {
    http: 'GET /api/v1/continuations/session',
    summary: 'Finds a conversation by the id that its agent gave the session.',
    kind: 'json',
    callers: 'local',
    input: z.strictObject({ session: z.string().min(1).max(200) }),
    output: z.object({ id: z.string().regex(entityPattern), source: z.string() }),
    errors: ['not-found'],
  },
  'agents.continue': {
    http: 'POST /api/v1/agents/sessions',
    summary: 'Writes a conversation or a post as a new session of an agent program on the node’s computer. Starts nothing.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ ...source(continuationBudgets.session), program: z.enum(continuingPrograms) }),
    output: z.object({ id: z.string(), path: z.string(), command: z.string().describe('Resumes the session.'), ...cut }),
    errors: ['not-found'],
  },
  'agents.list': {
    http: 'GET /api/v1/agents',
    shows: [],
    summary: 'Lists the agent programs that VIVIM can be added to, with the changes that this makes.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: pageOf(setup).extend({ others: z.array(setup).default([]).describe('The programs in folders that the user added.') }),
    errors: [],
  },
  'agents.set-up': {
    http: 'POST /api/v1/agents/setups',
    summary: 'Adds VIVIM to an agent program’s settings, or removes it.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ target: z.enum(setupTargets), on: z.boolean(), recall, reads, folder: path.optional() }),
    output: setup,
    errors: [],
  },
  'agents.set-folder': {
    http: 'POST /api/v1/agents/folders',
    summary: 'Adds an agent program’s folder and imports its sessions, or takes VIVIM out of that folder and forgets it.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ path, on: z.boolean() }),
    output: setup,
    errors: [],
  },
  'agents.plan': {
    http: 'GET /api/v1/agents/plan',
    shows: [],
    summary: 'Finds the agent programs on the node’s computer, and the folders that hold the user’s history.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: setupPlan,
    errors: [],
  },
  'agents.set-up-all': {
    http: 'POST /api/v1/agents/plan',
    summary: 'Adds VIVIM to every program that “agents.plan” finds, and imports and watches its folders.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      recall,
      reads,
      programs: z.boolean().default(true).describe('False changes no program’s settings.'),
      folders: z.boolean().default(true).describe('False imports and watches nothing.'),
    }),
    output: setupPlan,
    errors: [],
  },
})
