/**
 * Who wrote a message. A reader states it for each message that it builds, and a name that it does not know gives `unknown`,
 * never the assistant.
 */
import type { Json, Message, Role } from '../../../contract/content.ts'
import { str } from './fields.ts'

export type Speaker = Role | 'unknown'

const roleNames: ReadonlyMap<string | undefined, Role> = new Map([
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

/** The speaker that a provider's role name stands for, ignoring case. */
export const speakerOf = (name: Json | undefined): Speaker => roleNames.get(str(name)?.toLowerCase()) ?? 'unknown'

/** For a program that writes its own notices under names of its choice. */
export function speakerOrSystem(name: Json | undefined): Role {
  const speaker = speakerOf(name)
  return speaker === 'unknown' ? 'system' : speaker
}

const unknown = new WeakSet<Message>()
const guessed = new WeakSet<Message>()
export const hasUnknownSpeaker = (message: Message): boolean => unknown.has(message)
export const hasUnclearSpeaker = (message: Message): boolean => unknown.has(message) || guessed.has(message)

/**
 * Collapses the message, so that no default share holds it. `stateAuthors` then attributes its parts to the program. The role
 * stays, because some formats make ids from it.
 */
export function markUnknownSpeaker(message: Message): Message {
  message.folded = true
  unknown.add(message)
  return message
}

/**
 * For a format in which the assistant may go by any name. Unless both sides have spoken under known roles, the unknown speakers
 * that have a name are taken for the assistant. That is a guess, which the report and the preview mention.
 */
export function guessAssistant(messages: readonly Message[]): void {
  const known = new Set(messages.filter(({ folded }) => !folded).map(({ role }) => role))
  if (known.has('user') && known.has('assistant')) return
  for (const message of messages) {
    if (!message.author || !unknown.delete(message)) continue
    delete message.folded
    guessed.add(message)
  }
}

/** States who wrote all of a message that its role would attribute to another. It is collapsed, which earlier releases respect too. */
export function attributeTo(author: 'tool' | 'program', message: Message): void {
  message.parts = message.parts.map((part) =>
    part.author || /^(?:tool-|reasoning)/.test(part.type) ? part : { ...part, author },
  )
  message.folded = true
}
