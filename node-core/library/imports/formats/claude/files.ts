/** Parses file references in Claude messages. The export never includes the files. */
import type { JsonObject, Part } from '../../../../contract/content.ts'
import { type Fields, ident, num, obj, text, unmappedFields } from '../fields.ts'
import { put } from '../message-builders.ts'
import { kindOf, mimeOf } from '../mime.ts'

const attachmentFields = new Set(['id', 'file_name', 'file_size', 'file_type', 'extracted_content'])

/** Parses an attachment with extracted text. Unmapped fields go to `extra`. */
export function readAttachment(raw: JsonObject, extra: Fields): Part {
  const pointer = ident(raw['id']) ?? text(raw['file_name']) ?? 'attachment'
  const name = text(raw['file_name']) ?? pointer
  const mime = mimeOf(text(raw['file_type']), name)
  const part: Part = { type: 'attachment', kind: kindOf(mime), name, mime, pointer }
  put(part, 'size', num(raw['file_size']))
  put(part, 'text', text(raw['extracted_content']))
  keepUnder(extra, 'attachments', pointer, unmappedFields(raw, attachmentFields))
  return part
}

const fileFields = new Set(['file_name', 'file_uuid', 'uuid', 'file_kind', 'size_bytes'])

/** Parses a file reference without content. Unmapped fields go to `extra`. */
export function readFile(raw: JsonObject, extra: Fields): Part {
  const pointer = text(raw['file_uuid']) ?? text(raw['uuid']) ?? text(raw['file_name']) ?? 'file'
  const name = text(raw['file_name']) ?? pointer
  const mime = mimeOf(undefined, name)
  const part: Part = {
    type: 'attachment',
    kind: text(raw['file_kind']) === 'image' ? 'image' : kindOf(mime),
    name,
    mime,
    pointer,
  }
  put(part, 'size', num(raw['size_bytes']))
  keepUnder(extra, 'files', pointer, unmappedFields(raw, fileFields))
  return part
}

function keepUnder(extra: Fields, field: string, key: string, value: JsonObject | undefined) {
  if (value) extra[field] = { ...obj(extra[field]), [key]: value }
}
