/** A star holds only ids, so deleting a conversation leaves none of its text behind. */
import { z } from 'zod'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { messageId, unitId } from '../../contract/api/fields.ts'
import { type ConversationId, type MessageId, splitMessageId, splitUnitId, type UnitId, unitPattern } from '../../contract/ids.ts'

export type PartId = MessageId | UnitId
const part = z.union([messageId, unitId])
const star = z.object({ target: part, rest: z.array(part), time: z.int() })

export const splitPartId = (id: PartId): { message: MessageId; index?: number } =>
  unitPattern.test(id) ? splitUnitId(id as UnitId) : { message: id as MessageId }
export const conversationOf = (id: PartId): ConversationId => splitMessageId(splitPartId(id).message).conversation

/** By target. */
export const starred = defineCollection<z.output<typeof star>>({
  name: 'bookmarks.star',
  source: 'none',
  subject: 'library',
  schema: star,
  group: ({ target }) => conversationOf(target),
  sort: ({ time }) => time,
  merge: lastWriter,
  repeated: 'preference',
})
