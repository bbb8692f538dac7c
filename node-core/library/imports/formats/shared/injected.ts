/** Separates the text that a program added to user messages from the person's own words. Message ids do not change. */
import type { Conversation, Message, Part } from '../../../../contract/content.ts'
import { findInjected, type Injected, startOf, withoutInjected } from '../../../../text/injected.ts'
import { arr } from '../fields.ts'
import { emptyMessage, put } from '../message-builders.ts'
import { type TaggedBlock, taggedBlocks, textBeside } from './tagged-blocks.ts'
import { addUnknown } from './unknown.ts'

/** What a format knows about the person's own words. */
export interface Prompts {
  /** Whether it records that the person typed this text of the message. */
  typed?(message: Message, text: string): boolean
  /** Matches the start of each block that this program puts before or after typed text. */
  adds?(message: Message, text: string): RegExp
  /** The tag in which it wraps what they typed. */
  wrapper?: string
}

/** Programs name their tags like variables. */
const isProgramTag = ({ tag }: TaggedBlock): boolean => /[-_]/.test(tag)
/** What people call the parts of a prompt, and the outermost elements of markup that they paste. */
const ownTag =
  /^(?:task|prompt|question|request|instructions?|role|goal|context|document|example|text|code|error|html|div|svg|table|form|script|style|template|project)$/i

/** Whether the text is only a block in a tag, or only blocks in programs' tags. */
function isWrapped(text: string): boolean {
  if (!text.trimStart().startsWith('<')) return false
  const blocks = taggedBlocks(text)
  const [first, second] = blocks
  if (!first || textBeside(text, blocks).length > 0) return false
  return second ? blocks.every(isProgramTag) : !ownTag.test(first.tag)
}

/** Adds context of the program to `extra.injected`. */
export function keepInjected(message: Message, context: readonly string[]): void {
  if (context.length > 0)
    message.extra = { ...message.extra, injected: [...(arr(message.extra?.['injected']) ?? []), ...context] }
}

/**
 * Keeps what is inside the wrapper, and sets apart all that stands beside it. A message without the wrapper loses only its blocks
 * in programs' tags. Returns whether it had the wrapper.
 */
function unwrap(message: Message, wrapper: string): boolean {
  const read = message.parts.map((part) => ({ part, blocks: part.type === 'text' ? taggedBlocks(part.text) : [] }))
  const isPrompt = ({ tag }: TaggedBlock): boolean => tag === wrapper
  const hasWrapper = read.some(({ blocks }) => blocks.some(isPrompt))
  const context: string[] = []
  const own = read.flatMap(({ part, blocks }): Part[] => {
    if (part.type !== 'text') return [part]
    const isAllAdded = !hasWrapper && blocks.some(isProgramTag) && textBeside(part.text, blocks).length === 0
    const cut = isAllAdded ? blocks : blocks.filter(hasWrapper ? isPrompt : isProgramTag)
    const beside = textBeside(part.text, cut)
    const [typed, added] = hasWrapper
      ? [cut.map(({ inner }) => inner.trim()), beside]
      : [cut.length > 0 ? beside : [part.text], cut.map(({ start, end }) => part.text.slice(start, end))]
    // A command's output stays, to become a message of its own.
    const isOutput = (text: string): boolean => findInjected(text).some(({ kind }) => kind === 'output')
    const output = added.flatMap((text) =>
      findInjected(text).flatMap(({ kind, start, end }) => (kind === 'output' ? text.slice(start, end) : [])),
    )
    context.push(...added.filter((text) => !isOutput(text) || withoutInjected(text) !== ''))
    return [...output, typed.join('\n\n')].filter(Boolean).map((text) => ({ ...part, text }))
  })
  if (own.length > 0) {
    message.parts = own
    keepInjected(message, context)
  } else if (message.parts.length > 0) markInjected(message)
  return hasWrapper
}

/** The person's words without the `found` blocks, with a slash command or a skill as it was typed. */
function typedText(text: string, found: readonly Injected[]): string {
  if (/^\[Request interrupted by user[^\]\n]*\]\s*$/.test(text)) return ''
  if (found.length === 0) return text
  const command = /^\s*<command-/.test(text) ? /<command-name>\/?([^<]{1,200})</.exec(text)?.[1] : undefined
  if (command) return `/${command} ${text.split('<command-args>', 2)[1]?.split('</command-args>')[0] ?? ''}`.trim()
  const own = [...found, { start: text.length }].map(({ start }, at) => text.slice(found[at - 1]?.end ?? 0, start)).join('')
  // pi replaces the command with the skill's text.
  const skill = /^<skill name="([^"]{1,200})" location=/.exec(text)?.[1]
  return (skill ? `/skill:${skill} ${own.trim()}` : own).trim()
}

