/** The outbox's records. */
import { z } from 'zod'
import { defineCollection, lastWriter } from '../../../base/records/index.ts'
import { time } from '../../../contract/api/fields.ts'
import { anyBytes } from '../wire/encoding.ts'

const messageSchema = z.object({
  id: z.string(),
  type: z.string(),
  time,
  /** When its text was written, if the message is a later copy. */
  written: time.optional(),
  body: anyBytes,
  to: z.array(z.string()),
  stream: z.string().optional(),
  group: z.string().optional(),
  urgent: z.boolean().optional(),
  optional: z.boolean().optional(),
  tracked: z.boolean().optional(),
  /** Confirmations are recorded. Version 0.1.0 tracked only failures. */
  counted: z.boolean().optional(),
  /** Marks a withdrawal, which has no content. It is retried for longer, and waits for no review, block or hold. */
  lasting: z.boolean().optional(),
  answers: z.array(z.object({ type: z.string(), body: anyBytes })).optional(),
})
export type Message = z.infer<typeof messageSchema>
export const outboxMessages = defineCollection({
  name: 'delivery.outbox',
  source: 'in transit',
  subject: { delivery: ({ tracked = false }) => tracked },
  schema: messageSchema,
  group: ({ id }) => id,
  sort: (message) => message.time,
  merge: (older, newer) => ({ ...newer, to: newer.to.filter((one) => older.to.includes(one)) }),
  repeated: 'bookkeeping',
})

/** By the key of a tracked message, while it has failed for a recipient, awaits a receipt or is overdue. */
export const outcomes = defineCollection({
  name: 'delivery.outcome',
  source: 'none',
  subject: 'delivery',
  schema: z.object({
    id: z.string(),
    type: z.string().optional(),
    stream: z.string().optional(),
    onItsWay: z.array(z.string()),
    overdue: z.array(z.string()).optional(),
    failed: z.array(z.tuple([z.string(), z.string()])),
  }),
  group: ({ id }) => id,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/** By the key of a counted message: the recipients who have confirmed it. It outlives the message. */
export const confirmations = defineCollection({
  name: 'delivery.confirmed',
  source: 'none',
  subject: 'delivery',
  schema: z.object({
    id: z.string(),
    by: z.array(z.string()),
    /** The recipients for whom the message was encrypted to their lasting key, whether they have confirmed it or not. */
    lastingKey: z.array(z.string()).optional(),
  }),
  group: ({ id }) => id,
  merge(older, newer) {
    const lastingKey = [...new Set([...(older.lastingKey ?? []), ...(newer.lastingKey ?? [])])]
    return { ...newer, by: [...new Set([...older.by, ...newer.by])], ...(lastingKey.length > 0 && { lastingKey }) }
  },
  repeated: 'bookkeeping',
})
