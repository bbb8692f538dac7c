/** Imports Kimi Code's sessions. A session's folder has `state.json`, and a log of events for each agent in `agents/<name>/wire.jsonl`. */
import type { Json, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { arr, num, obj, str, text, time } from '../fields.ts'
import type { ExportFile, Format, FormatContext } from '../format.ts'
import { lineShapes } from '../heads.ts'
import { parsedJson, projectAt } from '../message-builders.ts'
import { contentParts } from '../shared/content-parts.ts'
import { recordsOf } from '../shared/file-format.ts'
import { separateInjected } from '../shared/injected.ts'
import { buildMessage, digestOf, endAt, linearConversation } from '../shared/linear.ts'
import { sessionFormat } from '../shared/session-format.ts'
import { noteUnknown } from '../shared/unknown.ts'
import { speakerOrSystem } from '../speakers.ts'

/** Only `context.*` events change the conversation. The others repeat it, or hold settings and usage. */
const otherEvent =
  /^(?:metadata|context\.(?:clear|update_token_count)|(?:config|tools|turn|llm|usage|permission|plan_mode|full_compaction|micro_compaction|profile|plugin|runtime|token_counting|mcp|goal|swarm_mode|task|prompt|interaction)\..*|step\.\w+)$/

function placeOf({ path }: ExportFile): { folder: string; agent: string } {
  const [, folder = path, agent = 'main'] = /^(.*?)agents\/([^/]+)\/wire\.jsonl$/.exec(path) ?? []
  return { folder, agent }
}

export const kimiCode: Format = sessionFormat({
  source: 'kimi-code',
  ending: '.jsonl',
  matches: (head) =>
    head.includes('"protocol_version"') &&
    lineShapes(head, 1).some((shape) => shape.get('type') === 'metadata' && shape.has('created_at')),
  async link(file) {
    const { folder, agent } = placeOf(file)
    return { id: folder + agent, parent: agent === 'main' ? undefined : `${folder}main` }
  },
  async *read(file, context, beside) {
    const messages: Message[] = []
    const unknown: JsonObject[] = []
    /** The messages that were not undone. */
    const path: Message[] = []
    const parents = new Map<Message, Message | undefined>()
    let created: number | undefined
    let model: string | undefined
    for await (const found of recordsOf(file, context.signal)) {
      if ('type' in found) {
        yield found
        continue
      }
      const { record } = found
      if (record['type'] === 'metadata') created ??= time(record['created_at'])
      if (record['type'] === 'llm.request') model = text(record['model']) ?? model
      if (record['type'] === 'context.undo') {
        const prompts = path.filter(({ role }) => role === 'user').slice(-Math.max(1, num(record['count']) ?? 1))
        if (prompts[0]) path.length = path.indexOf(prompts[0])
        continue
      }
      const event = obj(record['event']) ?? record
      const content = await contentOf(event, context)
      const last = path.at(-1)
      if (!content) {
        if (!otherEvent.test(str(event['type']) ?? '')) unknown.push(record)
      } else if (content.role === 'assistant' && last?.role === 'assistant') last.parts.push(...content.parts)
      else {
        const at = time(record['time'])
        const facts = { id: digestOf([at, messages.length]), time: at, model: content.role === 'assistant' ? model : undefined }
        const message = buildMessage(content.role, content.parts, facts)
        parents.set(message, last)
        messages.push(message)
        path.push(message)
      }
    }
    const { folder, agent } = placeOf(file)
    const state = await beside.json(`${folder}state.json`)
    const conversation = linearConversation('kimi-code', messages, {
      // The session's id is only in the folder's name, which a copy of the file lacks.
      key: digestOf([created, messages[0]?.id, messages[0]?.parts]),
      title: agent === 'main' && state['isCustomTitle'] === true ? text(state['title']) : undefined,
      created,
      model,
      project: projectAt(state['workDir'] ?? state['cwd']),
      extra: unknown.length > 0 ? { records: unknown } : undefined,
    })
    if (!conversation) return undefined
    for (const [message, parent] of parents) message.parent = parent?.id ?? null
    endAt(conversation, path.at(-1)?.id)
    noteUnknown(conversation, unknown)
    return separateInjected(conversation, { typed: () => true })
  },
})

async function partsOf(content: Json | undefined, context: FormatContext): Promise<Part[]> {
  const parts: Part[] = []
  for (const value of arr(content) ?? [content]) {
    const { think, imageUrl } = obj(value) ?? {}
    if (typeof think === 'string') parts.push({ type: 'reasoning', text: think })
    else parts.push(...(await contentParts(imageUrl ? { image_url: imageUrl } : value, context)))
  }
  return parts
}

async function contentOf(event: JsonObject, context: FormatContext): Promise<Pick<Message, 'role' | 'parts'> | undefined> {
  const id = text(event['toolCallId'])
  switch (event['type']) {
    case 'context.append_message': {
      const { role, origin, content } = obj(event['message']) ?? {}
      // Reminders, skills and subagents' tasks have the user's role too.
      const isOwn = (obj(origin)?.['kind'] ?? 'user') === 'user'
      return { role: isOwn ? speakerOrSystem(role) : 'system', parts: await partsOf(content, context) }
    }
    case 'context.apply_compaction':
      return { role: 'system', parts: await partsOf(event['summary'], context) }
    case 'content.part':
      return { role: 'assistant', parts: await partsOf(event['part'], context) }
    case 'tool.call':
      return {
        role: 'assistant',
        parts: [{ type: 'tool-call', name: text(event['name']) ?? 'tool', input: parsedJson(event['args']), ...(id && { id }) }],
      }
    case 'tool.result': {
      const { output = '', isError = false } = obj(event['result']) ?? {}
      return {
        role: 'tool',
        parts: await contentParts({ type: 'tool_result', tool_use_id: id ?? null, content: output, is_error: isError }, context),
      }
    }
    default:
      return undefined
  }
}
