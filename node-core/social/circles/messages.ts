/** Messages between a circle's owner and its members. Delivery encrypts each to its recipient with HPKE. */

import { z } from 'zod'
import { count, did } from '../../contract/api/fields.ts'
import { assignableRole } from '../../contract/api/social/circles.ts'
import { MAX_PINS } from '../../contract/api/social/feed.ts'
import { circleId } from '../../contract/social/policy.ts'
import { postId, symmetricKey } from '../../contract/social/post.ts'
import { control, defineMessage, defineStatement } from '../../network/delivery/index.ts'
import { givenName, signedProfile } from '../people/index.ts'
import { circleState, command, storedSettings } from './rules.ts'

export const CARDS_PER_MESSAGE = 20
const card = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
export const statement = card.refine(({ length }) => length <= 64 * 1024)

/** A circle's membership and keys are one stream, which overtakes posts. */
const fromOwner = { stream: ({ nonce }: { nonce: string }) => nonce, urgent: true }
const toOwner = { stream: ({ circle }: { circle: string }) => circle, urgent: true }

/** `version` is that of the recipient's register, here and in `circleRemoved`. */
export const invitationBody = z.object({
  nonce: circleId,
  settings: storedSettings,
  role: assignableRole,
  memberCount: count,
  version: count,
})
/** From a circle's owner: invites the recipient. @since 0.1.0 */
export const circleInvite = defineMessage('circle.invite', 'person', invitationBody, fromOwner)
/** The `version` of a `circle.removed` that says that the circle was deleted. */
export const DELETED_VERSION = Number.MAX_SAFE_INTEGER
/** From a circle's owner: the recipient is no longer a member. `by` names the moderator who removed them. @since 0.1.0 */
export const circleRemoved = defineMessage(
  'circle.removed',
  control.members,
  z.object({ nonce: circleId, version: count, by: did.optional() }),
  {
    ...fromOwner,
    allowance: 'protective',
  },
)
/** From a circle's owner: its settings and current key, with all members or only the changed ones. A new member also gets the pins, and how many posts to expect. @since 0.1.0 */
export const circleUpdate = defineMessage(
  'circle.update',
  control.members,
  circleState.extend({
    key: symmetricKey,
    complete: z.boolean(),
    signed: statement.optional(),
    pins: statement.optional(),
    posts: count.optional(),
  }),
  { ...fromOwner, allowance: 'control' },
)
/** Contact cards, with which members reach each other while the owner is offline, and the members' signed profiles. @since 0.1.0 */
export const circleCards = defineMessage(
  'circle.cards',
  control.members,
  z.object({
    nonce: circleId,
    cards: z.array(card).max(CARDS_PER_MESSAGE),
    names: z.array(givenName).max(CARDS_PER_MESSAGE).optional(),
    profiles: z.array(statement).max(CARDS_PER_MESSAGE).optional(),
  }),
  fromOwner,
)

/** Asks a circle's owner to apply a change, such as joining, leaving or removing a member. @since 0.1.0 */
export const circleCommand = defineMessage(
  'circle.command',
  control.members,
  z.object({
    circle: circleId,
    command,
    card: card.optional(),
    name: givenName.optional(),
    proof: statement.optional(),
    signedProfile,
  }),
  { ...toOwner, allowance: 'control' },
)
/**
 * Tells members of a removal that waits for the owner. `epoch` and the register's `version` are the latest that the sender knew.
 * @since 0.3.0
 */
export const circleRemoving = defineMessage(
  'circle.removing',
  control.members,
  z.object({ circle: circleId, who: did, epoch: count, version: count }),
  { ...toOwner, allowance: 'protective', optional: true },
)

/**
 * A circle's settings, signed by its owner for each epoch. `key` and `members` are hashes of the key and of the active members'
 * registers.
 * @since 0.1.0
 */
export const rosterStatement = defineStatement(
  'circle.roster-statement',
  circleState.omit({ members: true }).extend({ key: circleId, members: circleId }),
)
/** Signed on joining and kept by the owner, so that a member who has lost everything can tell that they did join. @since 0.1.0 */
export const joinStatement = defineStatement('circle.join-statement', z.object({ circle: circleId }))

/** A circle's pinned posts, latest first, signed by its owner. The highest version wins. @since 0.7.0 */
export const pinsStatement = defineStatement(
  'circle.pins-statement',
  z.object({
    circle: circleId,
    version: count,
    posts: z
      .array(postId)
      .max(MAX_PINS)
      .refine((ids) => new Set(ids).size === ids.length),
  }),
)
export type PinList = z.output<typeof pinsStatement.schema>
/** From a circle's owner: its changed pins. @since 0.7.0 */
export const circlePins = defineMessage('circle.pins', 'group', z.object({ circle: circleId, signed: statement }), {
  stream: ({ circle }) => `pins ${circle}`,
  optional: true,
})

/** An epoch as any member can pass it on. `members` is absent for an earlier epoch, of which only the key matters. */
export const signedEpoch = z.object({
  signed: statement,
  key: symmetricKey,
  members: circleState.shape.members.optional(),
  joined: statement.optional(),
})
export type SignedEpoch = z.output<typeof signedEpoch>
