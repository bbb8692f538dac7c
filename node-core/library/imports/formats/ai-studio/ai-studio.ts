/** Imports Google AI Studio prompts from Google Drive. The file name is the title, and there are no ids. */
import type { JsonObject, Message, Part } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { baseName } from '../detect.ts'
import { attachment, embedded } from '../embedded.ts'
import { obj, objects, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { contentParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { markUnknownSpeaker, speakerOf } from '../speakers.ts'

export const aiStudio: Format = fileFormat({
  source: 'ai-studio',
  endings: ['.json'],
  matches: (head) => shapeOf(head).has('chunkedPrompt') || shapeOf(head).has('runSettings.model'),
  async *read(file, context) {
    for (const { chunkedPrompt, systemInstruction, ...extra } of yield* allRecords(file, context.signal)) {
      const chunks = obj(chunkedPrompt)?.['chunks']
      if (!chunkedPrompt)
        yield { type: 'unreadable', ref: file.path, reason: importReason('no-messages', { field: 'chunkedPrompt' }) }
      const instruction = await contentParts(obj(systemInstruction)?.['text'] ?? obj(systemInstruction)?.['parts'], context)
      const messages = instruction.length > 0 ? [buildMessage('system', instruction)] : []
      for (const chunk of objects(chunks)) messages.push(await readChunk(chunk, context))
      yield linearConversation('ai-studio', messages, {
        title: baseName(file.path).replace(/\.json$/i, ''),
        model: text(obj(extra['runSettings'])?.['model'])?.replace(/^models\//, ''),
        extra,
      })
    }
  },
})

async function readChunk(chunk: JsonObject, context: FormatContext): Promise<Message> {
  const written = text(chunk['text'])
  const parts: Part[] = written
    ? [{ type: chunk['isThought'] ? 'reasoning' : 'text', text: written }]
    : await contentParts(chunk['parts'], context)
  for (const [field, value] of Object.entries(chunk)) {
    const { id, data, mimeType } = obj(value) ?? {}
    if (field.startsWith('drive') && text(id)) parts.push(await attachment(`drive:${id}`, { name: field }, undefined, context))
    else if (field.startsWith('inline') && typeof data === 'string')
      parts.push(await embedded(data, { mime: text(mimeType) }, context))
  }
  const speaker = speakerOf(chunk['role'])
  const facts = { time: time(chunk['createTime']) }
  // Stored ids of such chunks were made with the user's role.
  if (speaker === 'unknown') return markUnknownSpeaker(buildMessage('user', parts, facts, chunk))
  return buildMessage(speaker, parts, facts, chunk)
}
