/** Imports the output of `opencode export`: `{info, messages: [{info, parts}]}`. */
import type { Conversation, JsonObject, Message, Part } from '../../../../contract/content.ts'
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
    for (const session of yield* allRecords(file, context.signal))
      yield await readSession(obj(session['info']) ?? {}, objects(session['messages']), context)
  },
})

export async function readSession(
  info: JsonObject,
  raws: readonly JsonObject[],
  context: FormatContext,
): Promise<Conversation | undefined> {
  const messages: Message[] = []
  for (const raw of raws) messages.push(await readMessage(raw, context))
  const title = text(info['title'])
  return linearConversation('opencode', messages, {
    key: text(info['id']),
    title: /^(?:New|Child) session - /.test(title ?? '') ? undefined : title,
    created: time(obj(info['time'])?.['created']),
    updated: time(obj(info['time'])?.['updated']),
    project: projectAt(info['directory']),
    extra: info,
  })
}

/** Parts without content. Their values are kept in `extra`. */
const bookkeeping = /^(?:step-start|step-finish|snapshot|patch|agent|retry|compaction)$/

async function readMessage(raw: JsonObject, context: FormatContext): Promise<Message> {
  const info = obj(raw['info']) ?? {}
  const parts: Part[] = []
  const isUser = info['role'] === 'user'
  const typed =
    isUser && objects(raw['parts']).some((part) => part['synthetic'] !== true && /^(?:text|file)$/.test(str(part['type']) ?? ''))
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
    // opencode adds file contents and reminders to a prompt as synthetic text, which is kept in `extra`.
    else if (part['synthetic'] === true && typed) continue
    else if (part['text'] !== '' && !bookkeeping.test(str(part['type']) ?? '')) parts.push(...(await contentParts(part, context)))
  }
  return buildMessage(
    (isUser && !typed) || info['summary'] === true ? 'system' : (roleOf(info['role']) ?? 'assistant'),
    parts,
    { id: text(info['id']), time: time(obj(info['time'])?.['created']), model: text(info['modelID']) },
    raw,
  )
}
