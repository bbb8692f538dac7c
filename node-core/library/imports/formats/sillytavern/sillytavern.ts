/** Imports SillyTavern chats: JSON Lines with an optional header. Alternative answers (“swipes”) become branches. */

import type { Json, JsonObject, Message } from '../../../../contract/content.ts'
import { parseWrittenTime } from '../../reading/dates.ts'
import { arr, obj, text, time } from '../fields.ts'
import type { Format } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { answerParts } from '../message-builders.ts'
import { outputText } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { holdsText, unknownMessage } from '../shared/unknown.ts'

export const sillytavern: Format = fileFormat({
  source: 'sillytavern',
  endings: ['.jsonl'],
  matches: (head) => shapeOf(head).has('chat_metadata') || (shapeOf(head).has('mes') && shapeOf(head).has('is_user')),
  async *read(file, context) {
    const records = yield* allRecords(file, context.signal)
    const { headers = [], lines = [] } = Object.groupBy(records, (record, at) =>
      record['mes'] !== undefined || (at > 0 && !record['chat_metadata'] && holdsText(record)) ? 'lines' : 'headers',
    )
    const messages = lines.map(readLine)
    const created = dateOf(headers[0]?.['create_date']) ?? messages[0]?.time
    const conversation = linearConversation('sillytavern', [...messages], {
      key: created === undefined ? undefined : digestOf([created, messages[0]?.author]),
      created,
      extra: { headers },
    })
    for (const [at, { parent, role, time: sent, author }] of messages.entries())
      for (const swipe of new Set(arr(lines[at]?.['swipes']))) {
        if (typeof swipe !== 'string' || swipe === lines[at]?.['mes']) continue
        conversation?.messages.push({
          ...buildMessage(role, answerParts(swipe), { id: digestOf([at, swipe]), time: sent, author }),
          parent,
        })
      }
    yield conversation
  },
})

function readLine({ swipes: _, ...line }: JsonObject, at: number): Message {
  if (line['mes'] === undefined) return buildMessage('system', unknownMessage(line), { id: digestOf([at, line]) })
  const { reasoning, model } = obj(line['extra']) ?? {}
  const thought = text(reasoning)
  const parts = answerParts(outputText(line['mes']))
  if (thought) parts.unshift({ type: 'reasoning', text: thought })
  const facts = {
    id: digestOf([at, line['mes']]),
    time: dateOf(line['send_date']),
    author: text(line['name']),
    model: text(model),
  }
  return buildMessage(line['is_user'] ? 'user' : line['is_system'] ? 'system' : 'assistant', parts, facts, line)
}

/** Reads epoch times, ISO 8601, `March 4, 2026 2:05pm` and `2026-3-4 @14h 05m 00s`. */
const dateOf = (value: Json | undefined): number | undefined =>
  (typeof value === 'string' && !/\dT\d/.test(value) ? parseWrittenTime(value)?.time : undefined) ?? time(value)
