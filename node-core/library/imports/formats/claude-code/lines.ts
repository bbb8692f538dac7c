/** Recognizes Claude Code lines that are not what their type says: queued prompts and replays. */
import { isDeepStrictEqual } from 'node:util'
import type { Json, JsonObject } from '../../../../contract/content.ts'
import { obj, text } from '../fields.ts'
import { holdsText, kindsIn } from '../shared/unknown.ts'

/** The lines beside the messages. They repeat a message, or hold settings, snapshots and counts. */
const otherLines = kindsIn(`
  system progress summary queue-operation last-prompt mode permission-mode tag task-summary pr-link worktree-state relocated
  ai-title custom-title agent-name agent-color agent-setting file-history-snapshot file-history-delta attribution-snapshot
  content-replacement bridge-session atis-latch tools-used cost-state api-request api-request-route api-request-shape
  api-request-blob call-started`)
/** The attachments with text of their own in `prompt`, `text` or `message`. */
const attachmentsWithText = kindsIn('queued_command model hook_stopped_continuation')

/** Claude Code adds kinds of reminders often, and names them alike. */
export const isReminder = (kind: string): boolean => /(?:^|_)(?:reminder|tokens?|budget|nudge|hook)(?:_|$)/.test(kind)

/** Attachments are context for the model, of many kinds. Only one that looks like a message can be unknown. */
export function isKnownLine({ type, attachment, rendered }: JsonObject): boolean {
  if (type !== 'attachment') return otherLines.has(type)
  const { type: kind, prompt = null, text: words = null, message = null } = obj(attachment) ?? {}
  if (isReminder(text(kind) ?? '')) return true
  return rendered !== undefined || attachmentsWithText.has(kind) || !holdsText({ prompt, text: words, message })
}

/** A picture that the person named with `@`, as a content block. */
export function mentionedPicture({ attachment }: JsonObject): JsonObject | undefined {
  const { type, content, filename } = obj(attachment) ?? {}
  const { base64: data, type: mime = null } = obj(obj(content)?.['file']) ?? {}
  if (type !== 'file' || obj(content)?.['type'] !== 'image' || !data) return undefined
  return { type: 'image', title: text(filename)?.split(/[\\/]/).at(-1) ?? null, source: { media_type: mime, data } }
}

/** Rewrites a prompt typed while the agent worked, which is logged as an attachment, as a user line. */
export function unqueued(line: JsonObject): JsonObject {
  if (line['type'] !== 'attachment') return line
  const { prompt, ...attachment } = obj(line['attachment']) ?? {}
  if (attachment['type'] !== 'queued_command' || !prompt || (attachment['commandMode'] ?? 'prompt') !== 'prompt') return line
  return { ...line, type: 'user', attachment, message: { role: 'user', content: prompt } }
}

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
