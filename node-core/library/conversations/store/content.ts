/** Decodes a contribution chunk into fields, blobs and messages. */
import type { z } from 'zod'
import type { JsonObject, Source } from '../../../contract/content.ts'
import { VivimError } from '../../../contract/errors.ts'
import { contributionSchema } from '../../../contract/events.ts'
import { entryOfStored, type StoredMessage } from '../ingest/encode.ts'
import type { Contribution, Fields, Stamp } from '../rules.ts'

export interface ContributionValue {
  conversation: Uint8Array
  incarnation: number
  import: Uint8Array
  source: Source
  key: string
  updated: number
  revision?: number | undefined
  fields: Partial<Fields>
  extra: JsonObject | undefined
  blobs: Record<string, string>
  messages: StoredMessage[]
  orders: number[]
}

/** Validates a part's value, or reuses the already parsed `known`. Error: `event-schema`. */
export function contributionOf(value: unknown, known?: unknown): ContributionValue {
  if (isStored(known)) return contributionIn(known)
  const parsed = contributionSchema.safeParse(value)
  if (!parsed.success) throw new VivimError('event-schema', 'library.conversations-imported', { cause: parsed.error })
  return contributionIn(parsed.data)
}

/** Like {@link contributionOf} with only a shallow check, for authenticated parts validated when they were stored. */
export function storedContributionOf(value: unknown): ContributionValue {
  if (!isStored(value)) throw new VivimError('event-schema', 'library.conversations-imported')
  return contributionIn(value)
}

type StoredValue = z.output<typeof contributionSchema>
const isStored = (value: unknown): value is StoredValue =>
  Array.isArray(value) && value.length === 2 && Array.isArray(value[1]?.messages) && Array.isArray(value[1]?.orders)

function contributionIn([meta, body]: StoredValue): ContributionValue {
  // The casts are safe: the part is signed, and came from this node's parsers or passed validation during sync.
  return {
    ...meta,
    fields: (body.fields ?? {}) as Partial<Fields>,
    extra: body.extra as JsonObject | undefined,
    blobs: body.blobs ?? {},
    messages: body.messages as unknown as StoredMessage[],
    orders: body.orders,
  }
}

/** Converts a decoded part to the input of the merge rules. */
export const contributionFrom = (contribution: ContributionValue, n: number, stamp: Stamp): Contribution => ({
  n,
  stamp,
  fields: contribution.fields,
  blobs: contribution.blobs,
  entries: contribution.messages.map((message, index) => ({
    ...entryOfStored(message, contribution.orders[index] ?? index, contribution.updated),
    index,
  })),
})
