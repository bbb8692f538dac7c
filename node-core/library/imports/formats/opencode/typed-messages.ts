/** Reads the messages of opencode 2, which have a `type` and hold their own content. */
import type { Json, JsonObject, Message, Part, Role } from '../../../../contract/content.ts'
import { attachmentAt } from '../embedded.ts'
import { obj, objects, str, text, time } from '../fields.ts'
import type { FormatContext } from '../format.ts'
import { contentParts, toolParts } from '../shared/content-parts.ts'
import { buildMessage } from '../shared/linear.ts'
import { holdsText } from '../shared/unknown.ts'

/** A tool call and its result, from the `state` of either version. */
export function toolRun(name: Json | undefined, { input, output, content, error }: JsonObject): Part[] {
  const written = objects(content).flatMap((piece) => text(piece['text']) ?? [])
  const failure = obj(error)?.['message'] ?? error
  return toolParts(name, input, output ?? failure ?? written.join('\n')).map((part) =>
    part.type === 'tool-result' && failure ? { ...part, error: true } : part,
  )
}

function fileOf({ uri, data, mime, name, source }: JsonObject, context: FormatContext): Promise<Part> {
  const address = text(data) ? `data:${str(mime)};base64,${data}` : (str(uri ?? obj(source)?.['uri']) ?? '')
  return attachmentAt(address, { name: text(name), mime: text(mime) }, new Map(), context)
}

async function contentOf(raw: JsonObject, context: FormatContext): Promise<[Role, Part[]] | undefined> {
  const kind = str(raw['type']) ?? 'message'
  const words = text(raw['text'] ?? raw['summary'])
  const parts: Part[] = words ? [{ type: 'text', text: words }] : []
  switch (kind) {
    case 'user':
      for (const file of objects(raw['files'])) parts.push(await fileOf(file, context))
      return ['user', parts]
    case 'assistant':
      for (const part of objects(raw['content'])) {
        if (part['type'] === 'tool') parts.push(...toolRun(part['name'], obj(part['state']) ?? {}))
        else if (part['text'] !== '') parts.push(...(await contentParts(part, context)))
      }
      return ['assistant', parts]
    case 'idle': {
      const failure = text(obj(raw['error'])?.['message'])
      return failure ? ['system', [{ type: 'text', text: failure }]] : undefined
    }
    case 'shell':
      return ['tool', toolParts('shell', raw['command'], raw['output'])]
    case 'synthetic':
    case 'system':
    case 'skill':
    case 'compaction':
      return ['system', parts]
    default:
      return kind.endsWith('-switched') || !holdsText(raw) ? undefined : ['system', [{ type: 'unknown', kind, raw }]]
  }
}

/** Undefined for a record without content, such as a change of model. */
export async function readTypedMessage(raw: JsonObject, context: FormatContext): Promise<Message | undefined> {
  const content = await contentOf(raw, context)
  const facts = { id: text(raw['id']), time: time(obj(raw['time'])?.['created']), model: text(obj(raw['model'])?.['id']) }
  return content && buildMessage(...content, facts, raw)
}
