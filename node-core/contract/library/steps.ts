/** The schema of an agent's typed steps, for the API and for exports. `text/tools/steps.ts` reads them. */
import { z } from 'zod'
import { type Step, stepStates } from '../../text/tools/step-types.ts'

const text = z.string()
const ending = z.object({
  state: z.enum(stepStates).exactOptional(),
  exit: z.number().optional(),
  output: text.exactOptional().describe('Absent if it is the text of the call’s result.'),
})
const change = z.object({
  path: text,
  lines: z.array(text),
  written: text.exactOptional(),
  deleted: z.boolean().exactOptional(),
})
const planItem = z.object({ text, state: z.enum(['open', 'active', 'done', 'cancelled']) })

export const steps: z.ZodType<readonly Step[], readonly Step[]> = z.array(
  z.discriminatedUnion('kind', [
    ending.extend({ kind: z.literal('edit'), changes: z.array(change) }),
    ending.extend({ kind: z.literal('shell'), command: text, folder: text.optional() }),
    ending.extend({ kind: z.literal('read'), paths: z.array(text) }),
    ending.extend({ kind: z.literal('plan'), items: z.array(planItem), note: text.optional() }),
    ending.extend({ kind: z.literal('agent'), task: text.optional(), prompt: text }),
    ending.extend({ kind: z.literal('commit'), hash: text, subject: text }),
    ending.extend({ kind: z.literal('report'), text }),
    ending.extend({ kind: z.enum(['search', 'question', 'other']) }),
  ]),
)
