/** A project and its circle: the sessions that wait to be shared there, and the members' posts about it. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { circleId } from '../../social/policy.ts'
import { conversationId, count, cursor, limitOf, nothing, pageOf, source, time } from '../fields.ts'
import { projectId } from '../library/projects.ts'
import { feedItem } from './feed.ts'

export const MAX_OFFERS = 200

const offer = z
  .object({
    conversation: conversationId,
    title: z.string().nullable(),
    source,
    updated: time,
    project: z.object({ id: projectId, name: z.string().nullable() }),
    circle: z.object({ id: circleId, name: z.string() }),
    outcome: z.array(z.string()).optional(),
    summary: z.boolean().optional().describe('True if the project’s offers are shared with their `summary`.'),
  })
  .meta({ id: 'Offer' })
export type Offer = z.output<typeof offer>

const read = { kind: 'json', callers: 'session', capability: 'read', errors: ['not-found'] } as const
const one = z.strictObject({ project: projectId })

export const team = defineMethods({
  'offers.list': {
    ...read,
    http: 'GET /api/v1/offers',
    shows: ['library', 'circle', 'shares'],
    summary: 'Lists up to 200 quiet sessions of projects with the rule `offer`, newest first. `shares.create` shares one.',
    reads: 'library',
    input: z.strictObject({}),
    output: pageOf(offer),
    errors: [],
  },
  'offers.skip': {
    ...read,
    http: 'POST /api/v1/offers/skipped',
    summary: 'Stops offering these sessions, also if they grow.',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({ conversations: z.array(conversationId).min(1).max(MAX_OFFERS) }),
    output: nothing,
  },
  'feed.of-project': {
    ...read,
    http: 'GET /api/v1/feed/projects/{project}',
    summary: 'Lists the posts about a project’s repositories in its circle, newest first.',
    reads: 'library',
    shows: ['library', 'circle', 'timeline', 'named post', 'named person'],
    input: one.extend({ cursor: cursor.optional(), limit: limitOf(20) }),
    output: pageOf(feedItem),
  },
  'feed.unread-of-project': {
    ...read,
    http: 'GET /api/v1/feed/projects/{project}/unread',
    summary: 'Counts those posts that arrived since you last looked at them or at the feed, up to 100.',
    reads: 'library',
    shows: ['library', 'circle', 'timeline', 'seen'],
    input: one,
    output: z.object({ posts: count }),
  },
  'feed.mark-project-seen': {
    ...read,
    http: 'POST /api/v1/feed/projects/{project}/seen',
    summary: 'Notes that you have looked at a project’s posts on this node.',
    capability: 'write',
    reads: 'library',
    input: one,
    output: nothing,
  },
})
