/** The messages that remove a post or a reply from a circle. */
import { z } from 'zod'
import { count, did, time } from '../../../contract/api/fields.ts'
import { removalReason } from '../../../contract/api/social/circle-moderation.ts'
import { circleId } from '../../../contract/social/policy.ts'
import { postId, postKey } from '../../../contract/social/post.ts'
import { control, defineMessage, defineStatement } from '../../../network/delivery/index.ts'

/** Keeps a list within one record and one message. Nodes remember the earlier ids that a full list leaves out. */
export const MAX_LISTED = 2000
export const signedList = z.custom<Uint8Array>((value) => value instanceof Uint8Array && value.length <= 160 * 1024)

/**
 * An id is a hash of `writer` and `key`, so even a node without the text knows whose it is. `post` is set for a reply. `epoch` is the
 * latest that the sender knew.
 */
export const removalRequest = z.object({
  circle: circleId,
  writer: did,
  key: postKey,
  post: postId.optional(),
  reason: removalReason,
  epoch: count,
  time,
})
export type RemovalRequest = z.output<typeof removalRequest>

const options = { stream: ({ circle }: { circle: string }) => `removals ${circle}`, urgent: true, optional: true }

/** From a moderator to all members: hides a post or a reply, and asks the owner to confirm its removal. @since 0.11.0 */
export const postRemoving = defineMessage('circle.post-removing', control.removal, removalRequest, {
  ...options,
  allowance: 'control',
})
/** From a circle's owner: the member `by` was not allowed to remove this post or reply. @since 0.11.0 */
export const removalRefused = defineMessage(
  'circle.removal-refused',
  control.removal,
  z.object({ circle: circleId, id: postId, by: did }),
  { ...options, allowance: 'control' },
)
/** The ids of a circle's removed posts and replies, by who removed them, signed by its owner. @since 0.11.0 */
export const removalsStatement = defineStatement(
  'circle.removals-statement',
  z.object({
    circle: circleId,
    version: count,
    removed: z
      .array(z.object({ by: did, ids: z.array(postId) }))
      .refine((groups) => groups.reduce((sum, { ids }) => sum + Math.max(1, ids.length), 0) <= MAX_LISTED),
  }),
)
export type RemovalList = z.output<typeof removalsStatement.schema>
/** From a circle's owner: its changed list of removals. @since 0.11.0 */
export const circleRemovals = defineMessage(
  'circle.removals',
  control.removal,
  z.object({ circle: circleId, signed: signedList }),
  {
    ...options,
    allowance: 'control',
  },
)
