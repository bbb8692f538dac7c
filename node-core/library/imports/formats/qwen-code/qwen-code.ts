/** Imports Qwen Code sessions. Their lines are laid out like Claude Code's, with Google-style `parts` as content. */
import type { JsonObject } from '../../../../contract/content.ts'
import { claudeCodeSession } from '../claude-code/session.ts'
import { arr, obj } from '../fields.ts'
import type { Format } from '../format.ts'
import { markResultLines } from '../gemini-cli/authors.ts'
import { fileStem, lineShapes } from '../heads.ts'
import { asBlock } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { markUnknownSpeaker } from '../speakers.ts'

export const qwenCode: Format = fileFormat({
  source: 'qwen-code',
  endings: ['.jsonl'],
  matches: (head) =>
    head.includes('"parts"') && lineShapes(head).some((shape) => shape.has('sessionId') && shape.has('message.parts')),
  async *read(file, context) {
    const session = claudeCodeSession(context, fileStem(file.path))
    const lines = yield* allRecords(file, context.signal)
    for (const [index, line] of lines.entries()) await session.add(index + 1, translated(line))
    const conversation = await session.finish(new Map())
    if (!conversation) return
    markResultLines(conversation)
    // A line of any other type was read as a prompt too.
    const others = new Set(lines.filter(({ type }) => type !== 'user').map(({ uuid }) => uuid))
    for (const message of conversation.messages)
      if (message.role === 'user' && !message.folded && others.has(message.id)) markUnknownSpeaker(message)
    // Earlier versions stored these sessions as Claude Code's. Those are repaired in place, keeping their notes and tags.
    if (!(await context.find?.('claude-code', conversation.key))) conversation.source = 'qwen-code'
    yield conversation
  },
})

function translated(line: JsonObject): JsonObject {
  const { parts, ...message } = obj(line['message']) ?? {}
  const content = arr(parts)?.map(asBlock)
  if (!content) return line
  return {
    ...line,
    type: line['type'] === 'assistant' ? 'assistant' : 'user',
    message: { ...message, model: line['model'] ?? null, content },
  }
}
