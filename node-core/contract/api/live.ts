/** One event stream that carries everything a client follows, because a browser has only six connections per origin. */

import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { subject } from '../subjects.ts'
import { nothing } from './fields.ts'
import { refreshTopic } from './social/notifications.ts'
import { store } from './store.ts'

export const MAX_SUBSCRIPTIONS = 200

const token = z.string().regex(/^[\w-]{1,64}$/)
const stream = token.describe('The id from the stream’s `ready` event.')
const subscription = z
  .string()
  .regex(/^[\w-]{1,64}(\.[\w-]{1,64})?$/)
  .describe('A name that the client chooses, optionally with a group before a dot.')
const event = <Name extends string, Data extends z.ZodType>(name: Name, data: Data) =>
  z.object({ id: z.string().optional(), event: z.literal(name), data })

export const liveEvent = z.discriminatedUnion('event', [
  event(
    'ready',
    z.object({
      stream,
      quietMs: z
        .number()
        .optional()
        .describe('Milliseconds since the account’s data last changed. Whatever the client read before that may be out of date.'),
    }),
  ),
  event(
    'changed',
    z.object({
      types: z.array(z.string()).describe('Types of new log events. `*`: anything may have changed.'),
      topics: z.array(refreshTopic),
      subjects: z
        .array(subject)
        .optional()
        .describe(
          'What has changed since the last event. If absent, anything may have. They may come an event after their `types`.',
        ),
    }),
  ),
  event('flushed', z.object({ marker: subscription })),
  event('opened', z.object({ subscription })),
  event('item', z.object({ subscription, item: z.unknown() })),
  event('ended', z.object({ subscription, error: z.object({ code: z.string(), detail: z.string().optional() }).optional() })),
])
export type LiveEvent = z.output<typeof liveEvent>

const read = { kind: 'json', callers: 'session', capability: 'read' } as const

export const live = defineMethods({
  'live.stream': {
    ...read,
    kind: 'events',
    http: 'GET /api/v1/live/stream',
    summary: 'Sends “ready”, then what has changed, and the events of every subscription. Resumes after Last-Event-ID.',
    reads: 'everything',
    input: store['events.stream'].input,
    output: liveEvent,
    errors: [],
  },
  'live.open': {
    ...read,
    kind: 'events',
    http: 'POST /api/v1/live/stream',
    summary: 'The same stream, for proxies that buffer responses to GET.',
    reads: 'everything',
    input: store['events.stream'].input,
    output: liveEvent,
    errors: [],
  },
  'live.subscribe': {
    ...read,
    http: 'POST /api/v1/live/stream/{stream}/subscriptions',
    summary:
      'Adds a GET method to an open stream, with the same access rules as its route. An event stream yields its events. ' +
      'A JSON method yields its result, and again whenever that differs.',
    reads: 'everything',
    input: z.strictObject({
      stream,
      subscription,
      route: z.string().max(200).describe('The method’s verb and path, such as “GET /api/v1/notes/{note}/live”.'),
      input: z.record(z.string(), z.unknown()).default({}),
    }),
    output: nothing,
    errors: ['not-found', 'conflict'],
  },
  'live.flush': {
    ...read,
    http: 'POST /api/v1/live/stream/{stream}/flush',
    summary: 'Makes the stream report every change so far without delay, and then send “flushed” with this marker.',
    reads: 'everything',
    input: z.strictObject({ stream, marker: subscription }),
    output: nothing,
    errors: ['conflict'],
  },
  'live.unsubscribe': {
    ...read,
    http: 'DELETE /api/v1/live/stream/{stream}/subscriptions/{subscription}',
    summary: 'Ends a subscription, or all in a group.',
    reads: 'everything',
    input: z.strictObject({ stream, subscription }),
    output: nothing,
    errors: ['conflict'],
  },
})
