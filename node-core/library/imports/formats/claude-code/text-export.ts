/** Imports the text that Claude Code's `/export` writes: its screen, where a sign in the first column starts each entry. */

import { stripVTControlCharacters } from 'node:util'
import type { Message, Part, Role } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import type { Format } from '../format.ts'
import { chain, put } from '../message-builders.ts'
import { fileFormat } from '../shared/file-format.ts'
import { separateInjected } from '../shared/injected.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { markdownText, plainLine } from '../shared/markdown-lines.ts'
import { addUnknown } from '../shared/unknown.ts'
import { attributeTo } from '../speakers.ts'
import { isNotice } from './authors.ts'

interface Entry {
  kind: 'prompt' | 'answer' | 'reasoning' | 'screen'
  lines: string[]
}

const banner = /^ *[╭│▐▗].{0,40}(?:Claude Code v\d|Welcome to Claude Code)/m
const result = /^ {1,4}⎿/
/** Several calls in one line, such as “Read 2 files”. */
const collapsed = /\(ctrl\+\w to expand\)$|^ {2}(?:Read|Ran|Listed|Searched for|Edited|Wrote|Recalled) \d+ [\w ,]+$/
const call = /^(?:[A-Z]\w*(?: [A-Z]\w*)?|[\w:. -]+ \(MCP\))(?=\()/

function isExport(head: string): boolean {
  const start = head
    .trimStart()
    .split(/\r\n?|\n/, 6)
    .join('\n')
  if (banner.test(start)) return /^[❯>⏺●]\s/m.test(head) && !/^(?:#|\*\*|[{[])/.test(start)
  return /^[❯>]\s/.test(start) && (/^⏺/m.test(head) || (/^● /m.test(head) && /^❯|^ +⎿/m.test(head)))
}

/** Undefined for a line that continues the entry. Some versions wrap lines without indenting them. */
function kindOf(line: string, promptSign: string, afterBlank: boolean): Entry['kind'] | undefined {
  if (line.startsWith(promptSign) && /^.\s/.test(line) && (afterBlank || promptSign === '❯')) return 'prompt'
  if (/^[⏺●]/.test(line)) return 'answer'
  if (/^[∴✻] (?:Thinking|Thought)/.test(line)) return 'reasoning'
  return /^(?:[╭═─✻✽✶✳✢※]|! )/.test(line) || banner.test(line) || (afterBlank && collapsed.test(line)) ? 'screen' : undefined
}

/** Banners are dropped, because they can name the account. */
function entriesOf(text: string): Entry[] {
  const promptSign = /^❯\s/m.test(text) ? '❯' : '>'
  const entries: Entry[] = []
  let afterBlank = true
  for (const padded of text.split('\n')) {
    const line = padded.trimEnd()
    const kind = kindOf(line, promptSign, afterBlank)
    if (kind) entries.push({ kind, lines: [kind === 'screen' ? line : line.replace(/^.\ufe0f?\s?/, '')] })
    else entries.at(-1)?.lines.push(line)
    afterBlank = line === ''
  }
  const first = entries.findIndex(({ kind }) => kind !== 'screen')
  return first < 0 ? [] : entries.slice(first).filter(({ kind, lines }) => kind !== 'screen' || !banner.test(lines.join('\n')))
}

const joined = (lines: readonly string[]): string =>
  lines
    .map((line) => line.replace(/^ {1,2}/, ''))
    .join('\n')
    .trim()

/** The first result can stand on the line of its call. This runs after the ids are made, so they stay. */
function withJoinedResult(message: Message): Message {
  const [first, ...rest] = message.parts
  const written = first?.type === 'tool-call' ? first.input : first?.type === 'text' ? first.text : undefined
  if (message.role !== 'assistant' || typeof written !== 'string') return message
  const [name, at] = [call.exec(written)?.[0], written.search(/(?<=\))\s+⎿/)]
  if (!name || at < 0) return message
  const output = joined(written.slice(at).replace('⎿', '').split('\n'))
  const parts: Part[] = [{ type: 'tool-call', name, input: written.slice(0, at) }, { type: 'tool-result', text: output }, ...rest]
  return { ...message, parts }
}

function partsOf({ kind, lines }: Entry): Part[] {
  if (kind === 'screen' || kind === 'reasoning') return [{ type: kind === 'screen' ? 'tool-result' : kind, text: joined(lines) }]
  const at = lines.findIndex((line) => result.test(line))
  const own = joined(at < 0 ? lines : lines.slice(0, at))
  const output = at < 0 ? '' : joined(lines.slice(at).map((line) => line.replace(result, '')))
  const name = own.endsWith(')') ? call.exec(own)?.[0] : undefined
  // An answer can have a note under it too, about an interruption or a hook.
  const hasToolOutput = at === 1 && !/[.!?:。]$/.test(own) && !/^(?:Interrupted|API Error|Stop)/.test(output)
  const isCall = kind === 'answer' && (name || hasToolOutput || collapsed.test(lines[0] ?? ''))
  const first: Part = isCall ? { type: 'tool-call', name: name ?? 'tool', input: own } : { type: 'text', text: own }
  return output ? [first, { type: 'tool-result', text: output }] : [first]
}

/** Each entry is a message, so that a later export of the same session extends the conversation. */
function messagesOf(entry: Entry): Message[] {
  const parts = partsOf(entry)
  if (entry.kind !== 'prompt') return [buildMessage(entry.kind === 'screen' ? 'tool' : 'assistant', parts)]
  if (/^\/export\b/.test(entry.lines[0] ?? '')) return []
  return parts.map((part) => buildMessage(part.type === 'text' ? 'user' : 'tool', [part]))
}

const answersHeading = /^User (?:answered Claude's questions|has answered your questions):?$/
const toolNotice =
  /^(?:Background (?:command|task|agent)|Agent|Task|Monitor) "[\s\S]*" (?:completed|finished|failed|was (?:stopped|killed)|stream ended)\b[^\n]{0,80}$/
const compaction = /^[✻═─ ]+(?:Previous )?[Cc]onversation compacted/m

/** Turns a notice into tool output, and the person's answers into their messages. It runs after the ids are made, so they stay. */
function withOwnSpeakers(message: Message): Message[] {
  const [first, output] = message.parts
  if (message.role !== 'assistant' || first?.type !== 'text') return [message]
  if (isNotice(first.text)) attributeTo('program', message)
  if (toolNotice.test(plainLine(first.text))) message.parts[0] = { type: 'tool-result', text: first.text }
  if (!answersHeading.test(plainLine(first.text)) || output?.type !== 'tool-result') return [message]
  const replies = output.text.split(/^\s*·\s/m).flatMap((entry, at) => {
    const [question = '', ...answer] = entry.replace(/\s*\n\s*/g, ' ').split(/\s?→\s/)
    const said = (role: Role, text: string, name: string): Message[] =>
      text.trim() ? [buildMessage(role, [{ type: 'text', text: text.trim() }], { id: `${message.id}-${name}-${at}` })] : []
    return [...said('assistant', question, 'question'), ...said('user', answer.join(' → '), 'reply')]
  })
  const [question, ...rest] = replies
  return question ? [{ ...question, id: message.id, extra: { around: first.text, written: [output.text] } }, ...rest] : [message]
}

export const claudeCodeText: Format = fileFormat({
  source: 'claude-code',
  name: 'claude-code-text',
  endings: ['.txt', '.md'],
  matches: (head) => isExport(stripVTControlCharacters(head)),
  async *read(file, { signal }) {
    const sourceText = stripVTControlCharacters(await markdownText(file, signal))
    const messages = entriesOf(sourceText).flatMap(messagesOf)
    const conversation = linearConversation('claude-code', messages)
    // Many sessions start with the same command and its output, so the first answer in words identifies one.
    const answer = messages.find(({ role, parts }) => role === 'assistant' && parts[0]?.type === 'text')
    if (!conversation) return
    if (answer) conversation.key = digestOf(answer.id)
    conversation.messages = messages.map(withJoinedResult).flatMap(withOwnSpeakers)
    chain(conversation.messages)
    put(conversation, 'current', conversation.messages.at(-1)?.id)
    // A later compaction leaves the turns before it on the screen.
    const isCompacted = compaction.test(sourceText.slice(0, Math.max(0, sourceText.search(/^[⏺●]/m))))
    addUnknown(conversation, { missingHistory: isCompacted })
    separateInjected(conversation)
    // The banner is dropped on purpose.
    const turnsText = sourceText.replace(/^[╭│╰].*/gm, '')
    yield {
      type: 'conversation',
      ref: file.path,
      conversation,
      sourceText: turnsText,
      repaired: isCompacted ? [importReason('compacted')] : [],
    }
  },
})
