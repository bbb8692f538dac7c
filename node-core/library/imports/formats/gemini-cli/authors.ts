/**
 * Gemini CLI, and Qwen Code after it, send the files that a tool read as plain parts after its result. They look like the words of
 * whoever has the turn.
 */
import type { Conversation, Part } from '../../../../contract/content.ts'
import { obj } from '../fields.ts'
import { parsedJson } from '../message-builders.ts'
import { attributeTo } from '../speakers.ts'

/** The result's own text when its content is in the parts that follow. */
const placeholder = 'Tool execution succeeded.'
const writtenResult = /^\s*\*\*Tool Response\*\*:\s*```json\n/
const writtenCall = /\*\*Tool Command\*\*:\s*```json\n(\{\n {2}"[\s\S]*?\n\})\n```/

/** Qwen Code writes a result and those parts on one line, whose id the result keeps. */
export function markResultLines({ messages }: Conversation): void {
  const lines = new Set(
    messages.flatMap(({ parts }) => parts.map((part) => part.type === 'tool-result' && obj(part.raw)?.['uuid'])),
  )
  for (const message of messages) if (message.role === 'user' && lines.has(message.id)) attributeTo('tool', message)
}

function withCalls(part: Part): Part | Part[] {
  if (part.type !== 'text' || !writtenCall.test(part.text)) return part
  return part.text.split(writtenCall).flatMap((piece, at): Part | Part[] => {
    if (at % 2 === 0) return piece.trim() ? { type: 'text', text: piece.trim() } : []
    const { name, args = piece } = obj(parsedJson(piece)) ?? {}
    return { type: 'tool-call', name: typeof name === 'string' ? name : 'tool', input: args }
  })
}

/** `/chat share` writes each result as a turn of the person, and each call into the answer. */
function markWrittenSteps({ messages }: Conversation): void {
  const results = messages.filter(
    ({ role, parts: [part] }) => role === 'user' && part?.type === 'text' && writtenResult.test(part.text),
  )
  if (results.length === 0) return
  for (const message of results) attributeTo('tool', message)
  for (const message of messages) if (message.role === 'assistant') message.parts = message.parts.flatMap(withCalls)
}

/** For a session, or one that was saved as a list or as Markdown. Changes it in place. */
export function stateGeminiAuthors(conversation: Conversation): void {
  const isSession = conversation.source === 'gemini-cli'
  for (const message of conversation.messages) {
    const { role, parts } = message
    // A session has an answer's words before its calls.
    const followsCall = (at: number): boolean => isSession && role === 'assistant' && parts[at - 1]?.type === 'tool-call'
    const first = parts.findIndex((part, at) => part.type === 'tool-result' && (part.text === placeholder || followsCall(at)))
    if (first >= 0)
      message.parts = parts.map((part, at) => (at > first && part.type === 'text' ? { ...part, author: 'tool' } : part))
  }
  markWrittenSteps(conversation)
}
