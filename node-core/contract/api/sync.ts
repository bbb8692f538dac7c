/** Sync between an account's devices: both sides exchange events until they converge. */
import { z } from 'zod'
import { catalogue, type ErrorCode } from '../errors.ts'
import { type ChainId, chainPattern } from '../ids.ts'
import { defineMethods } from '../method.ts'
import { blobId, branded, conversationId, count, eventId } from './fields.ts'

/** Bytes in a message that travels as JSON (base64url without padding) or as CBOR (bytes). */
const bytes = (length?: number) =>
  z
    .unknown()
    .transform((value, context): Uint8Array => {
      const found = value instanceof Uint8Array ? value : typeof value === 'string' ? fromBase64Url(value) : undefined
      if (found && (length === undefined || found.length === length)) return found
      context.addIssue({ code: 'custom', message: 'not bytes' })
      return z.NEVER
    })
    .meta({ type: 'string', contentEncoding: 'base64url' })

function fromBase64Url(text: string): Uint8Array | undefined {
  if (!/^[A-Za-z0-9_-]*$/.test(text) || text.length % 4 === 1) return undefined
  return Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0))
}

const chain = branded<ChainId>(
  chainPattern,
  'A device’s chain, identified by its DID. A branch after a fork is “<DID>#<CID of its first event>”.',
)

export const signedEvent = z
  .strictObject({
    envelope: bytes().describe('The signed envelope, canonical DAG-CBOR.'),
    chunks: z
      .array(bytes().nullable())
      .max(1000)
      .describe('The payload’s parts as they were signed; null for one that was deleted.'),
    chain: chain
      .optional()
      .describe('The event’s branch, if its chain is forked. Unsigned, because it can be derived from the chain.'),
  })
  .meta({ id: 'SignedEvent' })
export type SignedEvent = z.output<typeof signedEvent>

const position = z
  .strictObject({ epoch: bytes(16), seq: count })
  .describe('A position in a node’s log. Valid only on the node that issued it.')
export type SyncPosition = z.output<typeof position>

/** The size limit is an event's maximum number of dependencies, plus its own device. */
const vectorClock = z
  .record(chain, z.int().min(1))
  .refine((clock) => Object.keys(clock).length <= 1001, 'too many devices')
  .describe('The highest contiguous sequence number stored for each device or forked branch.')
export type VectorClock = z.output<typeof vectorClock>

/** Maximum changes per request. */
export const SYNC_CHANGES = 1000

/** Maximum digests per `sync.parts` response. */
export const SYNC_PARTS = 1000

export const syncScope = z
  .strictObject({
    recent: z.int().min(0).max(100_000).optional().describe('Include this many of the most recently changed conversations.'),
    starred: z.boolean().optional().describe('Include starred conversations.'),
    conversations: z.array(conversationId).max(500).optional().describe('Include these conversations.'),
  })
  .describe(
    'Limits imported content to these conversations. All events are sent, with null for other chunks. User-written ' +
      'content is always included.',
  )
  .meta({ id: 'SyncScope' })
export type SyncScope = z.output<typeof syncScope>

const times = {
  now: count.optional().describe('The sender’s current time, in milliseconds since 1970.'),
  newest: count.optional().describe('The time of the newest event that a node holds.'),
}
/** Lets nodes detect current or past clock skew. */
export type ClockReport = z.output<z.ZodObject<typeof times>>

const request = z.strictObject({
  cursor: position.nullable().default(null).describe('The cursor from the previous response. Null is always safe.'),
  vectorClock: vectorClock.default({}).describe('The caller’s vector clock. Acknowledges the events received so far.'),
  changes: z
    .array(signedEvent)
    .max(SYNC_CHANGES)
    .default([])
    .describe('Events that this node lacks, authored or relayed by the caller.'),
  scope: syncScope.optional().describe('Absent: everything.'),
  lacks: count.optional().describe('The number of chunks and files that the caller lacks.'),
  ...times,
})
export type SyncRequest = z.output<typeof request>

const codes = Object.keys(catalogue) as [ErrorCode, ...ErrorCode[]]
const rejected = z.object({
  change: count.describe('Its index in `changes`.'),
  event: eventId.nullable().describe('Null if the event could not be parsed.'),
  code: z.enum(codes),
  retryable: z.boolean(),
  detail: z.string().optional(),
})

