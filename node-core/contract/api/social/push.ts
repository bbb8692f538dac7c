/** Web Push: notifications on a phone or browser whose app is closed. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { nothing } from '../fields.ts'

export const pushKind = z.enum(['message', 'call', 'reply', 'mention', 'share'])
export type PushKind = z.output<typeof pushKind>

/** The decrypted body of a push. */
export const pushPayload = z.object({
  title: z.string(),
  body: z.string(),
  path: z.string().regex(/^\/\w[\w/#%.-]*$/),
  tag: z.string(),
  /** Unread notifications, for the app's icon. */
  unread: z.int().min(0).optional(),
})
export type PushPayload = z.output<typeof pushPayload>

const method = { kind: 'json', callers: 'session', capability: 'read' } as const
const title = z.string().min(1).max(100)

export const push = defineMethods({
  'push.get': {
    ...method,
    http: 'GET /api/v1/push',
    summary: 'Returns the key to subscribe with, and the calling browser’s subscription.',
    reads: 'nothing',
    shows: ['account'],
    input: z.strictObject({}),
    output: z.object({
      publicKey: z.string().describe('The VAPID key, in base64url.'),
      subscription: z
        .object({
          endpoint: z.string(),
          content: z.boolean(),
          refused: z.int().optional().describe('The HTTP status with which the push service refused the last push.'),
        })
        .nullable(),
    }),
    errors: [],
  },
  'push.subscribe': {
    ...method,
    http: 'POST /api/v1/push',
    summary:
      'Sends pushes about messages, calls, replies, mentions and circles’ posts to the calling browser, for as long as it is signed in.',
    reads: 'nothing',
    input: z.strictObject({
      endpoint: z.url().max(2048),
      p256dh: z.string().regex(/^[\w-]{87}$/),
      auth: z.string().regex(/^[\w-]{22}$/),
      host: z
        .string()
        .regex(/^[\w.:[\]-]{1,260}$/)
        .describe('The app’s host name, which push services require as a contact.'),
      content: z.boolean().default(false).describe('Whether pushes name the sender and show an excerpt.'),
      titles: z
        .strictObject({ message: title, call: title, reply: title, mention: title.optional(), share: title.optional() })
        .describe('What to show, in the user’s language.'),
    }),
    output: nothing,
    errors: ['peer-unreachable'],
  },
  'push.unsubscribe': {
    ...method,
    http: 'DELETE /api/v1/push',
    summary: 'Stops pushes to the calling browser.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: nothing,
    errors: [],
  },
})
