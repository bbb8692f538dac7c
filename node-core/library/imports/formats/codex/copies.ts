/** Codex can copy a Claude Code session. It writes the tool calls and their results as answers, between marks. */
import type { Conversation, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { markdownLines } from '../../../../text/markdown-lines.ts'
import { isNotice } from '../claude-code/authors.ts'
import { obj, objects, text, time } from '../fields.ts'
import { put } from '../message-builders.ts'
import { attributeTo } from '../speakers.ts'

const END = '<EXTERNAL SESSION IMPORTED>'
const opening = /^\[external_agent_tool_(call|result)(?:: ([^\]\n]{0,200}))?\]\r?$/
const closing = /\n\[\/external_agent_tool_(?:call|result)\]/g
const nextBlock = /(?<=\n\[\/external_agent_tool_(?:call|result)\])\s+(?=\[external_agent_tool_)/
const unsupported = /^\[external unsupported block: [\w-]+\]$/

const payloadOf = (line: JsonObject): JsonObject => obj(line['payload']) ?? {}
export const isCopiedTurn = (line: JsonObject): boolean =>
  text(payloadOf(line)['turn_id'])?.startsWith('external-import-turn-') ?? false
export const startsTurn = (line: JsonObject): boolean =>
  line['type'] === 'turn_context' || /^(?:task|turn)_started$/.test(text(payloadOf(line)['type']) ?? '')

const linesOf = ({ extra }: { extra?: JsonObject }): readonly JsonObject[] => objects(extra?.['lines'])
const isEnd = ({ parts: [part, other] }: Message): boolean => !other && part?.type === 'text' && part.text.trim() === END
/** A copy that was saved as text has only this sign. */
const endsCopy = ({ role, model, parts }: Message): boolean =>
  role === 'assistant' &&
  model === undefined &&
  parts.some((part) => part.type === 'text' && `\n${part.text}`.endsWith(`\n${END}`))
const showsCopy = (holder: { extra?: JsonObject }): boolean =>
  linesOf(holder).some((line) => isCopiedTurn(line) || payloadOf(line)['message'] === END)

export const isCopy = (conversation: Conversation): boolean =>
  conversation.source === 'codex' &&
  (showsCopy(conversation) || conversation.messages.some((one) => showsCopy(one) || endsCopy(one)))

/** The copied messages, each with the time at which its turn started in the original, if that is recorded. */
export function copiedMessages(conversation: Conversation): Map<Message, number | undefined> {
  const copied = new Map<Message, number | undefined>()
  if (!isCopy(conversation)) return copied
  let turn: { started: number | undefined } | undefined = { started: undefined }
  function follow(holder: { extra?: JsonObject }): void {
    for (const line of linesOf(holder).filter(startsTurn))
      turn = isCopiedTurn(line) ? { started: time(payloadOf(line)['started_at']) } : undefined
  }
  follow(conversation)
  for (const message of conversation.messages) {
    if (turn) copied.set(message, turn.started)
    follow(message)
  }
  return copied
}

function stepOf(block: string): Part {
  const [head = '', ...lines] = block.split('\n')
  const [, kind, detail] = opening.exec(head) ?? []
  const body = `\n${lines.join('\n')}`.replace(/\n\[\/external_agent_tool_\w+\]\s*$/, '').slice(1)
  if (kind === 'call') return { type: 'tool-call', name: detail ?? 'tool', input: body }
  return { type: 'tool-result', text: body, ...(detail === 'error' && { error: true }) }
}

/** Output can hold the marks itself, so everything from the first opening one to the last closing one is a step. */
function withSteps(part: Part): Part | Part[] {
  if (part.type !== 'text' || !part.text.includes('[external')) return part
  if (unsupported.test(part.text)) return { ...part, author: 'program' }
  const lines = markdownLines(part.text)
  const first = lines.findIndex(({ line, fenced }) => !fenced && opening.test(line))
  if (first < 0) return part
  const [before = '', rest = ''] = [lines.slice(0, first), lines.slice(first)].map((some) =>
    some.map(({ line }) => line).join('\n'),
  )
  const last = [...rest.matchAll(closing)].at(-1)
  const end = last ? last.index + last[0].length : rest.length
  const words = (written: string): Part[] => (written.trim() ? [{ type: 'text', text: written.trim() }] : [])
  return [...words(before), ...rest.slice(0, end).split(nextBlock).map(stepOf), ...words(rest.slice(end))]
}

/** For a fork or a list that lacks the copy's turns: an answer of Codex itself has a model. */
const isBareStep = ({ role, model, parts: [part] }: Message): boolean =>
  role === 'assistant' &&
  model === undefined &&
  part?.type === 'text' &&
  part.text.startsWith('[external_agent_tool_') &&
  /\[\/external_agent_tool_\w+\]\s*$/.test(part.text)

/** Restores the steps and dates of the copied turns, in place. */
export function restoreCopy(conversation: Conversation): void {
  const copied = copiedMessages(conversation)
  for (const message of conversation.messages) {
    if (!copied.has(message) && !isBareStep(message)) continue
    const [part] = message.parts
    const isProgram = message.role === 'assistant' && (isEnd(message) || (part?.type === 'text' && isNotice(part.text)))
    if (isProgram) attributeTo('program', message)
    else message.parts = message.parts.flatMap(withSteps)
    put(message, 'time', copied.get(message))
  }
  const times = [...copied.values()].filter((started) => started !== undefined)
  put(conversation, 'created', times[0])
  if (times.length === 0 || copied.size < conversation.messages.length) return
  // The time of the copy still decides which import of it is newer.
  conversation.asOf = Math.max(conversation.asOf ?? 0, conversation.updated ?? 0)
  put(conversation, 'updated', times.at(-1))
}
