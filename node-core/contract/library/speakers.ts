/** The question about a text whose speakers are unclear, and its answer. Files and pastes use the same ones. */
import { z } from 'zod'
import { count, label } from '../api/fields.ts'
import { VivimError } from '../errors.ts'

export const speakerChoices = z
  .array(z.object({ speakers: z.array(z.object({ label: z.string(), example: z.string() })), turns: count }))
  .describe('Pairs of labels that take turns, best first. If there are none, the text can only be kept as one document.')

export const speakerAnswer = z.strictObject({
  me: label.optional().describe('If the speakers are unclear: the label that starts the user’s turns.'),
  assistant: label.optional().describe('With `me`: the label of the answers. By default the one that takes turns with `me`.'),
  document: z.boolean().optional().describe('Keeps a text whole, as one message.'),
})
export type SpeakerAnswer = z.output<typeof speakerAnswer>

/** Undefined if nothing was answered. Error: `bad-request` if the fields contradict each other. */
export function answerIn({ me, assistant, document }: SpeakerAnswer): SpeakerAnswer | undefined {
  if (assistant !== undefined && me === undefined) throw new VivimError('bad-request', 'assistant: needs “me” too.')
  if (document && me !== undefined) throw new VivimError('bad-request', 'document: cannot be combined with “me”.')
  return document ? { document } : me === undefined ? undefined : { me, ...(assistant !== undefined && { assistant }) }
}
