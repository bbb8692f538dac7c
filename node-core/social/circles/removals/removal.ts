/** The stored state of one removal of a post or a reply. */
import { z } from 'zod'
import { did, time } from '../../../contract/api/fields.ts'
import { circleId } from '../../../contract/social/policy.ts'
import { postId } from '../../../contract/social/post.ts'
import { removalRequest } from './messages.ts'

/** In order of precedence between concurrent versions. A refusal that is lost in a merge is found again. */
export const states = ['refused', 'waiting', 'confirmed'] as const
/** `request` is absent if only the owner's list has arrived. */
export const removal = z.object({
  circle: circleId,
  id: postId,
  by: did,
  time,
  state: z.enum(states),
  request: removalRequest.optional(),
})
export type Removal = z.output<typeof removal>
/** By `removalKey`. */
export type Removals = ReadonlyMap<string, Removal>

export const removalKey = (circle: string, id: string): string => `${circle}/${id}`
