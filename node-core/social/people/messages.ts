/** The messages that carry profiles, follows, blocks and reports between accounts. */
import { z } from 'zod'
import { time } from '../../contract/api/fields.ts'
import { reportFields } from '../../contract/api/social/reports.ts'
import { actorId } from '../../contract/social/person.ts'
import { defineMessage, defineRequest, defineStatement } from '../../network/delivery/index.ts'

const reference = z.string().max(2048).optional()
export const remoteProfile = z.object({
  handle: z.string(),
  name: z.string(),
  bio: z.string(),
  avatar: reference,
  url: reference,
  updated: time,
})

const proof = z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= 48 * 1024)
/**
 * Records a follow or a profile. Kept by the contact whom it names, and returned if the signer loses its data. `profile` names
 * nobody.
 * @since 0.1.0
 */
export const relationStatement = defineStatement(
  'people.relation-statement',
  z.object({
    relation: z.enum(['following', 'follower', 'profile']),
    who: z.string(),
    profile: remoteProfile,
  }),
)
/** A `people.relation-statement` of the relation `profile`. One that is too large is ignored. */
export const signedProfile = proof.optional().catch(undefined)
/** The asker's own statements about the follows that still hold, each with the follow's id. */
export const keptRelations = z.array(z.object({ proof, follow: z.string().max(2048) })).max(3)

/** `follow` is the message id of the follow concerned: for a Fediverse follower, the id of their Follow activity. */
const aboutFollow = z.object({ follow: reference, profile: remoteProfile.optional() })
/** Asks to follow the recipient. `proof` is a `people.relation-statement`. @since 0.1.0 */
export const followMessage = defineMessage(
  'people.follow',
  'person',
  z.object({ profile: remoteProfile.optional(), proof: proof.optional() }),
)
/** Accepts a follow. `follow` is the payload id of the `people.follow`. @since 0.1.0 */
export const acceptMessage = defineMessage('people.accept', 'person', aboutFollow.extend({ proof: proof.optional() }))
/** Declines a request to follow, or removes a follower. @since 0.1.0 */
export const rejectMessage = defineMessage('people.reject', 'person', aboutFollow, { allowance: 'protective', urgent: true })
/** Ends the sender's follow. @since 0.1.0 */
export const unfollowMessage = defineMessage('people.unfollow', 'person', aboutFollow, { allowance: 'protective', urgent: true })
/**
 * Blocks a Fediverse account, whose server enforces it. It never travels between nodes. `active: false` undoes it.
 * @since 0.1.0
 */
export const blockMessage = defineMessage('people.block', 'person', z.object({ active: z.boolean() }), {
  allowance: 'protective',
})
/** Announces a changed profile. @since 0.1.0 */
export const profileMessage = defineMessage('people.profile', 'public', remoteProfile.extend({ proof: proof.optional() }), {
  stream: () => 'profile',
})
/** Reports an account to its node's operator, unless that is the same person. Sent only to Fediverse servers. @since 0.1.0 */
export const reportMessage = defineMessage(
  'people.report',
  'person',
  z.object({ ...reportFields, include: z.boolean().optional() }),
  { stream: () => 'report' },
)
/** A Fediverse account moved. The bridge must have checked that `target` names the sender as an alias. @since 0.1.0 */
export const moveMessage = defineMessage('people.move', 'public', z.object({ target: actorId }))

/** Asks for the recipient's profile. @since 0.1.0 */
export const profileRequest = defineRequest('people.get-profile', 'public', z.object({}), remoteProfile, { storable: 'asked' })
/** Asks for the recipient's picture. @since 0.1.0 */
export const avatarRequest = defineRequest(
  'people.get-avatar',
  'public',
  z.object({}),
  z.object({ bytes: z.instanceof(Uint8Array) }),
  {
    storable: 'asked',
  },
)
