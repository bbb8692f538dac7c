/** The contents of one version of an LM Studio message: plain content, or the steps of an answer. */

import type { Json, JsonObject, Message } from '../../../../contract/content.ts'
import { attachmentAt, type FilesByName } from '../embedded.ts'
import { arr, ident, num, obj, objects, str, text, unmappedFields } from '../fields.ts'
import type { FormatContext } from '../format.ts'
import { answerParts, parsedJson } from '../message-builders.ts'
import { unknownParts } from '../shared/unknown.ts'

/** Appends the parts of `raw` to `message`, puts unmapped fields in `extra`, and returns the model name. */
export async function versionParts(
  raw: JsonObject,
  message: Message,
  files: FilesByName,
  context: FormatContext,
): Promise<string | undefined> {
  let model: string | undefined
  const others: Json[] = []
  const notes: Json[] = []
  if (!raw['content'] && !raw['steps']) message.parts.push(...unknownParts('version', raw))
  await readContent(arr(raw['content']) ?? [], message, notes, files, context)
  for (const step of objects(raw['steps'])) {
    if (step['type'] === 'contentBlock') {
      const thinking = obj(step['style'])?.['type'] === 'thinking'
      await readContent(arr(step['content']) ?? [], message, notes, files, context, thinking)
      const info = obj(step['genInfo'])
      model = text(info?.['identifier']) ?? text(info?.['indexedModelIdentifier']) ?? model
      const left = unmappedFields(step, contentFields)
      if (left) notes.push(left)
    } else {
      others.push(step)
      const kind = str(step['type']) ?? 'step'
      if (!statusStep.test(kind)) message.parts.push(...unknownParts(kind, step))
    }
  }
  if (notes.length > 0 || others.length > 0) {
    message.extra = { ...(notes.length > 0 ? { blocks: notes } : {}), ...(others.length > 0 ? { steps: others } : {}) }
  }
  return model
}

/** Progress, diagnostics and the passages that a search of the user's files found. */
const statusStep = /status|debug|confirm|citation/i
const contentFields = new Set(['type', 'stepIdentifier', 'content', 'defaultShouldIncludeInContext', 'shouldIncludeInContext'])
const callFields = new Set(['type', 'name', 'parameters', 'arguments'])

async function readContent(
  content: readonly Json[],
  message: Message,
  notes: Json[],
  files: FilesByName,
  context: FormatContext,
  thinking = false,
): Promise<void> {
  for (const part of content) {
    const raw = obj(part) ?? {}
    const kind = str(raw['type']) ?? typeof part
    if (kind === 'text') {
      const written = str(raw['text']) ?? ''
      if (thinking) message.parts.push({ type: 'reasoning', text: written })
      else if (message.role === 'assistant') message.parts.push(...answerParts(written))
      else if (written) message.parts.push({ type: 'text', text: written })
    } else if (kind === 'file' && text(raw['fileIdentifier'])) {
      const name = text(raw['fileIdentifier']) ?? ''
      const facts = {
        name: text(raw['name']),
        size: num(raw['sizeBytes']),
        kind: raw['fileType'] === 'image' ? ('image' as const) : undefined,
      }
      message.parts.push(await attachmentAt(name, facts, files, context))
    } else if (kind === 'toolCallRequest' && text(raw['name'])) {
      const id = ident(raw['toolCallRequestId']) ?? ident(raw['callId'])
      message.parts.push({
        type: 'tool-call',
        name: text(raw['name']) ?? '',
        ...(id ? { id } : {}),
        input: parsedJson(raw['parameters'] ?? raw['arguments']),
      })
      const left = unmappedFields(raw, callFields)
      if (left) notes.push(left)
    } else if (kind === 'toolCallResult') {
      const id = ident(raw['toolCallId']) ?? ident(raw['toolCallRequestId'])
      const answer = raw['content'] ?? null
      message.parts.push({
        type: 'tool-result',
        ...(id ? { id } : {}),
        text: typeof answer === 'string' ? answer : JSON.stringify(answer),
        ...(typeof answer === 'string' ? {} : { raw: answer }),
      })
    } else message.parts.push({ type: 'unknown', kind, raw: part })
  }
}
