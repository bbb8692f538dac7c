/** Imports Cursor's agent transcripts: JSON Lines of `{role, message}`, named by session id. */
import type { JsonObject, Message, Part } from '../../../../contract/content.ts'
import { obj, time } from '../fields.ts'
import type { Format } from '../format.ts'
import { fileStem, shapeOf } from '../heads.ts'
import { roleOf } from '../message-builders.ts'
import { contentParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'

export const cursor: Format = fileFormat({
  source: 'cursor',
  endings: ['.jsonl'],
  matches: (head) => shapeOf(head).has('role') && shapeOf(head).has('message.content'),
  async *read(file, context) {
    const messages: Message[] = []
    const lines: JsonObject[] = []
    for (const line of yield* allRecords(file, context.signal)) {
      const content = obj(line['message'])?.['content']
      if (content === undefined) lines.push(line)
      else
        messages.push(
          buildMessage(
            roleOf(line['role']) ?? 'assistant',
            (await contentParts(content, context)).map(unwrapped),
            { time: time(line['timestamp']) },
            line,
          ),
        )
    }
    yield linearConversation('cursor', messages, {
      key: /^[\da-f-]{36}$/i.exec(fileStem(file.path))?.[0],
      extra: lines.length > 0 ? { lines } : undefined,
    })
  },
})

const unwrapped = (part: Part): Part =>
  part.type === 'text'
    ? { ...part, text: /^<user_query>(.*)<\/user_query>$/s.exec(part.text.trim())?.[1]?.trim() ?? part.text }
    : part
