/** Reads ChatGPT's sidecar files: ratings, shared links and canvas documents. */
import type { Conversation, Json } from '../../../../contract/content.ts'
import { jsonElements } from '../../reading/json.ts'
import { baseName } from '../detect.ts'
import { copyUnmapped, ident, obj, text, time } from '../fields.ts'
import type { ExportSource } from '../format.ts'
import { put } from '../message-builders.ts'

/** Maximum sidecar size in bytes. Larger files are skipped as implausible. */
const maxSidecarBytes = 32 * 1024 * 1024

/** Groups a sidecar file's records by conversation id, skipping records without one. */
export async function sidecarRecords(source: ExportSource, name: string, signal: AbortSignal): Promise<Map<string, Json[]>> {
  const found = new Map<string, Json[]>()
  for (const file of source.files) {
    if (baseName(file.path).toLowerCase() !== name || file.size > maxSidecarBytes) continue
    for await (const element of jsonElements(file, { signal })) {
      const record = 'value' in element ? obj(element.value) : undefined
      const key = record && text(record['conversation_id'])
      if (!record || !key) continue
      const { conversation_id: _, ...fields } = record
      const others = found.get(key)
      if (others) others.push(fields)
      else found.set(key, [fields])
    }
  }
  return found
}

const documentFields = new Set([
  'id',
  'textdoc_id',
  'title',
  'name',
  'content',
  'create_time',
  'created_at',
  'update_time',
  'updated_at',
])

/** Converts a canvas document to a one-message conversation. `extra.kind` makes the report count it as a document. */
export function readDocument(value: Json, fileName: string, index: number): Conversation {
  const record = obj(value) ?? {}
  const id =
    ident(record['id']) ?? ident(record['textdoc_id']) ?? `${fileName.replace(/\.json$/i, '')}${index > 0 ? `-${index}` : ''}`
  const title = text(record['title']) ?? text(record['name'])
  const created = time(record['create_time']) ?? time(record['created_at'])
  const updated = time(record['update_time']) ?? time(record['updated_at']) ?? created
  const content = text(record['content'])
  const conversation: Conversation = {
    source: 'chatgpt',
    key: `textdoc:${id}`,
    messages: [
      {
        id,
        parent: null,
        role: 'assistant',
        parts: [
          {
            type: 'artifact',
            id,
            kind: text(record['textdoc_type']) ?? text(record['type']) ?? 'document',
            text: content ?? '',
            ...(title ? { title } : {}),
            ...(content === undefined ? { raw: value } : {}),
          },
        ],
        ...(created === undefined ? {} : { time: created }),
      },
    ],
    extra: copyUnmapped({ kind: 'document' }, content === undefined ? {} : record, documentFields),
  }
  put(conversation, 'title', title)
  put(conversation, 'created', created)
  put(conversation, 'updated', updated)
  return conversation
}
