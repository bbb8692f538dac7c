/** Circles: invited groups that share an encryption key. */

import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { actorId, person, who } from '../../social/person.ts'
import { circleActions, circleId, circleRoles, circleVisibility } from '../../social/policy.ts'
import { count, cursor, label, limitOf, nothing, pageOf, retryKey, time } from '../fields.ts'
import { notificationLevel } from './notifications.ts'

export const DEFAULT_ROTATE_DAYS = 30

export const assignableRole = z.enum(circleRoles).exclude(['owner'])

export const earlierPosts = z
  .boolean()
  .optional()
  .describe('Lets the invited person read your own earlier posts in the circle. Those of other members follow `history`.')

export const circleSettings = z.object({
  name: label,
  description: z.string().max(1000),
  visibility: circleVisibility,
  history: z.boolean().describe('Whether members receive shares from before they were invited.'),
  anonymous: z.boolean().describe('Whether members may post as “a member of this circle”.'),
  rotateDays: z.int().min(1).max(365).describe('The key is replaced at this age.'),
})
const optionalSettings = circleSettings.partial().shape

const circle = circleSettings
  .extend({
    id: circleId,
    owner: person,
    state: z.enum(['invited', 'joining', 'active']).describe('`joining`: accepted, and waiting for the owner’s node.'),
    role: z.enum(circleRoles),
    can: z.array(z.enum(circleActions)).describe('The actions that your role allows.'),
    confirmed: z
      .boolean()
      .describe('Whether the owner’s node has confirmed that you joined. Others see your posts from then on.'),
    memberCount: count,
    invitedCount: count.describe('Open invitations and unused links. Those people also get what is shared now.'),
    epoch: count.describe('The number of the current key; 0 before joining.'),
    rotated: time.nullable(),
  })
  .meta({ id: 'Circle' })
export type Circle = z.output<typeof circle>

const circleDetail = circle
  .extend({
    members: z.array(z.object({ person, role: z.enum(circleRoles), state: z.enum(['invited', 'active']) })),
    notifications: notificationLevel.optional(),
    hasFormerMembers: z.boolean().optional().describe('Whether anyone has left, declined or been removed.'),
    openLinks: count.describe('Invite links that nobody has used yet.'),
    waiting: z
      .array(z.object({ action: z.enum(['invite', 'assign', 'remove']), person, by: person, role: assignableRole.optional() }))
      .describe('Changes that wait for the owner’s node. A person who is being removed already gets nothing from you.'),
  })
  .meta({ id: 'CircleDetail' })
export type CircleDetail = z.output<typeof circleDetail>

export const circles = defineMethods({
  'circles.list': {
    http: 'GET /api/v1/circles',
    shows: ['circle', 'named person'],
    summary: 'Lists your circles and invitations.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({
      member: actorId.optional().describe('Lists only the circles that you and this person both belong to.'),
      cursor: cursor.optional(),
      limit: limitOf(50),
    }),
    output: pageOf(circle),
    errors: [],
  },
  'circles.create': {
    http: 'POST /api/v1/circles',
    summary: 'Creates a circle. By default it is secret and new members get no history.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ ...optionalSettings, name: label, key: retryKey }),
    output: circleDetail,
    errors: ['already-there', 'conflict'],
  },
  'circles.get': {
    http: 'GET /api/v1/circles/{circle}',
    shows: ['named circle', 'named person'],
    summary: 'Returns a circle with its members.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId }),
    output: circleDetail,
    errors: ['not-found'],
  },
  'circles.edit': {
    http: 'PATCH /api/v1/circles/{circle}',
    protective: true,
    summary: 'Changes the settings of a circle that you own.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId, ...optionalSettings }),
    output: circleDetail,
    errors: ['not-found', 'already-there', 'members-awaited'],
  },
  'circles.set-notifications': {
    http: 'POST /api/v1/circles/{circle}/notifications',
    summary: 'Chooses what a circle notifies you of, on all your devices. Nobody is told.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId, level: notificationLevel }),
    output: circleDetail,
    errors: ['not-found'],
  },
  'circles.delete': {
    http: 'DELETE /api/v1/circles/{circle}',
    protective: true,
    summary: 'Deletes a circle that you own.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId }),
    output: nothing,
    errors: ['not-found'],
  },
  'circles.invite': {
    http: 'POST /api/v1/circles/{circle}/invite',
    summary: 'Invites a person. An admin’s changes take effect when the owner’s node receives them.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId, who, role: assignableRole.default('member'), earlierPosts }),
    output: circleDetail,
    errors: ['not-found', 'already-there', 'too-large', 'members-awaited'],
  },
  'circles.accept': {
    http: 'POST /api/v1/circles/{circle}/accept',
    summary: 'Accepts an invitation.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId }),
    output: circleDetail,
    errors: ['not-found'],
  },
  'circles.leave': {
    http: 'POST /api/v1/circles/{circle}/leave',
    protective: true,
    summary: 'Leaves a circle or declines an invitation.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId }),
    output: nothing,
    errors: ['not-found', 'conflict'],
  },
  'circles.remove': {
    http: 'POST /api/v1/circles/{circle}/remove',
    protective: true,
    summary: 'Removes a member and replaces the key, or cancels an invitation.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId, who }),
    output: circleDetail,
    errors: ['not-found'],
  },
  'circles.set-role': {
    http: 'POST /api/v1/circles/{circle}/role',
    protective: true,
    summary: 'Changes a member’s role.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId, who, role: assignableRole }),
    output: circleDetail,
    errors: ['not-found', 'members-awaited'],
  },
  'circles.rotate': {
    http: 'POST /api/v1/circles/{circle}/rotate',
    protective: true,
    summary: 'Replaces the key of a circle that you own.',
    kind: 'json',
    callers: 'session',
    capability: 'share',
    reads: 'nothing',
    input: z.strictObject({ circle: circleId }),
    output: circleDetail,
    errors: ['not-found', 'members-awaited'],
  },
})
