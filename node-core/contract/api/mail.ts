/** Mailboxes on chatmail relays, which hold encrypted messages while their recipient is offline. */
import { z } from 'zod'
import { MAX_NAMED_RELAYS, mailRelay } from '../mail.ts'
import { defineMethods } from '../method.ts'
import { networkCause } from '../network-cause.ts'
import { did, time } from './fields.ts'

export const mailProblem = z
  .enum([
    'unreachable',
    'certificate',
    'forbidden',
    'sign-up-refused',
    'login-refused',
    'rate-limited',
    'rejected',
    'size-limit',
    'self-signed',
  ])
  .describe(
    'forbidden: the relay has no public address. rejected: it refuses this node’s mail, for example with a 523. ' +
      'size-limit: it does not take the largest mails. self-signed: it is named by IP address, and signed its own certificate.',
  )
export type MailProblem = z.output<typeof mailProblem>

const relay = z
  .object({
    host: z.string(),
    page: z.string().describe('The operator’s privacy notice.'),
    address: z.string().nullable().describe('Null if signing up failed.'),
    state: z.enum(['connecting', 'connected', 'failed']).describe('Of the connection that collects mail.'),
    problem: mailProblem.nullable().describe('With collecting mail, or else with sending it.'),
    cause: networkCause.optional().describe('What the user’s network did to the latest connection.'),
    retired: z.boolean().describe('Replaced, and still read for 30 days.'),
  })
  .meta({ id: 'MailRelay' })
export type MailRelay = z.output<typeof relay>

const mailStatus = z
  .object({
    enabled: z.boolean(),
    chosen: z.boolean().describe('False until the user has accepted or refused mailboxes.'),
    state: z
      .enum(['off', 'paused', 'unused', 'connecting', 'ready', 'failed'])
      .describe('paused: the network mode is off or lan. unused: the account has no profile, or sends from another node.'),
    checking: z.boolean().optional().describe('True from connecting until the mail that waited has been read.'),
    candidates: z.array(z.object({ host: z.string(), page: z.string() })).describe('The relays to choose from.'),
    named: z.boolean().describe('Whether the user named the candidates.'),
    relays: z.array(relay),
    waiting: z.int().nonnegative().describe('Messages that wait on this node to share a mail.'),
    today: z
      .object({ mails: z.int(), bytes: z.int(), limit: z.int(), limitReached: z.boolean() })
      .describe('Uploads, by UTC day.'),
    bounces: z
      .array(z.object({ person: did, address: z.string(), status: z.string(), time }))
      .describe(
        'The contacts’ addresses that refused or returned mail in the last week, with the RFC 3463 status. The outbox sends again.',
      ),
    skipped: z
      .object({ count: z.int(), time })
      .optional()
      .describe('The mails that could not be read, with the time of the last. Absent after a week without any.'),
  })
  .meta({ id: 'MailStatus' })
export type MailStatus = z.output<typeof mailStatus>

export const mail = defineMethods({
  'mail.status': {
    http: 'GET /api/v1/mail',
    shows: ['account'],
    summary: 'Returns the account’s mailboxes, their problems and today’s uploads.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({}),
    output: mailStatus,
    errors: [],
  },
  'mail.configure': {
    http: 'PATCH /api/v1/mail',
    summary: 'Turns mailboxes on or off. Turning them on contacts relays. Only for the node’s first account or the local socket.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({
      enabled: z.boolean().optional(),
      relays: z.array(mailRelay).max(MAX_NAMED_RELAYS).optional().describe('Replaces the public list. Empty restores it.'),
    }),
    output: mailStatus,
    errors: [],
  },
})
