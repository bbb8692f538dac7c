/** New posts as ActivityStreams activities, for programs that watch the feed. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { actorId } from '../../social/person.ts'
import { post, postId, postUnit } from '../../social/post.ts'

const eventId = z.string().regex(/^\d{1,16}$/)

const activity = z
  .object({
    type: z.literal('Create'),
    actor: actorId,
    object: z.object({
      type: z.literal('AIChatUnit'),
      id: postId,
      attributedTo: actorId,
      published: z.iso.datetime(),
      audience: post.shape.audience,
      content: z.string().describe('The title, comment and units as one plain text.'),
      units: z.array(postUnit),
      truncated: z.boolean().describe('True if this is an excerpt. `posts.open` returns all of it.'),
    }),
  })
  .meta({ id: 'Activity' })

const activityEvent = z.discriminatedUnion('event', [
  z.object({
    id: eventId,
    event: z.literal('ready'),
    data: z.object({ gap: z.boolean().describe('True if activities after lastEventId were dropped. Reload the feed.') }),
  }),
  z.object({ id: eventId, event: z.literal('Create'), data: activity }),
])
export type ActivityEvent = z.output<typeof activityEvent>

export const activities = defineMethods({
  'activities.stream': {
    http: 'GET /api/v1/activities/stream',
    summary: 'Sends “ready”, then a Create activity for each post that reaches the feed. Resumes after Last-Event-ID.',
    kind: 'events',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ lastEventId: eventId.optional() }),
    output: activityEvent,
    errors: [],
  },
})
