/** Works out which cached views a remote event affects. */
import { decode, encode } from '@ipld/dag-cbor'
import { sha256 } from '@noble/hashes/sha2.js'
import { z } from 'zod'
import type { SignedEvent } from '../../node-core/contract/api/sync.ts'
import { cidOf, type Hlc } from '../../node-core/contract/envelope.ts'
import { type ConversationId, didPattern, type NoteId, toBase32 } from '../../node-core/contract/ids.ts'
import { fromBase64url } from '../base64url.ts'
import { type CacheKey, standaloneKey } from './cache.ts'
import type { SyncState } from './chain.ts'

const count = z.int().min(0)
const envelopeShape = z.looseObject({
  device: z.string().regex(didPattern),
  seq: z.int().min(1),
  time: z.tuple([count, count]),
  type: z.string(),
  // An unsigned event is authenticated by a later event in its chain.
  sig: z.instanceof(Uint8Array).optional(),
})

/** Summary of a remote event. */
export interface RemoteEvent {
  readonly device: string
  /** The device's chain, or a branch of it after a fork. */
  readonly chain: string
  readonly seq: number
  readonly type: string
  readonly time: Hlc
  /** SHA-256 of the bytes that were signed. */
  readonly id: Uint8Array
  /** Affected cache entries, or `all` if unknown. */
  readonly touched: readonly CacheKey[] | 'all'
  /** Affected notes whose conversation the event does not name. */
  readonly notes: readonly NoteId[]
}

/** Parses an event that the node has already verified. Throws if it is malformed. */
export function readEvent({ envelope, chunks, chain }: SignedEvent): RemoteEvent {
  const { sig, ...fields } = envelopeShape.parse(decode(envelope))
  return {
    device: fields.device,
    chain: chain ?? fields.device,
    seq: fields.seq,
    type: fields.type,
    time: fields.time,
    id: sha256(encode(fields)),
    ...changedBy(fields.type, chunks),
  }
}

/** Event types that do not affect conversations. */
const unrelatedTypes = ['account.', 'device.', 'imports.started', 'imports.completed']

function changedBy(type: string, chunks: SignedEvent['chunks']): Pick<RemoteEvent, 'touched' | 'notes'> {
  if (unrelatedTypes.some((prefix) => type.startsWith(prefix))) return { touched: [], notes: [] }
  const touched = new Set<CacheKey>()
  const notes = new Set<NoteId>()
  for (const chunk of chunks) {
    // A separate deletion event covers the erased note content.
    if (!chunk && type === 'library.note-written') continue
    const about = chunk && z.tuple([z.unknown(), part]).safeParse(decode(chunk)).data?.[1]
    if (!about) return { touched: 'all', notes: [] }
    if ('note' in about) notes.add(toBase32(about.note) as NoteId)
    else touched.add(about.conversation ? (toBase32(about.conversation) as ConversationId) : standaloneKey)
  }
  return { touched: [...touched], notes: [...notes] }
}

const bytes = z.instanceof(Uint8Array)
const named = z.object({ conversation: bytes })
/** Extracts the subject of an event part. */
const part = z.union([
  named,
  z.object({ target: named }).transform(({ target }) => target),
  z.object({ target: z.null() }).transform(() => ({ conversation: null })),
  z.tuple([named], z.unknown()).transform(([head]) => head),
  z.object({ note: bytes }),
])

/** The tree hash of RFC 6962 over the newest event of each chain, as the node's `merkleRoot` (docs/reference/protocol.md, Sync). */
export function rootOf({ heads, own }: SyncState, device: string): Uint8Array {
  const all = { ...heads, ...(own ? { [device]: own } : {}) }
  const leaves = Object.entries(all)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([did, { seq, id }]) => encode([did, seq, cidOf(fromBase64url(id))]))
  return treeHash(leaves)
}

function treeHash(leaves: readonly Uint8Array[]): Uint8Array {
  const [only] = leaves
  if (!only) return sha256(new Uint8Array(0))
  if (leaves.length === 1) return sha256(joined(0, only))
  let half = 1
  while (half * 2 < leaves.length) half *= 2
  return sha256(joined(1, treeHash(leaves.slice(0, half)), treeHash(leaves.slice(half))))
}

const joined = (first: number, ...rest: readonly Uint8Array[]): Uint8Array =>
  Uint8Array.of(first, ...rest.flatMap((bytes) => [...bytes]))
