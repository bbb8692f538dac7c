/** Keeps a transcript's stored ids when it is now split into other turns than before. */
import type { Conversation, Message } from '../../../../contract/content.ts'
import type { FormatContext } from '../format.ts'

/**
 * Earlier releases missed the labels after a stray or nested fence, and ids are made from the text. If such a reading is stored, its key
 * and ids are taken over, so that it is repaired in place. `places` holds each message's line, in all readings.
 */
export async function adoptStoredIds(
  conversation: Conversation,
  readings: readonly Conversation[],
  places: ReadonlyMap<Message, number | undefined>,
  context: FormatContext,
): Promise<void> {
  const stored = (await Promise.all(readings.map(({ source, key }) => context.thread?.(source, key)))).find(Boolean)
  if (!stored) return
  const ids = new Set(stored.messages.map(({ id }) => id))
  const known = readings.flatMap(({ messages }) => messages).filter(({ id }) => ids.has(id))
  const byPlace = new Map(known.map((message) => [places.get(message), message.id]))
  conversation.key = stored.key
  // Of two undated copies the longer one wins, and the stored reading may have split a quotation into turns.
  const isUndated = conversation.messages.every(({ time }) => time === undefined)
  if (isUndated && byPlace.size > conversation.messages.length) conversation.asOf = byPlace.size
  for (const [at, message] of conversation.messages.entries()) {
    message.id = byPlace.get(places.get(message)) ?? message.id
    message.parent = conversation.messages[at - 1]?.id ?? null
    conversation.current = message.id
  }
}
