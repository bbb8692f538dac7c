/** Recognizes Claude Code lines that are not what their type says: queued prompts and replays. */
import { isDeepStrictEqual } from 'node:util'
import type { JsonObject } from '../../../../contract/content.ts'
import { obj, text } from '../fields.ts'

/** Rewrites a prompt typed while the agent worked, which is logged as an attachment, as a user line. */
export function unqueued(line: JsonObject): JsonObject {
  if (line['type'] !== 'attachment') return line
  const { prompt, ...attachment } = obj(line['attachment']) ?? {}
  if (attachment['type'] !== 'queued_command' || !prompt || (attachment['commandMode'] ?? 'prompt') !== 'prompt') return line
  return { ...line, type: 'user', attachment, message: { role: 'user', content: prompt } }
}

/** Bounds the comparisons per line. */
const MAX_SIMULTANEOUS = 32

/** Resuming a session can write its lines again with new uuids. The returned function gives a replayed line's first uuid. */
export function replayDetector(): (line: JsonObject, agent: string | undefined) => string | undefined {
  const seen = new Map<string, JsonObject[]>()
  return (line, agent) => {
    const { id, content } = obj(line['message']) ?? {}
    if (!text(line['timestamp']) || !content) return undefined
    const key = JSON.stringify([agent, line['type'], line['timestamp'], id])
    const earlier = seen.get(key) ?? []
    const original = earlier.find((other) => isDeepStrictEqual(obj(other['message'])?.['content'], content))
    if (!original && earlier.length < MAX_SIMULTANEOUS) seen.set(key, [...earlier, line])
    return text(original?.['uuid'])
  }
}
