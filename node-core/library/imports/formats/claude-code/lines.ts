/** Recognizes Claude Code lines that are not what their type says: queued prompts and replays. */
import { isDeepStrictEqual } from 'node:util'
import type { Json, JsonObject } from '../../../../contract/content.ts'
import { obj, text } from '../fields.ts'

/** Rewrites a prompt typed while the agent worked, which is logged as an attachment, as a user line. */
export function unqueued(line: JsonObject): JsonObject {
  if (line['type'] !== 'attachment') return line
  const { prompt, ...attachment } = obj(line['attachment']) ?? {}
  if (attachment['type'] !== 'queued_command' || !prompt || (attachment['commandMode'] ?? 'prompt') !== 'prompt') return line
  return { ...line, type: 'user', attachment, message: { role: 'user', content: prompt } }
}

/** Whether the line's origin is a background task or another agent. A channel relays a person's message. */
export const isFromProgram = (line: JsonObject): boolean =>
  !/^(?:human|channel)$/.test(text(obj(line['origin'])?.['kind']) ?? 'human')

/** Bounds the comparisons per line. */
const MAX_SIMULTANEOUS = 32

/** A line's identity, linked to the previous line with the same timestamp. */
export interface SeenLine {
  uuid: Json | undefined
  agent: string | undefined
  type: Json | undefined
  id: Json | undefined
  content: Json
  previous: SeenLine | undefined
}

/** Resuming a session can write its lines again with new uuids. Returns a replayed line's first uuid, or adds it to `seen`. */
export function replayOf(seen: Map<string, SeenLine>, line: JsonObject, agent: string | undefined): string | undefined {
  const { id, content } = obj(line['message']) ?? {}
  const [timestamp, type] = [text(line['timestamp']), line['type']]
  if (!timestamp || !content) return undefined
  const previous = seen.get(timestamp)
  let count = 0
  for (let other = previous; other; other = other.previous, count++)
    if (other.agent === agent && other.type === type && other.id === id && isDeepStrictEqual(other.content, content))
      return text(other.uuid)
  if (count < MAX_SIMULTANEOUS) seen.set(timestamp, { uuid: line['uuid'], agent, type, id, content, previous })
  return undefined
}
