/** Imports `codex.json` of a ChatGPT export, which holds the tasks that Codex ran in the cloud. */
import type { Conversation, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { arr, num, objects, str, text, time, unmappedFields } from '../fields.ts'
import type { Format } from '../format.ts'
import { fileFormat, recordsOf } from '../shared/file-format.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { speakerOf } from '../speakers.ts'

const taskFields = new Set(['id', 'title', 'archived', 'turns'])

export const chatgptTasks: Format = fileFormat({
  source: 'chatgpt',
  name: 'chatgpt-tasks',
  endings: ['.json'],
  matches: (head) => /^\s*\[/.test(head) && /"id":\s*"task_\w+"/.test(head) && /"turns":\s*\[/.test(head),
  async *read(file, { signal }) {
    for await (const found of recordsOf(file, signal)) {
      if ('type' in found) yield found
      else yield readTask(found.record) ?? { type: 'warning', ref: found.ref, reason: importReason('chat-empty') }
    }
  },
})

/** The export has no dates, but an id begins with the second in which it was made. */
function timeIn(id: string | undefined): number | undefined {
  const seconds = /_e_([67][\da-f]{7})[\da-f]{24}$/.exec(id ?? '')?.[1]
  return seconds ? time(Number.parseInt(seconds, 16)) : undefined
}

/** An answer's text is cut into pieces at each citation. */
function partsOf(item: JsonObject): Part[] {
  if (!arr(item['content'])) return [{ type: 'unknown', kind: str(item['type']) ?? 'item', raw: item }]
  let written = ''
  const unknown: Part[] = []
  for (const piece of objects(item['content'])) {
    const kind = str(piece['content_type']) ?? 'content'
    const line = num(piece['line_range_start'])
    if (kind === 'text') written += str(piece['text']) ?? ''
    else if (kind === 'repo_file_citation') written += ` \`${str(piece['path']) ?? ''}${line ? `:${line}` : ''}\``
    else if (!kind.endsWith('_citation')) unknown.push({ type: 'unknown', kind, raw: piece })
  }
  return written ? [{ type: 'text', text: written }, ...unknown] : unknown
}

function readTask(task: JsonObject): Conversation | undefined {
  const turns = objects(task['turns'])
  const messages = turns.map((turn): Message => {
    const id = text(turn['id'])
    const parts = [turn['input_items'], turn['output_items']].flatMap(objects).flatMap(partsOf)
    return buildMessage(speakerOf(turn['role']), parts, { id, time: timeIn(id) }, turn)
  })
  const conversation = linearConversation('chatgpt', messages, {
    key: text(task['id']),
    title: text(task['title']),
    extra: unmappedFields(task, taskFields),
  })
  // Several attempts at one prompt name the same previous turn.
  const earlier = new Set<string>()
  for (const [at, message] of messages.entries()) {
    const previous = text(turns[at]?.['previous_turn_id'])
    if (previous && earlier.has(previous)) message.parent = previous
    earlier.add(message.id)
  }
  return conversation && task['archived'] === true ? { ...conversation, archived: true } : conversation
}
