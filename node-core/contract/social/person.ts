/** How the API names and shows a person. */
import { z } from 'zod'
import { didPattern } from '../ids.ts'

export const actorId = z
  .string()
  .max(2048)
  .refine((id) => didPattern.test(id) || (/^https?:\/\/\S+$/.test(id) && URL.canParse(id)), 'a DID or an actor URL')
  .describe('The DID of a VIVIM account, or the actor URL of another Fediverse account.')
export const who = z
  .string()
  .trim()
  .min(1)
  .max(8192)
  .describe('A contact’s name or handle, handle@host, a DID, an actor URL or an invite link.')
export const handle = z
  .string()
  .regex(/^\w(?:[\w.-]{0,28}\w)?$/, 'up to 30 letters, digits or underscores, with dots and hyphens only inside')

export const person = z
  .object({
    id: actorId,
    handle: z.string().describe('name@host once that host has confirmed it, otherwise the name alone. No leading @.'),
    name: z.string().describe('The display name. Never empty.'),
    avatar: z.string().nullable().describe('The version to pass to people.avatar; null without a picture.'),
    deltaChat: z.literal(true).optional().describe('Set for a friend who uses Delta Chat instead of VIVIM.'),
  })
  .meta({ id: 'Person' })
export type Person = z.output<typeof person>
