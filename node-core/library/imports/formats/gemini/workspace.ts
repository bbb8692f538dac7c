/** Imports the chats of Gemini in Workspace. Takeout keeps each as JSON in a `.txt` file. */
import type { JsonObject, Message, Part } from '../../../../contract/content.ts'
import { obj, objects, str, text, time, unmappedFields } from '../fields.ts'
import type { Format } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { fileFormat, recordsOf } from '../shared/file-format.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { noteUnknown, unknownMessage } from '../shared/unknown.ts'

const chatFields = new Set(['conversation_turns', 'creation_time', 'last_modification_time', 'title'])

function answerOf(turn: JsonObject): Part[] {
  const thoughts = objects(turn['model_thoughts']).map(
    ({ headline, description }): Part => ({ type: 'reasoning', text: str(description) ?? '', summary: str(headline) ?? '' }),
  )
  const parts = objects(turn['text']).flatMap((piece): Part | Part[] => {
    const words = ['preamble', 'title', 'description', 'data'].flatMap((field) => str(piece[field]) ?? [])
    if (words.length === 0) return { type: 'unknown', kind: 'text', raw: piece }
    return words.some(Boolean) ? { type: 'text', text: words.filter(Boolean).join('\n\n') } : []
  })
  const citations = objects(turn['citations']).map(({ display_text: title = null, url = null }) => ({ title, url }))
  const last = parts.findLast((part) => part.type === 'text')
  if (last && citations.length > 0) last.citations = citations
  return [...thoughts, ...parts]
}

function messageOf(entry: JsonObject, index: number): Message {
  const [prompt, answer] = [obj(entry['user_turn']), obj(entry['system_turn'])]
  const facts = { id: `turn-${index}`, time: time((prompt ?? answer)?.['turn_last_modified']) }
  if (prompt) return buildMessage('user', [{ type: 'text', text: str(prompt['prompt']) ?? '' }], facts, prompt)
  return answer
    ? buildMessage('assistant', answerOf(answer), facts, answer)
    : buildMessage('system', unknownMessage(entry), facts)
}

export const geminiWorkspace: Format = fileFormat({
  source: 'gemini',
  name: 'gemini-workspace',
  endings: ['.txt', '.json'],
  matches: (head) =>
    /^\s*\{/.test(head) && ['user_turn', 'system_turn'].some((key) => shapeOf(head).has(`conversation_turns[].${key}`)),
  async *read(file, { signal }) {
    for await (const found of recordsOf(file, signal)) {
      if ('type' in found) {
        yield found
        continue
      }
      const { record } = found
      const messages = objects(record['conversation_turns']).map(messageOf)
      const created = time(record['creation_time'])
      const conversation = linearConversation('gemini', messages, {
        key: `workspace:${digestOf([created, messages[0]?.parts])}`,
        title: text(record['title']),
        created,
        updated: time(record['last_modification_time']),
        extra: unmappedFields(record, chatFields),
      })
      noteUnknown(
        conversation,
        messages.flatMap(({ parts }) => parts.flatMap((part) => (part.type === 'unknown' ? [part.raw] : []))),
      )
      yield conversation
    }
  },
})
