/** The outbox's records, and what they say about each recipient of a message. */
import { z } from 'zod'
import { defineCollection, type RecordReader } from '../../../base/records/index.ts'
import { time } from '../../../contract/api/fields.ts'
import type { Outstanding } from '../types.ts'
import { anyBytes } from '../wire/encoding.ts'
import type { ActorId } from '../wire/message.ts'

const messageSchema = z.object({
  id: z.string(),
  type: z.string(),
  time,
  body: anyBytes,
  to: z.array(z.string()),
  stream: z.string().optional(),
  urgent: z.boolean().optional(),
  optional: z.boolean().optional(),
  tracked: z.boolean().optional(),
  answers: z.array(z.object({ type: z.string(), body: anyBytes })).optional(),
})
export type Message = z.infer<typeof messageSchema>
export const outboxMessages = defineCollection({
  name: 'delivery.outbox',
  schema: messageSchema,
  group: ({ id }) => id,
  sort: (message) => message.time,
  merge: (older, newer) => ({ ...newer, to: newer.to.filter((one) => older.to.includes(one)) }),
})

/** By the key of a tracked message: the recipients for whom it is on its way, and those for whom it failed. */
export const outcomes = defineCollection({
  name: 'delivery.outcome',
  schema: z.object({ id: z.string(), onItsWay: z.array(z.string()), failed: z.array(z.tuple([z.string(), z.string()])) }),
  group: ({ id }) => id,
})

/** Where `ids` name a recipient more than once, the last message decides. */
export async function outstanding(records: RecordReader, ids: readonly string[]): Promise<Map<ActorId, Outstanding>> {
  const found = new Map<ActorId, Outstanding>()
  for (const id of ids) {
    // A checkpoint moves a failed recipient from the first collection to the second, so this order cannot miss it.
    const queued = (await records.all(outboxMessages, id)).flatMap(({ value }) => value.to)
    const known = (await records.all(outcomes, id)).map(({ value }) => value)
    const onItsWay = new Set(known.flatMap((one) => one.onItsWay))
    for (const who of queued) found.set(who, { state: onItsWay.has(who) ? 'on-its-way' : 'waiting', error: null })
    for (const [who, error] of known.flatMap(({ failed }) => failed)) found.set(who, { state: 'failed', error })
  }
  return found
}