/** The blocks that have the person's words on both sides. Programs add theirs before or after. */
function innerBlocks(text: string, found: readonly Injected[]): Injected[] {
  const hasWordsBefore = (at: number): boolean => text.slice(found[at - 1]?.end ?? 0, found[at]?.start).trim() !== ''
  const gaps = [...found.keys(), found.length].filter(hasWordsBefore)
  return found.slice(gaps[0] ?? 0, gaps.at(-1) ?? 0).filter(({ kind }) => kind !== 'markup')
}

/** For a program that does not say what it adds: reminders, and tags that are named like variables. */
const usualBlocks = /^<(?:[a-zA-Z]+[-_]|[a-z]+[A-Z]|skill name=)/
/** A tag that people write too. */
const plainTag = /^<[a-z]+>/

/** The blocks to set apart. In typed text, only the program's own count. Elsewhere, those that a person may have typed are a guess. */
function blocksIn(text: string, isTyped: boolean, adds: RegExp): { found: Injected[]; isGuess: boolean } {
  const found = findInjected(text, isTyped ? adds : undefined)
  if (found.length === 0) return { found, isGuess: false }
  // A command's name and arguments stand between its tags.
  const inner = new Set(/^\s*<command-/.test(text) ? [] : innerBlocks(text, found))
  if (isTyped) return { found: found.filter((block) => !inner.has(block)), isGuess: false }
  const isUnclear = ({ start }: Injected): boolean => plainTag.test(startOf(text, start)) && !adds.test(startOf(text, start))
  return { found, isGuess: inner.size > 0 || found.some(isUnclear) }
}

/** Attributes a message to the program. It stays searchable, but is collapsed and left out of titles. */
export function markInjected(message: Message, role: 'system' | 'tool' = 'system'): void {
  message.role = role
  message.folded = true
}

/**
 * Changes the message in place, and adds it to `guessed` if the file does not say who wrote what was set apart. Returns a message
 * to put before it, if it also held output or an unlisted wrapper.
 */
function separate(message: Message, { typed, adds }: Prompts, guessed: Set<Message>): Message | undefined {
  const own: Part[] = []
  const context: string[] = []
  const beside: string[] = []
  let output = false
  for (const part of message.parts) {
    if (part.type !== 'text') {
      own.push(part)
      continue
    }
    const isTyped = typed?.(message, part.text) ?? false
    const { found, isGuess } = blocksIn(part.text, isTyped, adds?.(message, part.text) ?? usualBlocks)
    if (isGuess) guessed.add(message)
    for (const { kind, start, end } of found) {
      if (kind !== 'markup') (kind === 'output' ? beside : context).push(part.text.slice(start, end).trim())
      output ||= kind === 'output'
    }
    const text = typedText(part.text, found)
    if (text === '' && found.length === 0) context.push(part.text)
    else if (!isTyped && !found.some(({ kind }) => kind === 'markup') && isWrapped(text)) {
      beside.push(text)
      guessed.add(message)
    } else if (isTyped && findInjected(text).length > 0) own.push({ ...part, text, author: 'person' })
    else if (text !== '') own.push(text === part.text ? part : { ...part, text })
  }
  const role = output ? 'tool' : 'system'
  if (own.length === 0) return message.parts.length > 0 ? void markInjected(message, role) : undefined
  message.parts = own
  keepInjected(message, context)
  if (beside.length === 0) return undefined
  const added = emptyMessage(`${message.id}-injected`, message.parent, role)
  put(added, 'time', message.time)
  added.parts = beside.map((text) => ({ type: 'text', text }))
  message.parent = added.id
  return added
}

/**
 * A message without words of the person becomes a system or tool message. Context beside their words moves to
 * `extra.injected`. A tagged block that fills a whole text part counts as injected, unless the format shows that the person
 * typed it.
 */
export function separateInjected<T extends Conversation | undefined>(conversation: T, prompts: Prompts = {}): T {
  if (!conversation) return conversation
  const { wrapper } = prompts
  const messages: Message[] = []
  const guessed = new Set<Message>()
  for (const message of conversation.messages) {
    const isPrompt = (): boolean => message.role === 'user' && !message.hidden
    const wasWrapped = wrapper !== undefined && isPrompt() && unwrap(message, wrapper)
    const added = isPrompt() ? separate(message, wasWrapped ? { typed: () => true } : prompts, guessed) : undefined
    if (added) messages.push(added)
    messages.push(message)
  }
  conversation.messages = messages
  addUnknown(conversation, { guessedAuthor: guessed.size })
  return conversation
}
