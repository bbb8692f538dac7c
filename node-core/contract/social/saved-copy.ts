/** Who may be sent text that the user saved from someone else's private post. */
import { z } from 'zod'
import { conversationId } from '../api/fields.ts'
import { VivimError } from '../errors.ts'
import { person } from './person.ts'
import { circleId } from './policy.ts'

export const savedText = z.object({
  conversation: conversationId.describe('The saved copy, or a fork, continuation or snippet of it.'),
  author: person,
  circle: z.object({ id: circleId, name: z.string() }).optional().describe('The circle that the post came through.'),
  quoted: z.boolean().optional().describe('True if the text comes in with the quoted post, and not with `items`.'),
})
export type SavedText = z.output<typeof savedText>

interface Audience {
  public?: boolean | undefined
  link?: boolean | undefined
  friends?: boolean | undefined
  circles?: readonly string[] | undefined
  people?: readonly string[] | undefined
}

/** The texts that `audience` must not get. */
export const outsideAudience = (saved: readonly SavedText[], audience: Audience): SavedText[] =>
  saved.filter(
    ({ author, circle }) =>
      audience.public ||
      audience.link ||
      audience.friends ||
      audience.circles?.some((id) => id !== circle?.id) ||
      audience.people?.some((id) => id !== author.id),
  )

/** Error: `saved-copy`. */
export function requireSavedAudience(saved: readonly SavedText[], audience: Audience): void {
  const [refused] = outsideAudience(saved, audience)
  if (!refused) return
  const { author, circle } = refused
  const allowed = circle ? `${author.name} or to the circle ${circle.name}` : author.name
  throw new VivimError('saved-copy', `This has text from a private post by ${author.name}. You can send it only to ${allowed}.`)
}
