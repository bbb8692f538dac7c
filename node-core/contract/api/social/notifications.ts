/** Notifications, and hints that tell an open screen to refresh. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { person } from '../../social/person.ts'
import { count, cursor, limitOf, pageOf, time } from '../fields.ts'

export const MAX_NOTIFIED_POSTS = 100
export const notificationLevel = z
  .enum(['all', 'replies', 'none'])
  .describe('`replies`: only replies, mentions, quotes and pins of your replies.')
export type NotificationLevel = z.output<typeof notificationLevel>

export const notification = z
  .object({
    id: z.string(),
    kind: z.enum([
      ...(['follow', 'follow-request', 'follow-accepted', 'request', 'report', 'takedown'] as const),
      ...(['share', 'reply', 'like', 'reshare', 'quote', 'mention', 'outcome'] as const),
      ...(['circle-invite', 'circle-joined', 'circle-removed', 'circle-request'] as const),
      ...(['circle-deleted', 'circle-left', 'circle-declined'] as const),
      ...(['circle-role', 'circle-member-removed', 'circle-report'] as const),
      ...(['circle-post-removed', 'circle-reply-removed', 'circle-removal-refused'] as const),
      ...(['consent-request', 'consent-given', 'consent-objected', 'consent-withdrawn'] as const),
      ...(['message', 'call', 'guest-reply'] as const),
    ]),
    from: person.describe('For `guest-reply`, only the name counts, and the guest chose it.'),
    subject: z.string().nullable().describe('The id of the post, circle, share or request concerned.'),
    reply: z.string().optional().describe('For a reply, or a mention in one: its id.'),
    text: z.string().describe('A short plain-text excerpt, the name of the subject, a reason or a new role. May be empty.'),
    circle: z.object({ id: z.string(), name: z.string() }).optional().describe('The circle of the post concerned.'),
    posts: count.optional().describe('For several posts in a circle: how many, up to 100. The other fields describe the latest.'),
    time: time.describe('When it arrived.'),
    written: time.optional().describe('When the sender acted, if that is known. Never after `time`.'),
    read: z.boolean(),
  })
  .meta({ id: 'Notification' })
export type Notification = z.output<typeof notification>

export const refreshTopic = z.enum(['notifications', 'people', 'feed', 'circles', 'shares', 'consent', 'messages', 'network'])
export type RefreshTopic = z.output<typeof refreshTopic>

export const notifications = defineMethods({
  'notifications.list': {
    http: 'GET /api/v1/notifications',
    shows: ['notifications', 'named person'],
    summary: 'Lists notifications, newest first, with the unread count.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(notification).extend({
      unread: count,
      elsewhere: count
        .optional()
        .describe('Those of `unread` about new posts and messages, which the feed and the chats count too.'),
    }),
    errors: [],
  },
  'notifications.read': {
    http: 'POST /api/v1/notifications/read',
    summary: 'Marks notifications as read.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'library',
    input: z.strictObject({ until: time.optional().describe('The time of the newest one seen. Defaults to all.') }),
    output: z.object({ unread: count }),
    errors: [],
  },
  'notifications.stream': {
    http: 'GET /api/v1/notifications/stream',
    summary: 'Sends the unread count at once, and again with the topics to reload whenever social data changes.',
    kind: 'events',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({}),
    output: z.object({ event: z.literal('changed'), data: z.object({ unread: count, topics: z.array(refreshTopic) }) }),
    errors: [],
  },
})
