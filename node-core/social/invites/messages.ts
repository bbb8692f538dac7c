import { z } from 'zod'
import { inviteFailures } from '../../contract/api/social/invites.ts'
import type { Did } from '../../contract/ids.ts'
import { defineMessage, defineRequest } from '../../network/delivery/index.ts'
import { type People, remoteProfile, signedProfile } from '../people/index.ts'

export const MAX_MORE_CIRCLES = 10
const circle = z.string().max(64)
export const welcome = z.object({
  profile: remoteProfile,
  circle: circle.nullable(),
  moreCircles: z.array(circle).max(MAX_MORE_CIRCLES).optional(),
})
export type Welcome = z.output<typeof welcome>

/** The inviter has accepted someone who asked with a used or expired invite. @since 0.4.0 */
export const grantedMessage = defineMessage('invites.granted', 'person', welcome, { urgent: true })

/** Uses a one-time invite. The same person may repeat it, because a reply can be lost. @since 0.1.0 */
export const redeemRequest = defineRequest(
  'invites.redeem',
  'person',
  z.object({
    secret: z.instanceof(Uint8Array),
    profile: remoteProfile,
    /** For the other members, if the invite leads to a circle. */
    signedProfile,
    /** If the invite is used or has expired, the inviter is to be asked. */
    ask: z.boolean().optional(),
  }),
  z.union([
    z.object({
      error: z.enum(inviteFailures),
      isShareRevoked: z.boolean().optional(),
      /** The inviter has been asked, and may still send `grantedMessage`. */
      isAsked: z.boolean().optional(),
      /** The invite is forgotten or would add nothing, and the two are friends. */
      welcome: welcome.optional(),
    }),
    welcome,
  ]),
)
export const redeemBody = async (
  people: Pick<People, 'introduction' | 'signedProfiles'>,
  account: Did,
  secret: Uint8Array,
  ask: boolean,
): Promise<z.output<typeof redeemRequest.schema>> => ({
  secret: new Uint8Array(secret),
  profile: await people.introduction(account),
  signedProfile: await people.signedProfiles.own(account),
  ask,
})
export type Redeemed = z.output<typeof redeemRequest.reply>
/** `arrived` is when the account's relay stored a request that came by mail. */
export type Redeem = (account: Did, from: Did, body: z.output<typeof redeemRequest.schema>, arrived?: number) => Promise<Redeemed>
