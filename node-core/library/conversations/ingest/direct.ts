/** Adds one conversation to the library without an import job. */
import type { Conversation } from '../../../contract/content.ts'
import { type ConversationId, type Did, toBase32 } from '../../../contract/ids.ts'
import { snippet } from '../../../contract/library/snippet.ts'
import { conversationIdFor } from '../ids.ts'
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
