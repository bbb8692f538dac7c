/** What an importer did not understand in a conversation. It is stored as the conversation's `extra.notUnderstood`. */
import { z } from 'zod'
import { sourceFacts } from './sources.ts'

const count = z.int().min(0)

export const notUnderstood = z.object({
  records: count.describe('Records that hold text and are of an unknown kind.'),
  missingHistory: z.boolean().describe('The session refers to earlier turns that were not found.'),
  newerTables: z.boolean().describe('Its database has unknown tables, which may hold further turns.'),
  unknownMarkup: count.optional().describe('Answers with markup that was not understood.'),
  answersOffBranch: count.optional().describe('Visible prompts whose answer is only on another branch.'),
  unclosedFences: count.optional().describe('Code blocks that are still open at a speaker’s label.'),
  unclearReasoning: count.optional().describe('Messages whose text may be mixed with reasoning or tool output.'),
  guessedLayout: count.optional().describe('Messages from a page of unknown layout, which may hold the page’s own labels.'),
  guessedAuthor: count.optional().describe('Prompts with text that was left out because it looks like a program’s.'),
})

/** The signs that a conversation of any format was misread, each with the code of its warning. */
const doubtCodes = [
  ['unknownMarkup', 'markup-unknown'],
  ['answersOffBranch', 'answer-off-branch'],
  ['unclosedFences', 'fence-unclosed'],
  ['unclearReasoning', 'reasoning-unclear'],
  ['guessedLayout', 'layout-guessed'],
  ['guessedAuthor', 'author-guessed'],
] as const
type Doubts = Pick<z.output<typeof notUnderstood>, (typeof doubtCodes)[number][0]>

export const doubtsIn = (found: Doubts | undefined): { code: (typeof doubtCodes)[number][1]; params: { count: number } }[] =>
  doubtCodes.flatMap(([field, code]) => (found?.[field] ? { code, params: { count: found[field] } } : []))

/** Leaves out the counts that are zero. */
export const sumDoubts = (a: Doubts | undefined, b: Doubts): { [Field in keyof Doubts]?: number } =>
  Object.fromEntries(doubtCodes.map(([field]) => [field, (a?.[field] ?? 0) + (b[field] ?? 0)]).filter(([, sum]) => sum))

export const unknownShape = z.object({
  shape: z.string().describe('Field names and value types, without text, paths or ids.'),
  count,
})
export type UnknownShape = z.output<typeof unknownShape>

/** The name of the agent program that a source stands for. Undefined for other sources. */
export const agentNameOf = (source: string): string | undefined =>
  sourceFacts.find((one) => one.source === source)?.folders?.[0]?.name
