/** Shared helpers for building messages. */

import { attempt } from '../../../contract/attempt.ts'
import type { Conversation, Json, JsonObject, Message, Part } from '../../../contract/content.ts'
import { type Fields, micros, str } from './fields.ts'
import { markUnknownSpeaker, type Speaker } from './speakers.ts'

/** Sets an optional field unless the value is undefined. */
export function put<T, K extends keyof T>(target: T, key: K, value: T[K] | undefined): void {
  if (value !== undefined) target[key] = value
}

/** Preserves sub-millisecond timestamp precision in `extra.micros`, by field. */
export function putMicros(target: { extra?: JsonObject }, times: Readonly<Record<string, Json | undefined>>): void {
  let beyond: Fields | undefined
  for (const name in times) {
    const more = micros(times[name])
    if (more === undefined) continue
    beyond ??= {}
    beyond[name] = more
  }
  if (beyond) target.extra = { ...target.extra, micros: beyond }
}

/** Creates a message without parts. It starts collapsed unless the user or the assistant wrote it. */
export function emptyMessage(id: string, parent: string | null, speaker: Speaker): Message {
  // Stored ids of such messages were made with the assistant's role.
  if (speaker === 'unknown') return markUnknownSpeaker({ id, parent, role: 'assistant', parts: [] })
  const message: Message = { id, parent, role: speaker, parts: [] }
  if (speaker === 'system' || speaker === 'tool') message.folded = true
  return message
}

/** Makes each message a child of the previous one. */
export function chain(messages: readonly Message[]): void {
  for (const [index, message] of messages.entries()) message.parent = messages[index - 1]?.id ?? null
}

/** Makes ids unique within one conversation: the second use of `x` becomes `x#2`. Stable as long as the order is. */
export function uniqueIds(): (id: string) => string {
  const used = new Map<string, number>()
  return (id) => {
    const count = (used.get(id) ?? 0) + 1
    used.set(id, count)
    return count === 1 ? id : `${id}#${count}`
  }
}

/** Derives a project from a working directory: the path is its id and the last segment its name. */
export function projectAt(cwd: Json | undefined): Conversation['project'] | undefined {
  const path = str(cwd)
  if (!path) return undefined
  return { id: path, name: path.replace(/[\\/]+$/, '').replace(/^.*[\\/]/, '') || path }
}

/** Parses a JSON-encoded object or array, such as tool arguments. Other values pass through. */
export function parsedJson(value: Json | undefined): Json {
  if (typeof value !== 'string') return value ?? null
  const start = value.trimStart()[0]
  if (start !== '{' && start !== '[') return value
  return attempt((): Json => JSON.parse(value)) ?? value
}

const thoughts = [
  { open: '<think>', close: '</think>' },
  { open: '<thinking>', close: '</thinking>' },
  { open: ':::thinking\n', close: '\n:::' },
] as const

/** Splits a leading reasoning block, such as a local model's `<think>`, from the response text. */
export function answerParts(text: string): Part[] {
  const start = text.length - text.trimStart().length
  const mark = thoughts.find(({ open }) => text.startsWith(open, start))
  if (!mark) return text === '' ? [] : [{ type: 'text', text }]
  const from = start + mark.open.length
  const to = text.indexOf(mark.close, from)
  const reasoning = (to < 0 ? text.slice(from) : text.slice(from, to)).trim()
  const answer = to < 0 ? '' : text.slice(to + mark.close.length).replace(/^\s*\n/, '')
  const parts: Part[] = reasoning === '' ? [] : [{ type: 'reasoning', text: reasoning }]
  if (answer.trim() !== '') parts.push({ type: 'text', text: answer })
  return parts
}
