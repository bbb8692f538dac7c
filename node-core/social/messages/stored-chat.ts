/** The stored form of a chat. */
import { z } from 'zod'
import { did, time } from '../../contract/api/fields.ts'
import { chatState } from '../../contract/api/social/chats.ts'
import { roster } from './wire.ts'

/** A direct chat has an empty key, and the lower DID as its owner. */
export const chatSchema = roster.extend({
  id: z.string(),
  /** `since` is local: the member may get this account's messages whose order is above it. */
  members: z.array(z.object({ id: did, added: time, after: time.optional(), since: time })),
  state: chatState,
  /** The order at which the chat was last deleted. A message up to it is not stored again if its number was seen. */
  cleared: time,
  /** The same for messages without a number: by sender, the time of the last one that was deleted. */
  clearedFrom: z.record(z.string(), time).optional(),
  /** Members whom a restore's merge has removed, unless they were added after `added`. Friends may still return a roster with them. */
  removedByMerge: z.array(z.object({ id: did, added: time })).optional(),
  /** Set by a merge of the owner's versions, until the members are sent the result. */
  isUnannounced: z.literal(true).optional(),
})
export type StoredChat = z.output<typeof chatSchema>
