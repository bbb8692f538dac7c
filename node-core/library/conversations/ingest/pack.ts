/** Packs a conversation's new data into event parts. */

import type { Message } from '../../../contract/content.ts'
import { importReason } from '../../../contract/library/import-reasons.ts'
import { encode } from '../../../log/encoding/dag-cbor.ts'
import { limits } from '../../../log/encoding/envelope.ts'
import type { Fields, IncomingEntry } from '../rules.ts'
import type { ConversationDelta } from './compare.ts'
import { bytesOf, type EncodedMessage } from './encode.ts'
import { rejectionError } from './refused.ts'

/** The header of every part (first element of its tuple). */
export interface PartMeta {
  conversation: Uint8Array
  incarnation: number
  import: Uint8Array
  source: string
  key: string
  updated: number
  revision?: number
}
/** A part's encoded value, and the entries of its messages with their index in it. */
export interface EncodedPart<Value = Uint8Array> {
  value: Value
  messages: Message[]
  entries: IncomingEntry[]
  fields: Partial<Fields>
  blobs: Record<string, string>
}

/** Target part size: small enough to decrypt for one snippet, large enough to compress well. */
const PART_BYTES = 32 * 1024
/** Very large conversations use parts up to this size to stay within an event's chunk limit. */
const MAX_PART_BYTES = 160 * 1024
const TARGET_PART_COUNT = 400
/** Per-chunk overhead: the random salt and the enclosing array. */
const CHUNK_HEAD = 18

/** Returns at least one part. The first carries the fields. Error: `import-too-large`. */
export const encodeParts = (meta: PartMeta, delta: ConversationDelta): EncodedPart[] =>
  encodePartsAs(meta, delta, (value) => value)

/** Like {@link encodeParts}, but keeps only what `convert` makes of each value. `total` is the size of all messages. */
export function encodePartsAs<Value>(
  meta: PartMeta,
  delta: ConversationDelta,
  convert: (value: Uint8Array, total: number) => Value,
): EncodedPart<Value>[] {
  const head = encode(meta)
  const total = delta.messages.reduce((sum, { size }) => sum + size, 0)
  const groups = groupsOf(
    delta.messages,
    ({ size }) => size,
    Math.min(Math.max(PART_BYTES, total / TARGET_PART_COUNT), MAX_PART_BYTES),
  )
  const pointers = groupsOf(Object.entries(delta.blobs), ([pointer, blob]) => 2 * pointer.length + blob.length + 8, PART_BYTES)
  const parts: EncodedPart<Value>[] = []
  for (let n = 0; n < Math.max(groups.length, pointers.length, 1); n++) {
    const group = groups[n] ?? []
    const fields = n === 0 ? delta.fields : {}
    const blobs = Object.fromEntries(pointers[n] ?? [])
    const value = partValue(
      head,
      {
        ...(Object.keys(blobs).length > 0 ? { blobs } : {}),
        ...(delta.extra && fields.extra !== undefined ? { extra: delta.extra } : {}),
        ...(Object.keys(fields).length > 0 ? { fields } : {}),
      },
      group,
    )
    if (value.length + CHUNK_HEAD > limits.chunkBytes) throw rejectionError('import-too-large', importReason('long-name'))
    for (const [index, { entry }] of group.entries()) entry.index = index
    parts.push({
      value: convert(value, total),
      messages: group.map(({ message }) => message),
      entries: group.map(({ entry }) => entry),
      fields,
      blobs,
    })
  }
  if (parts.length > limits.chunks) throw rejectionError('import-too-large', importReason('parts', { parts: parts.length }))
  return parts
}

/** Groups consecutive items up to `limit` in total size. An oversized item gets its own group. */
function groupsOf<T>(items: readonly T[], sizeOf: (item: T) => number, limit: number): T[][] {
  const groups: T[][] = []
  let size = Number.POSITIVE_INFINITY
  for (const item of items) {
    const more = sizeOf(item)
    if (size + more > limit) {
      groups.push([])
      size = 0
    }
    groups.at(-1)?.push(item)
    size += more
  }
  return groups
}

/** `[meta, {blobs?, extra?, fields?, orders, messages}]`, in DAG-CBOR's order of keys, from messages that are encoded already. */
function partValue(
  head: Uint8Array,
  beside: { blobs?: unknown; extra?: unknown; fields?: unknown },
  group: readonly EncodedMessage[],
): Uint8Array {
  const body: Uint8Array[] = []
  for (const [key, value] of Object.entries(beside)) body.push(encode(key), encode(value))
  body.push(encode('orders'), encode(group.map(({ entry }) => entry.order)))
  body.push(encode('messages'), arrayHead(group.length), ...group.map(bytesOf))
  return Buffer.concat([Uint8Array.of(0x82), head, Uint8Array.of(0xa2 + Object.keys(beside).length), ...body])
}

/** CBOR major type 4 with a length below 2^32 (RFC 8949, 3). */
function arrayHead(length: number): Uint8Array {
  if (length < 24) return Uint8Array.of(0x80 + length)
  if (length < 256) return Uint8Array.of(0x98, length)
  if (length < 65536) return Uint8Array.of(0x99, length >> 8, length & 255)
  return Uint8Array.of(0x9a, length >>> 24, (length >> 16) & 255, (length >> 8) & 255, length & 255)
}
