/** Imports the sessions of Factory's Droid: JSON Lines with a `session_start` header, then messages as in Anthropic's API. */
import type { JsonObject, Message } from '../../../../contract/content.ts'
import { headText } from '../detect.ts'
import { obj, str, text, time } from '../fields.ts'
import type { Format } from '../format.ts'
import { lineShapes } from '../heads.ts'
import { projectAt } from '../message-builders.ts'
import { contentParts } from '../shared/content-parts.ts'
import { recordsOf } from '../shared/file-format.ts'
import { markInjected, separateInjected } from '../shared/injected.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { markResults, sessionFormat } from '../shared/session-format.ts'
import { kindsIn, noteUnknown } from '../shared/unknown.ts'
import { speakerOf } from '../speakers.ts'

const otherRecords = kindsIn('todo_state compaction_state session_end')

export const droid: Format = sessionFormat({
  source: 'droid',
  ending: '.jsonl',
  matches: (head) =>
    head.includes('"session_start"') &&
    lineShapes(head, 1).some((shape) => shape.get('type') === 'session_start' && shape.has('id')),
  async link(file) {
    const [header] = lineShapes(await headText(file), 1)
    const parent = header?.get('callingSessionId')
    return { id: header?.get('id') ?? file.path, parent: parent && parent !== 'null' ? parent : undefined }
  },
  async *read(file, context) {
    let header: JsonObject = {}
    const messages: Message[] = []
    const others: JsonObject[] = []
    for await (const found of recordsOf(file, context.signal)) {
      if ('type' in found) {
        yield found
        continue
      }
      const { record } = found
      const raw = obj(record['message'])
      const role = record['type'] === 'message' ? speakerOf(raw?.['role']) : 'unknown'
      if (record['type'] === 'session_start') header = record
      else if (!raw || role === 'unknown') others.push(record)
      else {
        const facts = { id: text(record['id']), time: time(record['timestamp']), model: text(raw['modelId']) }
        const message = buildMessage(role, await contentParts(raw['content'], context), facts, raw)
        markResults(message)
        // Context is for the model only, and notices are for the person only. Neither of them wrote it.
        if (/^(?:llm|user)_only$/.test(str(raw['visibility']) ?? '') && message.role !== 'tool') markInjected(message)
        messages.push(message)
      }
    }
    const title = text(header['sessionTitle']) ?? text(header['title'])
    const conversation = linearConversation('droid', messages, {
      key: text(header['id']),
      // Without a name, the title is the start of the first message, which may be Droid's own.
      title: title === 'New Session' || title?.startsWith('<') ? undefined : title,
      project: projectAt(header['cwd']),
      extra: { ...header, records: others },
    })
    noteUnknown(
      conversation,
      others.filter(({ type }) => !otherRecords.has(type)),
    )
    return separateInjected(conversation)
  },
})
