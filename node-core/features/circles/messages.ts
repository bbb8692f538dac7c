/** Messages between a circle's owner and its members. Delivery encrypts each to its recipient with HPKE. */
import { z } from 'zod'
import { assignableRole } from '../../contract/api/circles.ts'
import { count } from '../../contract/api/fields.ts'
import { circleId } from '../../contract/policy.ts'
import { symmetricKey } from '../../contract/post.ts'
import { defineMessage } from '../../network/delivery/index.ts'
import { circleState, command, storedSettings } from './rules.ts'

export const CARDS_PER_MESSAGE = 20
const card = z.custom<Uint8Array>((value) => value instanceof Uint8Array)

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
export const circleInvite = defineMessage('circle.invite', invitationBody, fromOwner)
export const circleRemoved = defineMessage('circle.removed', z.object({ nonce: circleId, version: count }), fromOwner)
/** Carries the current key, and either all registers or only the changed ones. */
export const circleUpdate = defineMessage(
  'circle.update',
  circleState.extend({ key: symmetricKey, complete: z.boolean() }),
  fromOwner,
)
/** Contact cards, with which members reach each other while the owner is offline. */
export const circleCards = defineMessage(
  'circle.cards',
  z.object({ nonce: circleId, cards: z.array(card).max(CARDS_PER_MESSAGE) }),
  fromOwner,
)

export const circleCommand = defineMessage(
  'circle.command',
  z.object({ circle: circleId, command, card: card.optional() }),
  toOwner,
)
/** Asks the owner for a complete update. */
export const circleRefresh = defineMessage('circle.refresh', z.object({ circle: circleId }), toOwner)
