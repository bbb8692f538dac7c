/**
 * Branded identifiers. A value of these types has already been validated. Text forms are lower-case base32 (RFC 4648, no
 * padding), which is safe in URLs, file names and email.
 */
import { base32nopad } from '@scure/base'

declare const brand: unique symbol
type Brand<T, Name extends string> = T & { readonly [brand]: Name }

/** An account or device: `did:key:z6Mk…` (Ed25519). */
export type Did = Brand<string, 'Did'>
/** Identifies a device's event chain by its DID. After a fork, each branch is `<DID>#<CID of its first event>`. */
export type ChainId = Did | Brand<string, 'ChainPart'>
/** CID (dag-cbor, sha2-256) of an event's envelope without its signature, in base32 (`bafyrei…`). */
export type EventId = Brand<string, 'EventId'>
/** A conversation: 16 bytes as 26 characters. */
export type ConversationId = Brand<string, 'ConversationId'>
/** A message: `<conversation>-<8 bytes as 13 characters>`. */
export type MessageId = Brand<string, 'MessageId'>
/** A unit, the smallest thing that can be shared: `<message>-<index>`. */
export type UnitId = Brand<string, 'UnitId'>
/** One run of the importer: 16 random bytes as 26 characters. */
export type ImportId = Brand<string, 'ImportId'>
/** A note: 16 random bytes as 26 characters. */
export type NoteId = Brand<string, 'NoteId'>
/** A blob: CID (raw, sha2-256) of the file's bytes, in base32 (`bafkrei…`). */
export type BlobId = Brand<string, 'BlobId'>
/** An opaque position in a listing; only the node that gave it can read it. */
export type Cursor = Brand<string, 'Cursor'>

export const didPattern = /^did:key:z6Mk[1-9A-HJ-NP-Za-km-z]{44}$/
export const asDid = (value: unknown): Did | undefined =>
  typeof value === 'string' && didPattern.test(value) ? (value as Did) : undefined
export const chainPattern = /^did:key:z6Mk[1-9A-HJ-NP-Za-km-z]{44}(#bafyrei[a-z2-7]{51}[aeimquy4])?$/
// The last base32 character has unused bits. Only the canonical spelling, with those bits zero, is accepted.
export const entityPattern = /^[a-z2-7]{25}[aeimquy4]$/
export const messagePattern = /^[a-z2-7]{25}[aeimquy4]-[a-z2-7]{12}[acegikmoqsuwy246]$/
export const unitPattern = /^[a-z2-7]{25}[aeimquy4]-[a-z2-7]{12}[acegikmoqsuwy246]-(0|[1-9][0-9]{0,6})$/
export const eventPattern = /^bafyrei[a-z2-7]{51}[aeimquy4]$/
export const blobPattern = /^bafkrei[a-z2-7]{51}[aeimquy4]$/

export const isBlobId = (text: string): text is BlobId => blobPattern.test(text)

/** The id of a device's chain, or of the branch that starts at `first`. */
export const chainIdOf = (device: Did, first?: EventId): ChainId =>
  first === undefined ? device : (`${device}#${first}` as ChainId)

const BASE32 = 'abcdefghijklmnopqrstuvwxyz234567'

/** Lower-case base32 without padding. A page can hold thousands of ids, and the library's encoder took half of its time. */
export function toBase32(bytes: Uint8Array): string {
  const codes: number[] = []
  let buffer = 0
  let bits = 0
  for (const byte of bytes) {
    buffer = (buffer << 8) | byte
    for (bits += 8; bits >= 5; bits -= 5) codes.push(BASE32.charCodeAt((buffer >>> (bits - 5)) & 31))
  }
  if (bits > 0) codes.push(BASE32.charCodeAt((buffer << (5 - bits)) & 31))
  return codes.length > 1000 ? codes.map((code) => String.fromCharCode(code)).join('') : String.fromCharCode(...codes)
}
/** The inverse of {@link toBase32}; throws on anything else. */
export const fromBase32 = (text: string): Uint8Array => base32nopad.decode(text.toUpperCase())

/** Joins a message's own 8 bytes to its conversation's id. */
export const messageIdOf = (conversation: ConversationId, message: Uint8Array): MessageId =>
  `${conversation}-${toBase32(message)}` as MessageId
/** The unit at `index` of a message. */
export const unitIdOf = (message: MessageId, index: number): UnitId => `${message}-${index}` as UnitId

/** Splits a message's id; the id must have passed {@link messagePattern}. */
export function splitMessageId(id: MessageId): { conversation: ConversationId; message: Uint8Array } {
  const [conversation, message] = id.split('-') as [string, string]
  return { conversation: conversation as ConversationId, message: fromBase32(message) }
}
/** Splits a unit's id; the id must have passed {@link unitPattern}. */
export function splitUnitId(id: UnitId): { conversation: ConversationId; message: MessageId; index: number } {
  const [conversation, message, index] = id.split('-') as [string, string, string]
  return {
    conversation: conversation as ConversationId,
    message: `${conversation}-${message}` as MessageId,
    index: Number(index),
  }
}
