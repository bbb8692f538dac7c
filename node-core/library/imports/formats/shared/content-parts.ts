/** Converts message content in the shapes of the OpenAI, Anthropic and Google APIs, which many programs store as is. */
import type { Json, Part } from '../../../../contract/content.ts'
import { readBlock, readResult } from '../claude-code/blocks.ts'
import { attachmentAt } from '../embedded.ts'
import { arr, obj, str, text } from '../fields.ts'
import type { FormatContext } from '../format.ts'
import { answerParts, parsedJson } from '../message-builders.ts'

/** Rewrites a Google part as an Anthropic block. Other values pass through. */
export function asBlock(value: Json): Json {
  const part = obj(value)
  if (!part || part['type'] !== undefined) return value
  const [call, response, inline] = [obj(part['functionCall']), obj(part['functionResponse']), obj(part['inlineData'])]
  if (call) return { type: 'tool_use', id: call['id'] ?? null, name: call['name'] ?? null, input: call['args'] ?? null }
  if (response) return { type: 'tool_result', tool_use_id: response['id'] ?? null, content: outputText(response['response']) }
  if (inline) return { type: 'document', source: { media_type: inline['mimeType'] ?? null, data: inline['data'] ?? null } }
  const written = str(part['text'])
  if (written === undefined) return value
  return part['thought'] ? { type: 'thinking', thinking: written } : { type: 'text', text: written }
}

/** Accepts a string, one block or a list of blocks. Unrecognized blocks become `unknown` parts. */
export async function contentParts(content: Json | undefined, context: FormatContext): Promise<Part[]> {
  if (typeof content === 'string') return answerParts(content)
  const parts: Part[] = []
  for (const value of (arr(content) ?? (content === undefined || content === null ? [] : [content])).map(asBlock)) {
    const block = obj(value) ?? {}
    const image = text(block['image_url']) ?? text(obj(block['image_url'])?.['url'])
    if (image) parts.push(await attachmentAt(image, { kind: 'image' }, new Map(), context))
    else if (block['type'] === 'tool_result') parts.push(...(await readResult(block, {}, context)))
    else if (block['type'] === 'reasoning' && text(block['text']))
      parts.push({ type: 'reasoning', text: str(block['text']) ?? '' })
    else await readBlock(str(block['type'])?.endsWith('put_text') ? { ...block, type: 'text' } : value, parts, context)
  }
  return parts
}

/** A tool's output as text. */
export const outputText = (output: Json | undefined): string =>
  str(output) ?? str(obj(output)?.['output']) ?? str(obj(output)?.['content']) ?? (output ? JSON.stringify(output) : '')

/** A tool call, followed by its result if there is one. */
export function toolParts(name: Json | undefined, input: Json | undefined, output?: Json): Part[] {
  const call: Part = { type: 'tool-call', name: text(name) ?? 'tool', input: parsedJson(input) }
  return output ? [call, { type: 'tool-result', text: outputText(output) }] : [call]
}
