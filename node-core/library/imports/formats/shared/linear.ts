/** Builds conversations from lists of messages. */

import { hash } from 'node:crypto'
import type { Conversation, JsonObject, Message, Part, Source } from '../../../../contract/content.ts'
import { keepLeftover } from '../leftover.ts'
import { chain, emptyMessage, put, uniqueIds } from '../message-builders.ts'
import type { Speaker } from '../speakers.ts'

type Optional<T> = { [K in keyof T]?: T[K] | undefined }
const implied: ReadonlySet<string> = new Set(['role', 'type'])

/** A short content hash, for sources without ids. */
export const digestOf = (content: unknown): string => hash('sha256', JSON.stringify(content), 'base64url').slice(0, 22)

/** Builds a message and preserves the values of `raw` that it does not hold. */
export function buildMessage(
  speaker: Speaker,
  parts: Part[],
  facts: Optional<Pick<Message, 'id' | 'time' | 'model' | 'author'>> = {},
  raw?: JsonObject,
): Message {
  const message = Object.assign(emptyMessage(facts.id ?? '', null, speaker), { parts })
  put(message, 'time', facts.time)
  put(message, 'model', facts.model)
  put(message, 'author', facts.author)
  if (raw) keepLeftover(message, raw, implied)
  return message
}

/** A greeting and its answer are the same in many unrelated conversations. */
const isGreeting = ({ parts: [part] }: Message): boolean =>
  part?.type === 'text' &&
  /^(?:hi|hello|hey|test|hola|hallo|bonjour|salut|ciao|olá|привет|你好|こんにちは|مرحبا)(?: there)?[\s.!?！]*$/i.test(part.text)

/**
 * Links messages in order. Returns undefined if there are none.
 * A message without an id gets a hash of its content and predecessor, and a conversation without a key gets the id of the
 * first answer after any greeting. So a longer copy extends the conversation, and a copy that differs later on adds a branch.
 */
export function linearConversation(
  source: Source,
  messages: Message[],
  facts: Optional<Pick<Conversation, 'key' | 'title' | 'created' | 'updated' | 'model' | 'project' | 'extra'>> = {},
): Conversation | undefined {
  const last = messages.at(-1)
  if (!last) return undefined
  const unique = uniqueIds()
  for (const [at, message] of messages.entries())
    message.id = unique(message.id || digestOf([messages[at - 1]?.id, message.role, message.parts]))
  chain(messages)
  const prompts = messages.filter(({ role, folded }) => role === 'user' && !folded)
  const prompt = prompts.find((message) => !isGreeting(message)) ?? prompts[0]
  const asked = prompt ? messages.indexOf(prompt) : -1
  const key = facts.key ?? digestOf([facts.created, (messages[asked + 1] ?? last).id])
  const conversation: Conversation = { source, key, messages, current: last.id }
  const dated = messages.filter((message) => message.time !== undefined)
  put(conversation, 'title', facts.title)
  put(conversation, 'created', facts.created ?? dated[0]?.time)
  put(conversation, 'updated', facts.updated ?? dated.at(-1)?.time)
  put(conversation, 'model', facts.model)
  put(conversation, 'project', facts.project)
  // Nested, because a top-level `kind` would mark the conversation as a document.
  if (facts.extra) conversation.extra = { session: facts.extra }
  return conversation
}

/** Ends the active path at a message. Without one, every turn was taken back, and an empty hidden message takes its place. */
export function endAt(conversation: Conversation, id: string | null | undefined): void {
  if (conversation.messages.length === 0) return
  conversation.current = id ?? 'undone'
  if (!id) conversation.messages.push({ ...emptyMessage('undone', null, 'system'), hidden: true })
}
