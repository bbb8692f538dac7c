/** Invite links, the home node, the delivery queue, domain lists and federation diagnostics. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { person } from '../../social/person.ts'
import { count, cursor, did, limitOf, nothing, pageOf, time } from '../fields.ts'
import { reach } from '../network.ts'

export const MAX_OUTSTANDING_LISTED = 20
const undelivered = z.enum(['waiting', 'on-its-way', 'failed'])
const overdue = z
  .boolean()
  .optional()
  .describe('Not delivered yet after 14 days. Retries have stopped, and resume when the recipient is heard from.')
export const deliveryState = z
  .object({
    state: z
      .enum([...undelivered.options, 'delivered'])
      .describe('`delivered`: every recipient confirmed it. `on-its-way`: in a mailbox. `failed`: it was refused.'),
    overdue: overdue.describe('True if it is overdue for everyone who may still get it.'),
    total: count,
    delivered: count,
    outstanding: z
      .array(z.object({ person, state: undelivered, error: z.string().nullable(), overdue }))
      .describe(`The first ${MAX_OUTSTANDING_LISTED} recipients who have not confirmed it.`),
  })
  .meta({ id: 'DeliveryState' })
export type DeliveryState = z.output<typeof deliveryState>
export const shareDelivery = deliveryState
  .extend({
    received: z.array(person).describe(`The first ${MAX_OUTSTANDING_LISTED} recipients who have confirmed it.`),
    lastingKey: z
      .array(person)
      .optional()
      .describe(`The first ${MAX_OUTSTANDING_LISTED} recipients to whom it was sent without forward secrecy.`),
  })
  .meta({ id: 'ShareDelivery' })
export type ShareDelivery = z.output<typeof shareDelivery>

const home = z.object({
  device: did.nullable().describe('Null until the account has a profile.'),
  name: z.string().nullable(),
  here: z.boolean().describe('Whether this node is the home node.'),
})
const domain = z.string().trim().min(1).max(260).describe('A domain name. A rule also covers its subdomains.')
const rule = z.enum(['block', 'allow'])
const comment = z.string().max(500)
const domainRule = z.object({ domain: z.string(), rule, comment })
const reads = { kind: 'json', callers: 'session', capability: 'read' } as const
const administers = { kind: 'json', callers: 'session', capability: 'admin', scope: 'node' } as const

const notShownReason = z.enum(['unknown-type', 'unknown-object', 'unknown-post', 'unknown-thread', 'no-recipient', 'unconfirmed'])
export type NotShownReason = z.output<typeof notShownReason>

export const inviteLinks = defineMethods({
  'delivery.invite': {
    ...reads,
    http: 'GET /api/v1/invite',
    summary: 'Invite links by which anyone can find the account. They grant no access.',
    reads: 'nothing',
    shows: ['account', 'person'],
    input: z.strictObject({}),
    output: z.object({
      link: z.string().describe('Holds the whole contact card. Every version of VIVIM reads it.'),
      shortLink: z.string().describe('At most 250 characters. The card is fetched from this node.'),
      reachable: z.boolean().describe('Whether people outside the local network can reach the account.'),
      reach,
    }),
    errors: ['profile-needed'],
  },
})

export const delivery = defineMethods({
  'delivery.status': {
    ...reads,
    http: 'GET /api/v1/delivery',
    // Most screens show only the home node. One that shows the queue watches this method.
    shows: ['account'],
    summary: 'The home node, and the number of pending and failed deliveries with the latest 100 of each.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({
      enabled: z.boolean().describe('Whether this node exchanges messages with other nodes.'),
      publicUrl: z.string().nullable(),
      home,
      clock: z
        .object({ aheadMs: z.int().describe('Negative if it is behind.'), peers: count })
        .nullable()
        .describe('Set if most contacts and relays differ from this computer’s clock by more than five minutes.'),
      revoked: z.literal(true).optional().describe('Another computer has mailed proof that this one was revoked.'),
      pending: count,
      onItsWay: count.describe('Deliveries that are in a mailbox, and await the recipient’s receipt.'),
      overdue: count.describe('Deliveries that wait until their recipient is heard from. Their items have no `nextAttempt`.'),
      failed: count,
      items: z.array(
        z.object({
          id: z.string().describe('The message. It has one item per recipient.'),
          type: z.string(),
          to: z.string(),
          host: z.string().nullable(),
          state: z.enum(['pending', 'failed']),
          created: time,
          attempts: count,
          nextAttempt: time.nullable(),
          error: z.string().nullable().describe('The error code of the last attempt.'),
        }),
      ),
    }),
    errors: [],
  },
  'delivery.retry': {
    ...reads,
    capability: 'share',
    http: 'POST /api/v1/delivery/retry',
    summary: 'Retries pending and overdue deliveries now. Failed deliveries are final.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: nothing,
    errors: [],
  },
  'delivery.set-home': {
    ...reads,
    capability: 'admin',
    http: 'POST /api/v1/delivery/home',
    summary: 'Makes this node the account’s home node, which sends and receives its messages.',
    input: z.strictObject({}),
    output: home,
    errors: ['profile-needed', 'keys-missing'],
  },
  'domains.list': {
    ...administers,
    http: 'GET /api/v1/domains',
    summary: 'Blocked and allowed domains. Once any domain is allowed, all others are refused.',
    shows: ['account'],
    input: z.strictObject({ cursor: cursor.optional(), limit: limitOf(100) }),
    output: pageOf(domainRule).extend({ allowListOnly: z.boolean() }),
    errors: [],
  },
  'domains.set': {
    ...administers,
    http: 'POST /api/v1/domains',
    summary: 'Blocks or allows a domain for every account on this node.',
    input: z.strictObject({ domain, rule, comment: comment.default('') }),
    output: domainRule,
    errors: ['too-large'],
  },
  'domains.remove': {
    ...administers,
    http: 'POST /api/v1/domains/remove',
    summary: 'Removes the rule for a domain.',
    input: z.strictObject({ domain }),
    output: nothing,
    errors: ['not-found'],
  },
  'domains.import': {
    ...administers,
    http: 'POST /api/v1/domains/import',
    summary: 'Imports a Mastodon domain list (CSV). Obfuscated names and severities other than “suspend” are skipped.',
    input: z.strictObject({ csv: z.string().max(1_000_000), rule: rule.default('block') }),
    output: z.object({ imported: count, skipped: count }),
    errors: ['too-large'],
  },
  'delivery.diagnose': {
    ...administers,
    http: 'POST /api/v1/doctor/federation',
    summary: 'Checks whether this node can federate with a host, and suggests a remedy for each problem.',
    input: z.strictObject({ host: z.string().trim().min(1).max(400).describe('host[:port], or handle@host[:port].') }),
    output: z.object({
      ok: z.boolean(),
      checks: z.array(
        z.object({
          name: z.enum(['network', 'domain', 'connection', 'certificate', 'clock', 'webfinger', 'inbox', 'handshake']),
          status: z.enum(['ok', 'failed', 'skipped']),
          detail: z.string(),
          remedy: z.string().nullable(),
        }),
      ),
      notShown: z
        .array(z.object({ reason: notShownReason, count }))
        .optional()
        .describe('Activities from any host that were accepted but not shown, since the node started.'),
    }),
    errors: [],
  },
})
