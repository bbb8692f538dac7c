/** Separates the text that a program added to user messages from the person's own words. Message ids do not change. */
import type { Conversation, Json, Message, Part } from '../../../../contract/content.ts'
import { findInjected, withoutInjected } from '../../../../text/injected.ts'
import { emptyMessage, put } from '../message-builders.ts'
import { noteUnknown } from './unknown.ts'

/** Whether the text is one or more blocks in tags such as `<some_notice>`, which is how programs wrap what they add. */
function isWrapped(text: string): boolean {
  for (let rest = text.trim(); rest !== ''; ) {
    const tag = /^<([a-z]{1,40}[-_][\w-]{1,40})(?: [^<>\n]{0,300})?>/i.exec(rest)?.[1]
    const end = tag ? rest.indexOf(`</${tag}>`) : -1
    if (!tag || end < 0) return false
    rest = rest.slice(end + tag.length + 3).trimStart()
  }
  return true
}

/** The person's words, with a slash command as it was typed. */
function typedText(text: string): string {
  if (/^\[Request interrupted by user[^\]\n]*\]\s*$/.test(text)) return ''
  const command = /^\s*<command-/.test(text) ? /<command-name>\/?([^<]{1,200})</.exec(text)?.[1] : undefined
  if (!command) return withoutInjected(text)
  return `/${command} ${text.split('<command-args>', 2)[1]?.split('</command-args>')[0] ?? ''}`.trim()
}

/** Attributes a message to the program. It stays searchable, but is collapsed and left out of titles. */
export function markInjected(message: Message, role: 'system' | 'tool' = 'system'): void {
  message.role = role
  message.folded = true
}

/**
 * Changes the message in place, and adds unlisted wrappers to `unknown`. Returns a message to put before it, if it also held
 * output or such a wrapper.
 */
function separate(message: Message, typed: boolean, unknown: Json[]): Message | undefined {
  const own: Part[] = []
  const context: string[] = []
  const beside: string[] = []
  let output = false
  for (const part of message.parts) {
    if (part.type !== 'text') {
      own.push(part)
      continue
    }
    const found = findInjected(part.text)
    for (const { kind, start, end } of found) {
      if (kind !== 'markup') (kind === 'output' ? beside : context).push(part.text.slice(start, end).trim())
      output ||= kind === 'output'
    }
    const text = found.length > 0 || part.text.startsWith('[') ? typedText(part.text) : part.text
    if (text === '' && found.length === 0) context.push(part.text)
    else if (text.trim() !== '' && !typed && !found.some(({ kind }) => kind === 'markup') && isWrapped(text)) {
      beside.push(text)
      unknown.push({ tag: /[\w-]+/.exec(text)?.[0] ?? null, text })
    } else if (text !== '') own.push(text === part.text ? part : { ...part, text })
  }
  const role = output ? 'tool' : 'system'
  if (own.length === 0) return message.parts.length > 0 ? void markInjected(message, role) : undefined
  message.parts = own
  if (context.length > 0) message.extra = { ...message.extra, injected: context }
  if (beside.length === 0) return undefined
  const added = emptyMessage(`${message.id}-injected`, message.parent, role)
  put(added, 'time', message.time)
  added.parts = beside.map((text) => ({ type: 'text', text }))
  message.parent = added.id
  return added
}

/**
 * A message without words of the person becomes a system or tool message. Context beside their words moves to
 * `extra.injected`. An unlisted wrapper that fills a whole text part counts as injected, unless the format records that the
 * person `typed` the message.
 */
export function separateInjected<T extends Conversation | undefined>(conversation: T, typed?: (message: Message) => boolean): T {
  if (!conversation) return conversation
  const messages: Message[] = []
  const unknown: Json[] = []
  for (const message of conversation.messages) {
    const added = message.role === 'user' && !message.hidden ? separate(message, typed?.(message) ?? false, unknown) : undefined
    if (added) messages.push(added)
    messages.push(message)
  }
  conversation.messages = messages
  noteUnknown(conversation, unknown)
  return conversation
}
