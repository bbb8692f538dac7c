/** Titles from what the user typed. Imports, stored sessions and shares all use these rules. Pure. */
import type { Message } from '../../../contract/content.ts'
import { isSlight, subjectOf, titleFromText, titleLineOf } from '../../../contract/library/title.ts'
import { withoutInjected } from '../../../text/injected.ts'
import { withoutRecalled } from '../../../text/recalled.ts'

type Said = Pick<Message, 'role' | 'parts' | 'folded' | 'hidden'>
interface Prompt {
  /** Without injected text and the command. */
  text: string
  command: string | undefined
  /** A command without an answer, such as `/clear` or `/model opus`, only changed a setting. */
  isSetting: boolean
}

/** A subject is taken from this many of a path's first messages. */
export const TITLE_WITHIN = 200
/** Blocks in unlisted tags before a prompt. They stay in the message, but make poor titles. */
const leadingBlock = /\s*<([a-z]+[-_][\w-]+)[^<>]{0,200}>[\s\S]*?<\/\1>/gy
const leadingCommand = /^\s*\/[\w:-]+(?:\s+|$)/

export function* promptsIn(messages: readonly Said[]): Generator<Prompt> {
  for (const [at, { role, folded, hidden, parts }] of messages.entries()) {
    if (role !== 'user' || folded || hidden) continue
    for (const part of parts) {
      if (part.type !== 'text' || part.text === 'Warmup') continue
      const typed = part.author === 'person' ? part.text : withoutInjected(part.text)
      // A prompt may be written wholly in tags.
      const own = typed.replace(leadingBlock, '').trim() || typed.replace(/<\/?[\w-]+[^<>]{0,200}>/g, '')
      const command = leadingCommand.exec(own)?.[0].trim()
      const isSetting =
        !!command && messages.slice(at + 1, at + 5).find((next) => !next.folded && !next.hidden)?.role !== 'assistant'
      yield { text: own.replace(leadingCommand, ''), command, isSetting }
    }
  }
}

const subjectTitle = (text: string): string | undefined => titleFromText(titleLineOf(text) ?? '')
const commandTitle = (command: string, text: string): string | undefined => titleFromText(`${command} ${text}`)

/** The programs' own commands that get an answer, but name no task. */
const housekeeping = /^\/(?:clear|compact|context|cost|exit|help|login|mcp|model|new|resume|status|usage)$/

/** A plan's heading, the first prompt with substance or the user's own command. Failing those, a slight prompt. */
export function subjectIn(messages: readonly Said[]): string | undefined {
  let slight: string | undefined
  for (const { text, command, isSetting } of promptsIn(messages.slice(0, TITLE_WITHIN))) {
    if (isSetting) continue
    const title = subjectTitle(text)
    if (title && !isSlight(title)) return title
    if (command && !housekeeping.test(command)) return commandTitle(command, text)
    slight ??= title
  }
  return slight
}

/** An answer's first sentence is often an acknowledgement, which is shorter than this. */
const ANSWER_CHARACTERS = 25

/** The first line with substance that the assistant said, for a conversation whose prompts have none. Never a tool's text. */
export function titleFromAnswers(messages: readonly Said[]): string | undefined {
  for (const { role, folded, hidden, parts } of messages.slice(0, TITLE_WITHIN))
    for (const part of role === 'assistant' && !folded && !hidden ? withoutRecalled(parts) : []) {
      const [prose = ''] = part.type === 'text' && (part.author ?? 'model') === 'model' ? part.text.split('```', 1) : []
      const line = prose.split('\n', 20).find((one) => one.trim().length >= ANSWER_CHARACTERS && !/^\s*[>|]/.test(one))
      if (line) return titleFromText(line.replaceAll('**', ''))
    }
  return undefined
}

/** The subject, or else the user's first words. */
export function titleFromPrompts(messages: readonly Said[]): string | undefined {
  const subject = subjectIn(messages)
  if (subject) return subject
  let firstCommand: string | undefined
  for (const { text, command, isSetting } of promptsIn(messages)) {
    const title = titleFromText(text) ?? command
    if (title && !isSetting) return title
    firstCommand ??= command
  }
  return firstCommand
}

/** Whether this or an earlier release would derive `title` from one of the prompts. */
export const isFromPrompt = (title: string, messages: readonly Said[]): boolean =>
  promptsIn(messages).some(({ text, command }) =>
    [
      titleFromText(text) ?? command,
      subjectTitle(text),
      titleFromText(subjectOf(text) ?? ''),
      command && commandTitle(command, text),
    ].includes(title),
  )
