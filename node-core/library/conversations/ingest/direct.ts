/** Adds or corrects one conversation without an import job. */

import type { Conversation } from '../../../contract/content.ts'
import { type ConversationId, type Did, toBase32 } from '../../../contract/ids.ts'
import { snippet } from '../../../contract/library/snippet.ts'
import { conversationIdFor } from '../ids.ts'
import { READERS_REVISION } from '../projection/outdated.ts'
import type { ConversationTree } from '../reading/read.ts'
import { same } from './compare.ts'
import { encodeConversation, type Spill } from './encode.ts'
import { encodeParts } from './pack.ts'

/** Builds the event for a new conversation. Like a snippet, it is its own import, named by the 16 random bytes of `seed`. */
export async function conversationEvent(
  owner: Did,
  seed: Uint8Array,
  content: Omit<Conversation, 'source' | 'key'>,
  spill: Spill,
) {
  const origin = { source: snippet.source, key: `${snippet.beginning}${toBase32(seed)}` }
  const conversation = conversationIdFor(owner, origin.source, origin.key)
  const encoded = await encodeConversation({ ...content, ...origin }, spill)
  const parts = encodeParts({ ...origin, conversation, incarnation: 0, import: seed, updated: encoded.updated }, encoded)
  return {
    id: toBase32(conversation) as ConversationId,
    change: { type: 'library.conversations-imported' as const, encoded: parts.map(({ value }) => value) },
  }
}

/** Builds the event for one version of a document. All its versions are one import, which has the document's own id. */
export async function documentEvent(owner: Did, document: Conversation, incarnation: number, spill: Spill) {
  const { source, key } = document
  const conversation = conversationIdFor(owner, source, key)
  const encoded = await encodeConversation(document, spill)
  const meta = { source, key, conversation, incarnation, import: conversation, updated: encoded.updated }
  const parts = encodeParts({ ...meta, revision: READERS_REVISION }, encoded)
  return { type: 'library.conversations-imported' as const, encoded: parts.map(({ value }) => value) }
}

/**
 * Builds the event that replaces some messages and fields of a stored conversation, as a part of the import `from`. `corrected`
 * holds only those messages, and its `asOf` must be no earlier than what is stored. Undefined if nothing differs.
 */
export async function correctionEvent(
  { row, head, entries, blobs: known }: ConversationTree,
  corrected: Conversation,
  from: Uint8Array,
  spill: Spill,
) {
  const encoded = await encodeConversation(corrected, spill)
  const stored = new Map(entries.map((entry) => [entry.id, entry]))
  const messages = encoded.messages.filter(({ entry }) => stored.get(entry.id)?.hash !== entry.hash)
  const children = new Map(messages.map(({ entry }) => [entry.parent, entry.id]))
  // A new message takes the place of the one that it precedes.
  for (const { entry } of messages) entry.order = (stored.get(entry.id) ?? stored.get(children.get(entry.id) ?? ''))?.order ?? 0
  const registers: Record<string, [unknown, number] | undefined> = head.registers
  const fields = Object.fromEntries(Object.entries(encoded.fields).filter(([name, value]) => !same(registers[name]?.[0], value)))
  if (messages.length + Object.keys(fields).length === 0) return undefined
  const blobs = Object.fromEntries(Object.entries(encoded.blobs).filter(([pointer]) => !known[pointer]))
  const { source, key } = corrected
  const meta = { source, key, conversation: head.id, incarnation: row.incarnation, import: from, updated: encoded.updated }
  const parts = encodeParts({ ...meta, revision: READERS_REVISION }, { fields, messages, extra: encoded.extra, blobs })
  return { type: 'library.conversations-imported' as const, encoded: parts.map(({ value }) => value) }
}
