/** Keeping order in a circle: removing posts and replies, and reports to those who can. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { postId } from '../../social/ids.ts'
import { actorId, person } from '../../social/person.ts'
import { circleId } from '../../social/policy.ts'
import { count, cursor, limitOf, nothing, pageOf, time } from '../fields.ts'
import { MAX_REASON_LENGTH, reportFields } from './reports.ts'

export const circleReportId = z.string().regex(/^[a-z2-7]{26}$/)
export const removalReason = z.string().trim().max(MAX_REASON_LENGTH)
const postOrReply = postId.describe('The id of a post or a reply.')

const subject = {
  about: person.nullable().describe('Who wrote it. Null if only its id has arrived.'),
  post: postId.nullable().describe('For a reply: the post that it is under.'),
  reply: postId.optional(),
  time,
}
const report = z.object({
  kind: z.literal('report'),
  id: circleReportId,
  from: person,
  ...subject,
  comment: z.string(),
  state: z.enum(['open', 'dismissed', 'post-removed', 'member-removed']),
  text: z.string().optional().describe('The start of your own copy, as it is now. Absent if you cannot see it.'),
  changed: z.boolean().optional().describe('True if your copy differs from the one that was reported.'),
  isMember: z.boolean().describe('Whether the reported person is still in the circle.'),
})
const removal = z
  .object({
    kind: z.literal('removal'),
    id: postOrReply,
    from: person,
    ...subject,
    reason: z.string(),
    state: z
      .enum(['waiting', 'confirmed', 'refused'])
      .describe('`waiting`: hidden, until the owner’s node confirms the removal or refuses it.'),
    text: z.string().optional().describe('Only for what you wrote yourself.'),
  })
  .meta({ id: 'CircleRemoval' })
const moderationEntry = z.discriminatedUnion('kind', [report, removal]).meta({ id: 'ModerationEntry' })
export type ModerationEntry = z.output<typeof moderationEntry>

const read = { kind: 'json', callers: 'session', capability: 'read' } as const
const write = { ...read, capability: 'share', reads: 'nothing' } as const

export const circleModeration = defineMethods({
  'circle-moderation.list': {
    ...read,
    http: 'GET /api/v1/circles/{circle}/moderation',
    shows: ['named circle', 'named post', 'named person'],
    summary:
      'Lists a circle’s open reports, and then its closed reports and removals. Others than moderators get only the removals of what they wrote.',
    reads: 'library',
    input: z.strictObject({ circle: circleId, cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(moderationEntry).extend({ open: count.describe('The number of open reports.') }),
    errors: ['not-found'],
  },
  'circle-moderation.options': {
    ...read,
    http: 'GET /api/v1/circles/{circle}/moderation/options',
    shows: ['named circle', 'named person'],
    summary: 'Says what you can do about a person in a circle, and who would get a report about them.',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId, person: actorId }),
    output: z.object({
      mayRemove: z.boolean().describe('Whether you can remove the person, and what they wrote.'),
      recipients: z.array(person),
      unreached: z.array(person).describe('Those who would get a report if they had updated VIVIM.'),
      outdated: z.array(person).describe('The members on release 0.10.0 or earlier, which knows no removals of posts.'),
    }),
    errors: ['not-found'],
  },
  'circle-moderation.remove': {
    ...write,
    http: 'POST /api/v1/circles/{circle}/removals',
    protective: true,
    summary: 'Removes a post or a reply from a circle. Your role must allow removing members, and outrank that of its writer.',
    reads: 'library',
    input: z.strictObject({
      circle: circleId,
      id: postOrReply,
      reason: removalReason.default('').describe('Shown to the writer and the moderators.'),
    }),
    output: removal,
    errors: ['not-found', 'too-many-requests'],
  },
  'circle-moderation.report': {
    ...write,
    http: 'POST /api/v1/circles/{circle}/reports',
    summary: 'Reports a post or a reply to the moderators who outrank its writer. The report holds no copy of the text.',
    reads: 'library',
    input: z.strictObject({ circle: circleId, id: postOrReply, comment: reportFields.comment.default('') }),
    output: z.object({ id: circleReportId, recipients: z.array(person) }),
    errors: ['not-found', 'conflict', 'too-many-requests'],
  },
  'circle-moderation.dismiss': {
    ...write,
    http: 'POST /api/v1/circles/{circle}/reports/{report}/dismiss',
    summary: 'Closes a report for everyone who got it. The reporter is not told.',
    input: z.strictObject({ circle: circleId, report: circleReportId }),
    output: nothing,
    errors: ['not-found'],
  },
})
