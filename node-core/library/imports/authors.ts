/**
 * States the authors that a reader cannot know line by line. It uses only what is kept with a conversation, so it works on stored
 * ones too, and changes nothing the second time.
 */

import type { Conversation, Message, Part } from '../../contract/content.ts'
import type { Intake } from '../../ports/intake.ts'
import { claudeCodePrompts, isFromProgram, isStoredNotice, isTaskRecord } from './formats/claude-code/authors.ts'
import { isReminder } from './formats/claude-code/lines.ts'
import { stateCodexAuthors } from './formats/codex/authors.ts'
import { copiedMessages, restoreCopy } from './formats/codex/copies.ts'
import { obj, objects, text } from './formats/fields.ts'
import { markResultLines, stateGeminiAuthors } from './formats/gemini-cli/authors.ts'
import { markInjected, type Prompts, separateInjected } from './formats/shared/injected.ts'
import { isUnattended } from './formats/shared/replies.ts'
import { addUnknown, unknownIn } from './formats/shared/unknown.ts'
import { attributeTo, hasUnknownSpeaker } from './formats/speakers.ts'

/** The results of tools that run at the provider, such as an advisor, stand in the answer. */
const isServerResult = (part: Part): boolean => part.type === 'unknown' && part.kind.endsWith('_tool_result')

function asResult(part: Part): Part {
  if (part.type !== 'unknown' || !isServerResult(part)) return part
  const { tool_use_id: call, content = null } = obj(part.raw) ?? {}
  const written =
    text(content) ??
    objects([content].flat())
      .flatMap((one) => text(one['text'] ?? one['stdout'] ?? one['url']) ?? [])
      .join('\n')
  return { type: 'tool-result', ...(typeof call === 'string' && { id: call }), text: written, raw: part.raw }
}

/** Changes the conversation in place. */
export function stateAuthors(conversation: Conversation): void {
  for (const message of conversation.messages) {
    if (hasUnknownSpeaker(message)) attributeTo('program', message)
    if (isTaskRecord(message) || isUnattended(message)) markInjected(message)
    if (message.parts.some(isServerResult)) message.parts = message.parts.map(asResult)
  }
  const { source } = conversation
  if (source === 'codex') stateCodexAuthors(conversation)
  if (source === 'qwen-code') markResultLines(conversation)
  if (source === 'gemini-cli' || source === 'transcript') stateGeminiAuthors(conversation)
  if (source === 'transcript') restoreCopy(conversation)
}

/** Makes a prompt again of a message that was taken for the program's as a whole. */
function reopen(conversation: Conversation, message: Message, prompts?: Prompts): void {
  const { folded: _folded, ...rest } = message
  const alone: Conversation = { ...conversation, messages: [{ ...rest, role: 'user' }] }
  const [prompt, other] = separateInjected(alone, prompts).messages
  if (prompt?.role !== 'user' || other) return
  delete message.folded
  Object.assign(message, prompt)
}

/** Drops the warnings about records that are now understood. A prompt in unknown tags is a guess, and no sign of a newer program. */
function recountUnknown(conversation: Conversation, reopened: number): void {
  const { notUnderstood: _before, ...extra } = conversation.extra ?? {}
  const known = unknownIn(conversation)
  const isNowKnown = (shape: string): boolean =>
    /^\{[^{]*type: "\w+_tool_result"|type: "additional_tools"/.test(shape) ||
    isReminder(/attachment: \{[^{]*type: "(\w+)"/.exec(shape)?.[1] ?? '')
  const {
    tagged = [],
    understood = [],
    unknown: shapes = [],
  } = Object.groupBy(known?.shapes ?? [], ({ shape }) =>
    shape.startsWith('{tag: ') ? 'tagged' : isNowKnown(shape) ? 'understood' : 'unknown',
  )
  const sum = (some: typeof shapes): number => some.reduce((total, { count }) => total + count, 0)
  if (!known || shapes.length === known.shapes.length) return
  conversation.extra = extra
  const records = Math.max(0, known.records - sum(tagged) - sum(understood))
  addUnknown(conversation, { ...known, shapes, records, guessedAuthor: Math.max(0, sum(tagged) - reopened) })
}

/** Like {@link stateAuthors}, for a session that an earlier release read. Text that it cut out of a prompt needs the file. */
export function restateAuthors(conversation: Conversation): void {
  const { source, messages } = conversation
  const prompts = claudeCodePrompts(conversation)
  const setApart = messages.filter(({ role, hidden }) => !hidden && (role === 'system' || role === 'tool'))
  for (const message of setApart) {
    const written = message.parts.find((part) => part.type === 'text')?.text ?? ''
    const isTyped = source === 'claude-code' && prompts.typed?.(message, written) && !message.extra?.['isCompactSummary']
    if (isTyped && written && !isFromProgram(message.extra ?? {})) reopen(conversation, message, prompts)
    else if (source === 'pi' && written.startsWith('<skill name=')) reopen(conversation, message)
  }
  if (source === 'claude-code')
    for (const message of messages) if (isStoredNotice(message, conversation)) attributeTo('program', message)
  recountUnknown(conversation, setApart.filter(({ role }) => role === 'user').length)
  stateAuthors(conversation)
}

/**
 * Records which session in the library Codex has copied. Returns whether the copy adds nothing to it, and then archives it. Changes
 * the conversation in place.
 */
export async function linkCopy(conversation: Conversation, findPrompted: Intake['findPrompted']): Promise<boolean> {
  const copied = copiedMessages(conversation)
  const [started] = copied.values()
  const key = started && (await findPrompted('claude-code', started, conversation.project?.id))
  if (!key) return false
  const forks = objects(conversation.extra?.['copyOf']).filter(({ source }) => source === 'codex')
  conversation.extra = { ...conversation.extra, copyOf: [...forks, { source: 'claude-code', key }] }
  conversation.archived = copied.size === conversation.messages.length
  return conversation.archived
}
