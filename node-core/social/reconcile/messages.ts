/** The wire format of catching up. A summary says what a node holds, and the pages of its answer bring what is missing. */
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { z } from 'zod'
import { count } from '../../contract/api/fields.ts'
import { attempt } from '../../contract/attempt.ts'
import { VivimError } from '../../contract/errors.ts'
import { control, defineMessage, defineRequest, fromCbor, toCbor } from '../../network/delivery/index.ts'
import { MAX_DETAIL } from './sketch.ts'

/** The most circles, chats or scopes in one summary. */
export const MAX_SUBJECTS = 1000
const MAX_SUMMARY_BYTES = 196 * 1024
const MAX_UNPACKED_BYTES = 1024 * 1024

const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
const name = z.string().max(200)

/** Asks a member for everyone's posts in a circle's scope. `filesOf` is an author whose files are wanted too, or `all`. */
const help = z.object({ scope: name, filesOf: name.optional() })
export type Help = z.output<typeof help>

export const summary = z.object({
  /** Repeated in the answer. */
  id: name,
  /** The sender may have lost circles and chats that it cannot name. */
  isRestored: z.boolean(),
  /** The scopes in which the recipient passes on other people's posts. In the others it supplies only those of the two. */
  help: z.array(help).max(MAX_SUBJECTS),
  detail: count.max(MAX_DETAIL),
  /** By topic. Unknown topics are ignored. */
  holdings: z.record(name, z.unknown()),
  /** The ids of the recipient's messages that have arrived, but wait for a key or for the user to accept an invitation. */
  parked: z.array(name).max(MAX_SUBJECTS).optional(),
})
export type Summary = z.output<typeof summary>

export const page = z.object({
  id: name,
  number: count,
  parts: z.array(z.tuple([name, z.unknown()])).max(MAX_SUBJECTS),
  isLast: z.boolean(),
  /** On the last page: what the answering node holds. The answer to that has no summary, so an exchange always ends. */
  summary: summary.optional(),
})
export type Page = z.output<typeof page>

/** Posts repeat their authors' contact cards, and nothing can be compressed once it is encrypted. */
export const pack = (value: Summary | Page): Uint8Array => deflateRawSync(toCbor(value))
/** Errors: `too-large`, `summary-invalid`. */
export function unpack<T extends Summary | Page>(schema: z.ZodType<T>, packed: Uint8Array): T {
  if (Object.is(schema, summary) && packed.length > MAX_SUMMARY_BYTES) throw new VivimError('too-large')
  const plain = attempt(() => inflateRawSync(packed, { maxOutputLength: MAX_UNPACKED_BYTES }))
  return fromCbor(schema, new Uint8Array(plain ?? []), 'summary-invalid')
}

/**
 * Lists what the sender holds, and asks for what it lacks. It is not retried, because a new summary replaces one that got no
 * answer.
 * @since 0.3.0
 */
export const summaryMessage = defineMessage('catch-up.summary', control.noContent, bytes, {
  optional: true,
  allowance: 'control',
})
/** One page of the answer to a `catch-up.summary`. @since 0.3.0 */
export const pageMessage = defineMessage(
  'catch-up.page',
  { control: 'Each topic asks the send gate about what it supplies.' },
  bytes,
)
/** Catches up over a live connection. The body is a summary for the first page, and null for each further one. @since 0.3.0 */
export const pageRequest = defineRequest(
  'catch-up.get-page',
  { control: 'Each topic asks the send gate about what it supplies.' },
  bytes.nullable(),
  bytes,
)

/**
 * Checks whether two nodes need to catch up. The reply is null if their digests match, and otherwise the marks that the digest
 * covers. `isAnswer` is always false.
 * @since 0.1.0
 */
export const marksRequest = defineRequest(
  'reconcile.summary',
  control.noContent,
  z.object({ digest: name, isAnswer: z.boolean() }),
  z
    .array(z.tuple([name, name, name]))
    .max(MAX_SUBJECTS)
    .nullable(),
)
