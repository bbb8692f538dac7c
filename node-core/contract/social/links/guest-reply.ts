/** A reply under a link, as it is written and as it is listed. */
import { z } from 'zod'
import { time } from '../../api/fields.ts'

export const guestLimits = { name: 60, text: 4000, quote: 500, replies: 300 } as const

export const guestDraft = z.object({
  name: z.string().trim().max(guestLimits.name),
  text: z.string().trim().min(1).max(guestLimits.text),
  quote: z.string().trim().max(guestLimits.quote).optional().describe('The passage that it answers.'),
})
export type GuestDraft = z.output<typeof guestDraft>

export const guestReply = z
  .object({
    id: z.string().max(64),
    by: z.enum(['guest', 'author']),
    name: z.string().max(guestLimits.name).describe('A guest’s name proves nothing, and may be empty.'),
    text: z
      .string()
      .max(guestLimits.text + guestLimits.quote + 10)
      .describe('Plain text.'),
    quote: z.string().max(guestLimits.quote).optional().describe('A passage of the shared text.'),
    time,
    ended: z.literal(true).optional().describe('In the author’s list: it came through a link that no longer opens.'),
  })
  .meta({ id: 'GuestReply' })
export type GuestReply = z.output<typeof guestReply>
