import { z } from 'zod'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { time } from '../../contract/api/fields.ts'
import { inviteFailures } from '../../contract/api/social/invites.ts'

const schema = z.object({
  created: time,
  answered: time.optional(),
  /** Present until the inviter has answered. */
  link: z.string().nullable(),
  /** The same person's unanswered one-time invites that `link` replaced. They are used first. */
  replaced: z.array(z.object({ link: z.string(), created: time, mailed: time.optional() })).optional(),
  /** The circle to join once its invitation arrives. */
  circle: z.string().nullable(),
  /** More such circles, from the same person's other invites. */
  moreCircles: z.array(z.string()).optional(),
  error: z.enum(inviteFailures).nullable(),
  /** `wanted`: the user chose to ask even with an expired invite. `open`: the inviter has the request, and has not decided. */
  ask: z.enum(['wanted', 'open']).optional(),
  /** The link was for anyone, so the inviter does not follow back by itself. */
  oneWay: z.boolean().optional(),
  /** When a mail relay last took the request. */
  mailed: time.optional(),
  /** The inviter's card was unknown, so the two have no other traffic that a refused invite could disturb. */
  isStranger: z.boolean().optional(),
  /** Set once the user may write ahead of the answer. `follows`: the pending follow is this invite's. */
  early: z.object({ follows: z.boolean() }).optional(),
  /** The post that came in a file with the invite, and whether the user has replied to it. */
  post: z.object({ id: z.string(), hasReply: z.boolean() }).optional(),
})
export type Accepted = z.infer<typeof schema>
/** Keyed by the inviter's DID. */
export const accepted = defineCollection({
  name: 'invites.accepted',
  source: 'none',
  subject: 'account',
  schema,
  merge: lastWriter,
  deletionWins: true,
})
