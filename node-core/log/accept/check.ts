/** Stateless validation of a received event: encoding, sizes and payload. */
import { VivimError } from '../../contract/errors.ts'
import { type EventType, eventTypes, isErasable } from '../../contract/events.ts'
import type { Sealer } from '../../ports/sealer.ts'
import { decodeChunk, type SealedChunk, sealChunk } from '../encoding/chunk.ts'
import { digestOf } from '../encoding/cid.ts'
import { limits, parseEnvelope, type SignedEnvelope } from '../encoding/envelope.ts'

/** An event in wire form. The envelope is signed, or belongs to a run that ends in a signed one. Deleted chunks are null. */
export interface IncomingEvent {
  envelope: Uint8Array
  chunks: readonly (Uint8Array | null)[]
}
/** A part that is ready to be stored. */
export interface ReadyPart {
  digest: Uint8Array
  /** Undefined if the chunk was deleted. */
  sealed: SealedChunk | undefined
  value: unknown
  /** The schema-parsed value; absent for unknown event types. */
  parsed?: unknown
}
/** Evidence of an event's authorship; see run.ts. */
export interface Proof {
  /** True if its own signature, or a later one in its run, is valid. */
  holds: boolean
  /** True if its own signature was checked. */
  own: boolean
  /** The next event in its run. */
  next: ReadyEvent | undefined
}
/** An event that passed stateless validation. */
export interface ReadyEvent {
  signed: SignedEnvelope
  parts: ReadyPart[]
  /** Bytes of its sealed parts. */
  bytes: number
  proof: Proof
}

/**
 * Parses an event and encrypts its parts for storage. Does not verify the signature.
 * Errors: `event-not-canonical`, `event-too-large`, `event-chunks`, `event-schema`.
 */
export function prepareEvent(account: number, incoming: IncomingEvent, sealer: Sealer): ReadyEvent {
  const signed = parseEnvelope(incoming.envelope, { inRun: true })
  const { chunks: digests, type } = signed.envelope
  const { chunks } = incoming
  if (chunks.length !== digests.length)
    throw new VivimError('event-chunks', `${chunks.length} parts where ${digests.length} were signed.`)
  const schema = Object.hasOwn(eventTypes, type) ? eventTypes[type as EventType] : undefined
  const parts = digests.map((digest, part): ReadyPart => {
    const chunk = chunks[part]
    if (!chunk) {
      if (!isErasable(type)) throw new VivimError('event-chunks', `Part ${part} of ${type} is missing, which no tombstone names.`)
      return { digest, sealed: undefined, value: undefined }
    }
    if (chunk.length > limits.chunkBytes) throw new VivimError('event-too-large', 'A part is over 256 KiB.')
    if (Buffer.compare(digestOf(chunk), digest) !== 0)
      throw new VivimError('event-chunks', `Part ${part} is not the one that was signed.`)
    const value = decodeChunk(chunk)
    const parsed = schema?.safeParse(value)
    if (parsed && !parsed.success) throw new VivimError('event-schema', `Part ${part} of ${type}.`)
    return { digest, sealed: sealChunk(account, chunk, sealer, digest), value, ...(parsed ? { parsed: parsed.data } : {}) }
  })
  const proof = { holds: false, own: false, next: undefined }
  return { signed, proof, parts, bytes: parts.reduce((sum, { sealed }) => sum + (sealed?.sealed.length ?? 0), 0) }
}
