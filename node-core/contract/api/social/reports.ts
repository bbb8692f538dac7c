/** Reports of abuse, and the operator's answers to them. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { postId } from '../../social/ids.ts'
import { person, who } from '../../social/person.ts'
import { count, cursor, did, limitOf, nothing, pageOf, time } from '../fields.ts'

export const MAX_REASON_LENGTH = 140

const id = z.string().regex(/^[\w-]{1,64}$/)
export const reportFields = { posts: z.array(z.string().max(2048)).max(20), comment: z.string().max(2000) }
const reportedPost = z.object({
  id: postId,
  public: z.boolean(),
  text: z.string().optional().describe('As it was when it was reported. Absent if it is private and was not included.'),
  truncated: z.boolean().optional(),
  files: count.optional().describe('The number of attachments. A report holds none of them.'),
  url: z.string().optional().describe('Its public page.'),
  removable: z.boolean().optional().describe('Whether `reports.take-down` can remove it.'),
})
export type ReportedPost = z.output<typeof reportedPost>
const report = z
  .object({
    id,
    from: person,
    about: person,
    ...reportFields,
    forwarded: z.boolean(),
    time,
    reported: z
      .array(reportedPost)
      .optional()
      .describe('In `reports.list`: those of `posts` that were found and that `about` wrote.'),
  })
  .meta({ id: 'Report' })
export type Report = z.output<typeof report>

const admin = { kind: 'json', callers: 'session', capability: 'admin' } as const

export const reports = defineMethods({
  'reports.create': {
    kind: 'json',
    callers: 'session',
    capability: 'share',
    http: 'POST /api/v1/reports',
    summary: 'Reports a person to the operator of this node and, if you choose, to their Fediverse server.',
    reads: 'library',
    input: z.strictObject({
      who,
      posts: reportFields.posts.default([]),
      comment: reportFields.comment.default(''),
      forward: z
        .boolean()
        .default(false)
        .describe('For a Fediverse account: also sends the report to its server, with your name.'),
      include: z.boolean().optional().describe('Shows the text of private posts to each operator who gets the report.'),
    }),
    output: report,
    errors: ['not-found', 'profile-needed'],
  },
  'reports.list': {
    ...admin,
    http: 'GET /api/v1/reports',
    summary: 'Lists open reports. Only the operator’s account, the first on the node, receives any.',
    shows: ['requests', 'named post', 'named person'],
    input: z.strictObject({ cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(report),
    errors: [],
  },
  'reports.resolve': {
    ...admin,
    http: 'DELETE /api/v1/reports/{id}',
    summary: 'Closes a report.',
    input: z.strictObject({ id }),
    output: nothing,
    errors: ['not-found', 'profile-needed'],
  },
  'reports.take-down': {
    ...admin,
    http: 'POST /api/v1/reports/take-down',
    protective: true,
    summary: 'Takes down a hosted account’s public post, public reply or link, and tells its author. For the operator.',
    input: z.strictObject({
      post: z.string().trim().min(1).max(2048).describe('Its id or its web address.'),
      author: did.optional().describe('Needed only for a reply, in a cluster.'),
      reason: z.string().trim().max(MAX_REASON_LENGTH).default('').describe('Shown to the author.'),
    }),
    output: z.object({ id: postId }),
    errors: ['not-found'],
  },
})
