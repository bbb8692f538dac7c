/**
 * Some sources have no message ids, so formats number the messages. Deleting or editing one in the program shifts those numbers,
 * and a later import would overwrite stored messages with others. This matches such messages by their text instead.
 */
import type { Conversation } from '../../contract/content.ts'
import type { ExistingMessage, Intake } from '../../ports/intake.ts'
import { digestOf } from './formats/shared/linear.ts'
import { openingOf } from './rules.ts'

/** `message-3`, `response-3`, `turn-3`, and LM Studio's `3.0`. */
const positional = /^(?:(?:message|response|turn)-\d+|\d+\.\d+)$/
const numberOf = (id: string): string => id.split('~', 1)[0] ?? id

/** Renames the conversation's numbered messages in place. */
export async function matchPositionalIds(conversation: Conversation, thread: Intake['thread']): Promise<void> {
  const numbered = conversation.messages.filter(({ id }) => positional.test(id))
  if (numbered.length === 0) return
  const stored = (await thread(conversation.source, conversation.key))?.messages ?? []
  if (stored.length === 0) return
  const byId = new Map(stored.map((message) => [message.id, message]))
  const byText = Map.groupBy(stored.filter(({ id }) => positional.test(numberOf(id))).reverse(), ({ opening }) => opening)
  const claimed = new Set<string>()
  const moved = numbered.filter((message) => {
    if (!isSame(byId.get(message.id), openingOf(message))) return true
    claimed.add(message.id)
    return false
  })
  const renamed = new Map<string, string>()
  for (const message of moved) {
    const opening = openingOf(message)
    const alike = byText.get(opening) ?? []
    while (claimed.has(alike.at(-1)?.id ?? '')) alike.pop()
    const id = alike.pop()?.id ?? (byId.has(message.id) ? `${message.id}~${digestOf(opening).slice(0, 8)}` : message.id)
    claimed.add(id)
    renamed.set(message.id, id)
  }
  for (const message of conversation.messages) {
    message.id = renamed.get(message.id) ?? message.id
    if (message.parent !== null) message.parent = renamed.get(message.parent) ?? message.parent
  }
  // Messages that the program dropped stay as a branch, so the active one must be named.
  const current =
    conversation.current === undefined
      ? conversation.messages.at(-1)?.id
      : (renamed.get(conversation.current) ?? conversation.current)
  if (current !== undefined && (conversation.current !== undefined || [...renamed].some(([from, to]) => from !== to)))
    conversation.current = current
}

/** An answer that was still being written when it was stored has grown since. A very large message has no `opening`. */
const isSame = (stored: ExistingMessage | undefined, opening: string): boolean =>
  stored !== undefined &&
  (stored.opening === undefined || opening.startsWith(stored.opening) || stored.opening.startsWith(opening))
