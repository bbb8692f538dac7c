/** Imports the output of `opencode export`: `{info, messages: [{info, parts}]}`. */
import type { JsonObject, Message, Part } from '../../../../contract/content.ts'
import { attachmentAt } from '../embedded.ts'
import { obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { projectAt, roleOf } from '../message-builders.ts'
import { contentParts, toolParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'

export const opencode: Format = fileFormat({
  source: 'opencode',
  endings: ['.json'],
  matches: (head) => shapeOf(head).has('messages[].info.role') || (shapeOf(head).get('info.id') ?? '').startsWith('ses_'),
  async *read(file, context) {
    for (const session of yield* allRecords(file, context.signal)) {
      const info = obj(session['info']) ?? {}
      const messages: Message[] = []
      for (const raw of objects(session['messages'])) messages.push(await readMessage(raw, context))
      const title = text(info['title'])
      yield linearConversation('opencode', messages, {
        key: text(info['id']),
        title: title?.startsWith('New session - ') ? undefined : title,
        created: time(obj(info['time'])?.['created']),
        updated: time(obj(info['time'])?.['updated']),
        project: projectAt(info['directory']),
        extra: info,
      })
    }
  },
})

/** Parts without content. Their values are kept in `extra`. */
const bookkeeping = /^(?:step-start|step-finish|snapshot|patch|agent|retry|compaction)$/

async function readMessage(raw: JsonObject, context: FormatContext): Promise<Message> {
  const info = obj(raw['info']) ?? {}
  const parts: Part[] = []
  for (const part of objects(raw['parts'])) {
    const { input, output, error } = obj(part['state']) ?? {}
    if (part['type'] === 'tool') parts.push(...toolParts(part['tool'], input, output ?? error))
    else if (part['type'] === 'file')
      parts.push(
        await attachmentAt(
          str(part['url']) ?? '',
          { name: text(part['filename']), mime: text(part['mime']) },
          new Map(),
          context,
        ),
      )
    else if (part['text'] !== '' && !bookkeeping.test(str(part['type']) ?? '')) parts.push(...(await contentParts(part, context)))
  }
  return buildMessage(
    roleOf(info['role']) ?? 'assistant',
    parts,
    { id: text(info['id']), time: time(obj(info['time'])?.['created']), model: text(info['modelID']) },
    raw,
  )
}
