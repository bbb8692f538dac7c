/** Presence between accounts. It travels as a request, so it is never queued, retried or written to a log. */
import { z } from 'zod'
import { count } from '../../contract/api/fields.ts'
import { MAX_PRESENCE_CIRCLES, onlineStatus, presenceDevice } from '../../contract/api/social/presence.ts'
import { circleId } from '../../contract/social/policy.ts'
import { defineRequest } from '../../network/delivery/index.ts'

const announcement = z.object({
  counter: count,
  status: z.enum([...onlineStatus.options, 'offline']),
  device: presenceDevice.nullable(),
  /** Only the chosen circles that the recipient belongs to. */
  circles: z.array(circleId).max(MAX_PRESENCE_CIRCLES),
})
export type Announcement = z.output<typeof announcement>

/**
 * Gives the sender's presence. The reply is the recipient's own presence, if they are online and share it with the sender.
 * @since 0.1.0
 */
export const announce = defineRequest(
  'presence.announce',
  { control: 'It is sent only to those whom the send gate lets pass.' },
  announcement,
  announcement.nullable(),
)
