/** What an importer did not understand in an agent's session. It is stored as the conversation's `extra.notUnderstood`. */
import { z } from 'zod'
import { programNames } from '../api/library/watching.ts'

const count = z.int().min(0)

export const notUnderstood = z.object({
  records: count.describe('Records that hold text and are of an unknown kind.'),
  missingHistory: z.boolean().describe('The session refers to earlier turns that were not found.'),
  newerTables: z.boolean().describe('Its database has unknown tables, which may hold further turns.'),
})

export const unknownShape = z.object({
  shape: z.string().describe('Field names and value types, without text, paths or ids.'),
  count,
})
export type UnknownShape = z.output<typeof unknownShape>

/** The name of the agent program that a source stands for. Undefined for other sources. */
export const agentNameOf = (source: string): string | undefined =>
  Object.entries(programNames).find(([program]) => program === source)?.[1]
