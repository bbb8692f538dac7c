/** Shared helpers for building messages. */

import { attempt } from '../../../contract/attempt.ts'
import type { Conversation, Json, JsonObject, Message, Part, Role } from '../../../contract/content.ts'
import { type Fields, micros, str } from './fields.ts'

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

const roleNames: ReadonlyMap<string, Role> = new Map([
  ['user', 'user'],
  ['human', 'user'],
  ['assistant', 'assistant'],
  ['ai', 'assistant'],
  ['bot', 'assistant'],
  ['model', 'assistant'],
  ['copilot', 'assistant'],
  ['system', 'system'],
  ['developer', 'system'],
  ['tool', 'tool'],
  ['function', 'tool'],
])

/** Maps a provider's role name to a role, ignoring case. Returns undefined for unknown names. */
export const roleOf = (value: Json | undefined): Role | undefined => roleNames.get(str(value)?.toLowerCase() ?? '')

/**
 * For a format with a fixed set of speakers. A message of any other, or of none, is collapsed, so that no default share holds it.
 * `shown` is the role that other fields of the message prove.
 */
export function messageBy(id: string, parent: string | null, speaker: Json | undefined, shown?: Role): Message {
  const message = emptyMessage(id, parent, roleOf(speaker) ?? shown ?? 'assistant')
  return foldUnknownSpeaker(message, speaker || shown)
}

/** The role stays, because some formats make ids from it. `finishConversation` attributes the parts to the program. */
export function foldUnknownSpeaker(message: Message, speaker: Json | undefined): Message {
  if (roleOf(speaker)) return message
  message.folded = true
  unknownSpeakers.add(message)
  return message
}

/**
 * For a format in which either side may go by any name. Once both sides are known, other speakers are collapsed, and so
 * is a message that names nobody. Otherwise one other name is the assistant's, and several are a guess.
 * `named` selects the messages whose `author` is no known role.
 */
export function foldThirdSpeakers(messages: readonly Message[], named: (message: Message) => boolean): void {
  const known = new Set(messages.filter((message) => !named(message)).map(({ role }) => role))
  const others = messages.filter((message) => named(message) && !message.folded)
  const isGuess = known.has('assistant') || new Set(others.flatMap(({ author }) => author ?? [])).size > 1
  for (const message of others)
    if (!message.author || (known.has('user') && known.has('assistant'))) foldUnknownSpeaker(message, message.author)
    else if (isGuess) guessedSpeakers.add(message)
}

/** States who wrote all of a message that its role would attribute to another. It is collapsed, which earlier releases respect too. */
export function attributeTo(author: 'tool' | 'program', message: Message): void {
  message.parts = message.parts.map((part) =>
    part.author || /^(?:tool-|reasoning)/.test(part.type) ? part : { ...part, author },
  )
  message.folded = true
}

const unknownSpeakers = new WeakSet<Message>()
export const hasUnknownSpeaker = (message: Message): boolean => unknownSpeakers.has(message)
const guessedSpeakers = new WeakSet<Message>()
export const hasUnclearSpeaker = (message: Message): boolean => unknownSpeakers.has(message) || guessedSpeakers.has(message)

/** Creates a message without parts. System and tool messages start collapsed. */
export function emptyMessage(id: string, parent: string | null, role: Role): Message {
  const message: Message = { id, parent, role, parts: [] }
  if (role === 'system' || role === 'tool') message.folded = true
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
