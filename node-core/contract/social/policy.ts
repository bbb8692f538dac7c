/** Circle roles and sharing policies. */
import { z } from 'zod'
import { did, time } from '../api/fields.ts'
import { circleId } from './ids.ts'
import { actorId } from './person.ts'

export { circleId }

export const circleVisibility = z
  .enum(['secret', 'private', 'visible'])
  .describe('Outsiders see nothing of a secret circle, the name of a private one, and also the members of a visible one.')

/** Highest rank first. A member can manage only members of a lower rank. */
export const circleRoles = ['owner', 'admin', 'moderator', 'member', 'viewer'] as const
export type CircleRole = (typeof circleRoles)[number]
export const circleActions = ['view', 'react', 'comment', 'share', 'remove', 'invite', 'assign', 'edit'] as const
export type CircleAction = (typeof circleActions)[number]
export const rolePermissions: Record<CircleRole, readonly CircleAction[]> = {
  owner: circleActions,
  admin: ['view', 'react', 'comment', 'share', 'remove', 'invite', 'assign'],
  moderator: ['view', 'react', 'comment', 'share', 'remove'],
  member: ['view', 'react', 'comment', 'share'],
  viewer: ['view'],
}
export const outranks = (role: CircleRole, other: CircleRole): boolean => circleRoles.indexOf(role) < circleRoles.indexOf(other)

export const permissions = z
  .object({
    view: z.boolean(),
    react: z.boolean(),
    comment: z.boolean(),
    reshare: z.boolean(),
    quote: z.boolean(),
    save: z.boolean(),
  })
  .meta({ id: 'Permissions' })
export type Permissions = z.output<typeof permissions>
export type Action = keyof Permissions
/** The actions that make a copy, which would outlast a view limit. */
export const copyingActions: readonly Action[] = ['reshare', 'quote', 'save']
export const actions = permissions.keyof().options

/** Resharing and quoting are off unless the post is public. */
export const defaultPermissions = (isPublic: boolean): Permissions => ({
  view: true,
  react: true,
  comment: true,
  reshare: isPublic,
  quote: isPublic,
  save: true,
})

export const policy = z
  .object({
    public: z.boolean(),
    link: z.boolean(),
    circles: z.array(circleId),
    people: z.array(did),
    except: z.array(actorId).describe('People who are denied even if the audience includes them.'),
    permissions,
    starts: time.nullable(),
    expires: time.nullable(),
    maxViews: z.int().min(1).nullable().describe('Total views by all recipients.'),
  })
  .meta({ id: 'Policy' })
export type Policy = z.output<typeof policy>

export const denialReasons = [
  'no-policy',
  'draft',
  'awaiting-consent',
  'revoked',
  'blocked',
  'excluded',
  'not-in-audience',
  'joined-later',
  'not-started',
  'expired',
  'view-limit',
  'not-permitted',
  'role',
] as const
export type DenialReason = (typeof denialReasons)[number]
export const decision = z.object({ allowed: z.boolean(), reason: z.enum(denialReasons).optional() })
export type Decision = z.output<typeof decision>

export const consentRule = z
  .enum(['author', 'majority', 'unanimous'])
  .describe('`author` publishes at once and stops if a stakeholder objects. The others wait for consent.')
export type ConsentRule = z.output<typeof consentRule>
export const consentAnswer = z.enum(['granted', 'objected', 'withdrawn'])
export type ConsentAnswer = z.output<typeof consentAnswer>
