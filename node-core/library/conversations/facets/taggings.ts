/** A tagging (one user tag on one target) and its lookup key. */
import { encode } from '@ipld/dag-cbor'
import { type EventTarget, eventTypes } from '../../../contract/events.ts'
import { decodeChunk, openChunk } from '../../../log/encoding/chunk.ts'
import type { AccountKeys } from '../../../ports/sealer.ts'

export interface Tagging {
  target: EventTarget
  tag: string
}

/** Comparison key for tags: “Bread” and “bread” are one tag, displayed with its latest spelling. */
export const foldedTag = (tag: string): string => tag.normalize('NFC').toLowerCase().normalize('NFC')

/** Deduplicates case-insensitively, keeping the first position and the last spelling. */
export const distinctTags = (tags: readonly string[]): string[] => [...new Map(tags.map((tag) => [foldedTag(tag), tag])).values()]

/** Keyed hash of target and folded tag together. */
export const taggingName = (keys: AccountKeys, target: EventTarget, tag: string): Uint8Array =>
  keys.keyed('tagging', encode([target, foldedTag(tag)]))

/** A tagging's encrypted event part, as stored in the log. */
export interface SealedTagging {
  digest: Uint8Array
  sealed: Uint8Array
}
export const openTagging = (account: number, keys: AccountKeys, { digest, sealed }: SealedTagging): Tagging =>
  eventTypes['library.tagged'].parse(decodeChunk(openChunk(account, digest, sealed, keys.sealer)))

/** Per-account cache of decrypted tags, because adding a tag can re-read all tags in its conversation. */
const tagCache = new WeakMap<AccountKeys, Map<string, string>>()
const MAX_CACHED_TAGS = 20_000

/** Like {@link openTagging}, but returns only the tag. Cached by ciphertext prefix, which is unique. */
export function tagOf(account: number, keys: AccountKeys, tagging: SealedTagging): string {
  const known = tagCache.getOrInsertComputed(keys, () => new Map())
  const { sealed } = tagging
  const key = Buffer.from(sealed.buffer, sealed.byteOffset, Math.min(16, sealed.length)).toString('latin1')
  const before = known.get(key)
  if (before !== undefined) return before
  const { tag } = openTagging(account, keys, tagging)
  if (known.size >= MAX_CACHED_TAGS) known.clear()
  known.set(key, tag)
  return tag
}
