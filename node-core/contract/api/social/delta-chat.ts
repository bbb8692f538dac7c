/** Friends who use Delta Chat, and the user's own phone through it. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { person } from '../../social/person.ts'
import { fileLanguages } from '../../social/share-file.ts'
import { count, did, nothing, time } from '../fields.ts'
import { mailProblem } from '../mail.ts'
import { MAX_NAME_LENGTH } from './people.ts'

export const phoneLanguage = z.enum(fileLanguages).optional().describe('The language of the texts that VIVIM adds on the phone.')
export const phoneLinkFields = {
  phoneLink: z.string().optional().describe('For Delta Chat. It has its own secret, and using either link spends both.'),
  phoneUnavailable: z
    .enum(['no-mailboxes', 'sign-up-failed'])
    .optional()
    .describe('Why there is no `phoneLink`, although one was asked for.'),
}
export type PhoneLink = z.output<z.ZodObject<typeof phoneLinkFields>>

export const mailRefusal = z.enum([
  ...(['unencrypted', 'old-core', 'too-large', 'unknown-algorithm', 'unreadable', 'unsigned', 'bad-signature'] as const),
  ...(['unknown-sender', 'wrong-recipient', 'replayed', 'invite-invalid', 'not-accepted'] as const),
])
export type MailRefusal = z.output<typeof mailRefusal>

export const phoneNotices = z
  .enum(['off', 'plain', 'content'])
  .describe('What the phone is told of replies, messages and posts: nothing, that there is one, or its sender and an excerpt.')

const needsInvite = z.boolean().describe('The account’s key was replaced after a revocation, so the chat has ended.')
const status = z
  .object({
    available: z.boolean().describe('False if this node uses no mailboxes.'),
    address: z.string().nullable().describe('Null until the first link is made.'),
    addresses: z
      .array(z.object({ address: z.string(), problem: mailProblem.nullable() }))
      .describe('All current addresses. Only the home node knows their problems.'),
    connected: z.boolean(),
    unfinished: z
      .array(z.object({ id: did, started: time.nullable() }))
      .describe('Phones that began to join over an hour ago. Tapping the link again finishes that.'),
    friends: z.array(
      z.object({
        person,
        needsInvite,
        circles: z.array(z.string()),
        unconfirmed: count.describe('Shares, messages and deletions that are not known to have arrived.'),
        timer: count.describe('Seconds after which messages disappear on their phone, or 0. VIVIM keeps them.'),
      }),
    ),
    phones: z.array(
      z.object({
        id: did,
        name: z.string(),
        approved: z.boolean(),
        code: z.string().describe('Also shown on the phone, to compare before approving it.'),
        notices: phoneNotices,
        created: time,
        needsInvite,
      }),
    ),
    refused: z
      .array(z.object({ reason: mailRefusal, count, last: time }))
      .describe('Mail that was deleted, in the last 30 days.'),
  })
  .meta({ id: 'DeltaChatStatus' })
export type DeltaChatStatus = z.output<typeof status>

const shares = { kind: 'json', callers: 'session', capability: 'share' } as const
const administers = { ...shares, capability: 'admin' } as const
const one = z.strictObject({ id: did })

export const deltaChat = defineMethods({
  'delta-chat.status': {
    ...shares,
    capability: 'read',
    http: 'GET /api/v1/delta-chat',
    summary: 'Lists your friends and your own phones on Delta Chat, and the mail that was refused.',
    reads: 'nothing',
    shows: ['account', 'person', 'circle', 'delivery'],
    input: z.strictObject({}),
    output: status,
    errors: [],
  },
  'delta-chat.rename': {
    ...shares,
    http: 'POST /api/v1/delta-chat/friends/rename',
    summary: 'Changes the name under which you see a friend on Delta Chat.',
    reads: 'nothing',
    input: one.extend({ name: z.string().trim().min(1).max(MAX_NAME_LENGTH) }),
    output: person,
    errors: ['not-found'],
  },
  'delta-chat.remove': {
    ...shares,
    http: 'POST /api/v1/delta-chat/friends/remove',
    protective: true,
    summary:
      'Removes a friend on Delta Chat, or cancels an unfinished join. They get nothing more but deletions, and their mail is refused.',
    reads: 'nothing',
    input: one,
    output: nothing,
    errors: ['not-found'],
  },
  'delta-chat.reinvite': {
    ...shares,
    http: 'POST /api/v1/delta-chat/friends/reinvite',
    summary:
      'Makes a link for a friend who has lost their chat. A new profile becomes a request. Once that is accepted, it keeps the ' +
      'friend’s name, circles and shares.',
    reads: 'nothing',
    input: one.extend({ language: phoneLanguage }),
    output: z.object({ link: z.string(), expires: time }),
    errors: ['not-found', 'network-off', 'peer-unreachable', 'too-large'],
  },
  'delta-chat.revoke-device': {
    ...administers,
    http: 'POST /api/v1/delta-chat/revoke-device',
    protective: true,
    summary:
      'Like “devices.revoke”, for a device that was not lost or stolen. All its changes are kept. The key for Delta Chat stays, so those chats continue, ' +
      'and anyone with the device’s data could read and write them.',
    input: z.strictObject({
      device: did,
      phrase: z.string().max(1000).optional().describe('As in “account.revoke-device”. For local callers only.'),
    }),
    output: nothing,
    errors: ['not-found', 'conflict', 'keys-missing', 'event-revoked', 'phrase-invalid', 'phrase-mismatch'],
  },
  'delta-chat.pair': {
    ...administers,
    http: 'POST /api/v1/delta-chat/phones',
    summary: 'Makes a link for your own phone. It works once, for ten minutes, and the phone must then be approved.',
    input: z.strictObject({ language: phoneLanguage }),
    output: z.object({ link: z.string(), expires: time }),
    errors: ['profile-needed', 'network-off', 'peer-unreachable', 'too-large'],
  },
  'delta-chat.set-phone': {
    ...administers,
    http: 'POST /api/v1/delta-chat/phones/set',
    summary: 'Approves your own phone, or chooses what it is told.',
    input: one.extend({ approved: z.literal(true).optional(), notices: phoneNotices.optional() }),
    output: nothing,
    errors: ['not-found'],
  },
  'delta-chat.revoke-phone': {
    ...administers,
    http: 'POST /api/v1/delta-chat/phones/revoke',
    protective: true,
    summary: 'Declines or revokes your own phone. No key is replaced.',
    input: one,
    output: nothing,
    errors: ['not-found'],
  },
})