export const syncResponse = z.object({
  events: z.array(signedEvent).describe('Events that the caller lacks, in causal order.'),
  newCursor: position,
  vectorClock: vectorClock.describe('This node’s vector clock.'),
  merkleRoot: bytes(32).describe('A hash of all chain heads. Compare it when `more` is false.'),
  more: z.boolean(),
  lacks: count.optional().describe('The number of chunks and files missing on this node, if checked. Send them with sync.fill.'),
  takesLacks: z.literal(true).optional().describe('Always present. Without it, release 0.10.0 sends no `lacks`.'),
  version: z.string().max(100).optional().describe('This node’s release. Absent up to 0.9.0.'),
  rejected: z.array(rejected).describe('Rejected changes. All others are durably stored.'),
  ...times,
})
export type SyncResponse = z.output<typeof syncResponse>

export const syncHeads = z.object({
  heads: z.array(z.object({ device: chain, seq: z.int().min(1), id: eventId })),
  merkleRoot: bytes(32),
  rebuilding: z.boolean().optional().describe('True during a rebuild, when `sync.fill` cannot list what the node lacks.'),
})
export type SyncHeads = z.output<typeof syncHeads>

const piece = z
  .strictObject({
    blob: blobId,
    from: count,
    size: count.describe('Bytes of the whole file.'),
    bytes: bytes(),
  })
  .meta({ id: 'FilePiece' })
export type FilePiece = z.output<typeof piece>
/** Size of a file piece. The last piece may be smaller. */
export const PIECE_BYTES = 1024 * 1024
/** Maximum chunks and file pieces per message. */
export const FILL_LIMITS = { parts: 16, blobs: 4 } as const

const given = z.strictObject({
  parts: z.array(bytes()).max(FILL_LIMITS.parts).default([]).describe('Parts of payloads as they were signed.'),
  blobs: z.array(piece).max(FILL_LIMITS.blobs).default([]),
})
export type FillPayload = z.output<typeof given>
const wanted = z.strictObject({
  parts: z.array(bytes(32)).max(FILL_LIMITS.parts).default([]).describe('Digests of payloads’ parts.'),
  blobs: z
    .array(z.strictObject({ blob: blobId, from: count.describe('Bytes already received.') }))
    .max(FILL_LIMITS.blobs)
    .default([]),
})
export type FillWants = z.output<typeof wanted>
const fillCursor = z
  .strictObject({ part: count, blob: bytes() })
  .describe('A cursor into a node’s missing items. Valid only on the node that issued it.')
export type FillCursor = z.output<typeof fillCursor>

const fillRequest = z.strictObject({
  given: given.prefault({}).describe('Chunks and file pieces that this node reported missing.'),
  wanted: wanted.prefault({}),
  after: fillCursor.nullable().default(null).describe('List this node’s missing items after this cursor.'),
})
export type FillRequest = z.output<typeof fillRequest>
export const fillResponse = z.object({
  given: given.describe('The requested items that this node has.'),
  lacking: wanted.describe('One page of this node’s missing items.'),
  next: fillCursor.nullable().describe('Null on the last page.'),
})
export type FillResponse = z.output<typeof fillResponse>

export const sync = defineMethods({
  'sync.exchange': {
    http: 'POST /api/v1/sync',
    summary: 'Exchanges missing events in both directions, as JSON or CBOR. Sending events requires `write`.',
    kind: 'json',
    cbor: true,
    callers: 'session',
    capability: 'read',
    reads: 'everything',
    input: request,
    output: syncResponse,
    errors: ['quota-exceeded', 'storage-full'],
  },
  'sync.heads': {
    http: 'GET /api/v1/sync/heads',
    summary: 'Returns each device’s latest event, or one device’s event at `seq` to locate a fork.',
    kind: 'json',
    cbor: true,
    callers: 'session',
    capability: 'read',
    reads: 'everything',
    input: z.strictObject({ device: chain.optional(), seq: z.int().min(1).optional() }),
    output: syncHeads,
    errors: [],
  },
  'sync.parts': {
    http: 'POST /api/v1/sync/parts',
    summary: 'Lists the digests of the chunks in a scope. Fetch missing ones with sync.fill.',
    kind: 'json',
    cbor: true,
    callers: 'session',
    capability: 'read',
    reads: 'everything',
    input: z.strictObject({
      scope: syncScope,
      after: count.nullable().default(null).describe('The `next` value of the previous response.'),
    }),
    output: z.object({
      parts: z.array(bytes(32)),
      next: count.nullable().describe('Null on the last page. Valid only on the node that issued it.'),
    }),
    errors: [],
  },
  'sync.fill': {
    http: 'POST /api/v1/sync/fill',
    summary: 'Exchanges missing chunks and file pieces, verified by digest. Sending data requires `write`.',
    kind: 'json',
    cbor: true,
    callers: 'session',
    capability: 'read',
    reads: 'everything',
    input: fillRequest,
    output: fillResponse,
    errors: ['quota-exceeded', 'storage-full'],
  },
})
