/** One-time invites, and connecting with someone from their invite. */

import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { MAX_PASTED_LENGTH } from '../../social/invite-text.ts'
import { person } from '../../social/person.ts'
import { did, nothing, time } from '../fields.ts'
import { reach } from '../network.ts'
import { earlierPosts } from './circles.ts'
import { phoneLanguage, phoneLinkFields } from './delta-chat.ts'

const id = z.string().min(1).max(64)
const invite = z
  .object({
    id,
    state: z.enum(['open', 'used', 'expired', 'revoked']),
    created: time,
    expires: time,
    circle: z.string().nullable(),
    share: z.string().optional().describe('The share that the invite leads to.'),
    usedBy: person.nullable(),
  })
  .meta({ id: 'FriendInvite' })
export type FriendInvite = z.output<typeof invite>

export const inviteFailures = ['invite-used', 'invite-expired', 'invite-revoked', 'invite-unknown'] as const
const connection = z
  .object({
    id: did.describe('The inviter.'),
    person,
    state: z.enum(['looking', 'waiting', 'connected', 'failed']).describe('waiting: the inviter is offline, and is tried again.'),
    error: z.enum(inviteFailures).nullable(),
    post: z.string().optional().describe('The post that came in a file with the invite.'),
    circleName: z.string().optional().describe('Until the inviter answers: the circle that the link says it leads to.'),
    oneWay: z.boolean().optional().describe('True if the link was for anyone, and the inviter does not follow you.'),
    asked: z
      .boolean()
      .optional()
      .describe('The invite was used or had expired, and the inviter has been asked to accept you anyway.'),
    mailed: z.boolean().describe('Whether a mail relay has taken the request, so that the two need not be online together.'),
  })
  .meta({ id: 'FriendConnection' })
export type FriendConnection = z.output<typeof connection>

const reads = { kind: 'json', callers: 'session', capability: 'read' } as const
const shares = { ...reads, capability: 'share' } as const

export const invites = defineMethods({
  'invites.create': {
    ...shares,
    http: 'POST /api/v1/invites',
    summary: 'Makes an invite for one person. Using it makes both people follow each other. The link is returned only once.',
    reads: 'nothing',
    input: z.strictObject({
      circle: z.string().max(64).optional().describe('A circle that you own, which the person joins.'),
      earlierPosts,
      phone: z.boolean().optional().describe('Also makes a link for a friend who uses Delta Chat.'),
      language: phoneLanguage,
      days: z.int().min(1).max(30).default(7),
    }),
    output: invite.extend({ link: z.string(), reachable: z.boolean(), reach, ...phoneLinkFields }),
    errors: ['profile-needed', 'not-found', 'too-large'],
  },
  'invites.list': {
    ...reads,
    http: 'GET /api/v1/invites',
    summary: 'Lists your one-time invites, newest first. They are forgotten 30 days after they expire.',
    reads: 'library',
    shows: ['account', 'named person'],
    input: z.strictObject({}),
    output: z.object({ items: z.array(invite), next: z.null() }),
    errors: [],
  },
  'invites.revoke': {
    ...shares,
    http: 'POST /api/v1/invites/revoke',
    protective: true,
    summary: 'Cancels an invite that has not been used.',
    reads: 'nothing',
    input: z.strictObject({ id }),
    output: invite,
    errors: ['not-found', 'invite-used'],
  },
  'invites.accept': {
    ...shares,
    http: 'POST /api/v1/invites/accept',
    summary:
      'Connects with the person whose invite link is in the text. Waits up to 20 seconds, then keeps trying in the background.',
    reads: 'nothing',
    input: z.strictObject({
      text: z.string().max(MAX_PASTED_LENGTH),
      ask: z
        .boolean()
        .optional()
        .describe('If the invite is used, or expired up to 30 days ago, asks the inviter to accept you anyway.'),
    }),
    output: connection,
    errors: [
      'profile-needed',
      'network-off',
      'invite-missing',
      'invite-own',
      'invite-incomplete',
      'invite-damaged',
      'too-large',
      ...inviteFailures,
    ],
  },
  'invites.connections': {
    ...reads,
    http: 'GET /api/v1/invites/connections',
    shows: ['account', 'person'],
    summary: 'Lists the invites that you accepted in the last 30 days, with their progress.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ items: z.array(connection), next: z.null() }),
    errors: [],
  },
  'invites.dismiss': {
    ...shares,
    http: 'POST /api/v1/invites/dismiss',
    summary: 'Removes an accepted invite from the list, and stops trying to reach the inviter.',
    reads: 'nothing',
    input: z.strictObject({ id: did }),
    output: nothing,
    errors: [],
  },
})

export const helpOffers = defineMethods({
  'help-offers.list': {
    ...reads,
    http: 'GET /api/v1/network/offers',
    shows: ['account', 'person'],
    summary:
      'Lists the unanswered offers of people you follow to relay and hold your messages. Empty except for the node’s owner.',
    reads: 'nothing',
    input: z.strictObject({}),
    output: z.object({ items: z.array(z.object({ id: did, person })), next: z.null() }),
    errors: [],
  },
  'help-offers.answer': {
    ...reads,
    capability: 'admin',
    http: 'POST /api/v1/network/offers',
    summary: 'Accepts an offer, which adds that node to the relays, or declines it permanently. Only for the node’s owner.',
    input: z.strictObject({ id: did, accept: z.boolean() }),
    output: nothing,
    errors: ['not-found', 'too-large'],
  },
})
