/** Reads who wrote a message from Claude Code's records. */

import type { Conversation, JsonObject, Message } from '../../../../contract/content.ts'
import { obj, text } from '../fields.ts'
import { keepInjected, type Prompts } from '../shared/injected.ts'
import { taggedBlocks, textBeside } from '../shared/tagged-blocks.ts'

/** A prompt that was typed while the agent worked has its origin in its attachment. */
const originOf = (line: JsonObject): string | undefined =>
  text(obj(line['origin'] ?? obj(line['attachment'])?.['origin'])?.['kind'])

/** Whether a background task, a timer or another agent sent the prompt. A channel relays a person's message. */
export function isFromProgram(line: JsonObject): boolean {
  const origin = originOf(line)
  if (origin) return origin !== 'human' && origin !== 'channel'
  return line['promptSource'] === 'system' && !text(obj(line['message'])?.['content'])?.startsWith('<command-')
}

export const isFromChannel = (line: JsonObject): boolean => originOf(line) === 'channel'

const relayed = /<channel(?: [^<>]{0,2000})?>([\s\S]*)<\/channel>/

/** Takes a messenger's prompts out of their tag, which names the chat and the sender. */
export function unwrapRelayed(messages: readonly Message[]): void {
  for (const message of messages)
    for (const part of message.role === 'user' && isFromChannel(message.extra ?? {}) ? message.parts : []) {
      const inner =
        part.type === 'text' &&
        relayed
          .exec(part.text)?.[1]
          ?.replace(/\s*<\/channel>\s*<channel[^<>]*>\s*/g, '\n\n')
          .trim()
      if (!inner) continue
      keepInjected(message, [part.text.replace(inner, '')])
      part.text = inner
    }
}

const commandTags = 'command-|local-command-|bash-|pasted_content'
const contextTags = 'system[-_]|ide_|user-prompt-submit-hook|session-start-hook|user-memory-input|scheduled-task|ci-monitor-event'
const noticeTags = 'task-notification|agent-|teammate-message|cross-session-message'
const commands = new RegExp(`^<(?:${commandTags})`)
const everything = new RegExp(`^<(?:${commandTags}|${contextTags}|${noticeTags})`)

/** The terminal stores a prompt as one text, and its context in other lines. Editors and apps put context into the prompt. */
const isFromTerminal = ({ extra, parts }: Message): boolean =>
  extra?.['promptSource'] === 'typed' && parts.filter(({ type }) => type === 'text').length === 1

const isAllTags = (written: string): boolean => textBeside(written, taggedBlocks(written)).length === 0

/** Claude Code queues a record for each task that it starts. */
export const isTaskRecord = ({ id, parts: [part] }: Message): boolean =>
  id.startsWith('queued-') && part?.type === 'text' && /^\{\s*"task_id":[\s\S]*\}$/.test(part.text)

export function claudeCodePrompts({ extra: session }: Conversation): Prompts {
  // Scripts use the SDK too, and may add blocks to a prompt. With nothing beside them, the blocks are the prompt.
  const isApp = /vscode|desktop/.test(text(session?.['entrypoint']) ?? '')
  return {
    typed({ extra = {}, parts }, written) {
      const source = text(extra['promptSource']) ?? ''
      return (
        originOf(extra) === 'human' ||
        isFromChannel(extra) ||
        /^(?:typed|queued|suggestion)/.test(source) ||
        (source === 'sdk' && (isApp || (parts.length === 1 && isAllTags(written))))
      )
    },
    adds: (message) => (isFromTerminal(message) ? commands : everything),
  }
}

/** Whether Claude Code wrote this stored answer itself. Earlier releases dropped the model `<synthetic>`, which says so. */
export function isStoredNotice({ role, model, extra }: Message, session: Conversation): boolean {
  const usage = obj(extra?.['usage'])
  if (role !== 'assistant' || model !== undefined) return false
  return extra?.['isApiErrorMessage'] === true || (!!usage && (session.model !== undefined || usage['output_tokens'] === 0))
}

const notice =
  /^(?:API Error(?::| \()|No response requested\.$|Prompt is too long$|Credit balance is too low|Invalid API key ·|Please run \/login|Not logged in ·|Request timed out\.?$|(?:You['’](?:ve|re) (?:hit|reached|out of) [\w -]{1,40}|[\w -]{1,30} limit reached)(?: [·∙]|\||$))/

/** For copies that keep only an answer's text: whether it is one of Claude Code's own errors or limits. */
export const isNotice = (answer: string): boolean => notice.test(answer.trim())
