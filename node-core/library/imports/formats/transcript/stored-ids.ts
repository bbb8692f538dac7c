/** Keeps a transcript's stored ids when it is now split into other turns than before. */
import type { Conversation, Message } from '../../../../contract/content.ts'
import type { FormatContext } from '../format.ts'

/**
 * Earlier releases missed the labels after a stray fence, and ids are made from the text. If such a reading is stored, its key
 * and ids are taken over, so that it is repaired in place. `places` holds each message's line, in both readings.
 */
export async function adoptStoredIds(
  conversation: Conversation,
  earlier: Conversation,
  places: ReadonlyMap<Message, number | undefined>,
  context: FormatContext,
): Promise<void> {
  const stored = await context.thread?.(earlier.source, earlier.key)
  if (!stored) return
  const ids = new Set(stored.messages.map(({ id }) => id))
  const byPlace = new Map(earlier.messages.filter(({ id }) => ids.has(id)).map((message) => [places.get(message), message.id]))
  conversation.key = earlier.key
  for (const [at, message] of conversation.messages.entries()) {
    message.id = byPlace.get(places.get(message)) ?? message.id
    message.parent = conversation.messages[at - 1]?.id ?? null
    conversation.current = message.id
  }
}
