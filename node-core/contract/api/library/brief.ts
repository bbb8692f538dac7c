/** The brief that an agent gets when a session starts. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { assistantReads, label } from '../fields.ts'

/** The user's notes have a budget of their own. */
export const MAX_BRIEF_CHARACTERS = 2000

export const brief = defineMethods({
  'agents.brief': {
    http: 'POST /api/v1/agents/briefs',
    summary:
      'Gives an assistant the user’s notes and the newest conversations of a folder’s project, as “vivim recall” prints them.',
    kind: 'json',
    callers: 'local',
    input: z.strictObject({
      folder: z.string().min(1).max(4096).describe('An absolute path on the node’s machine.'),
      reads: assistantReads.optional(),
      tags: z.array(label).max(20).default([]).describe('The assistant’s limits, as in a token.'),
      projects: z.array(label).max(20).default([]),
      circles: z.array(label).max(20).default([]).describe('Names or ids.'),
      session: z
        .strictObject({ source: label, key: z.string().min(1).max(200), compacted: z.boolean() })
        .optional()
        .describe('The running session. It is named only after a compaction.'),
    }),
    output: z.object({ text: z.string().describe('Empty if there is nothing to recall.') }),
    errors: [],
  },
})
