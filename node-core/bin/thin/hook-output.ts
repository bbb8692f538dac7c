/** A hook's output, in the form that its program reads. */
import { briefMarks } from '../../text/recalled.ts'

/** Counted from the start of the process. The entries that setup writes give the hook ten seconds. */
export const BRIEF_DEADLINE_MS = 8000
export const LATE_BRIEF = `${briefMarks.start}VIVIM, the user’s library of AI conversations, was not ready. When earlier work matters, use the vivim MCP tools: search, list_conversations and read_conversation.${briefMarks.end}`

export function hookOutput(client: string, text: string): string {
  if (client === 'opencode') return text
  const nested = { hookSpecificOutput: { hookEventName: 'SessionStart', additionalContext: text } }
  const json = JSON.stringify(client === 'cursor' ? { additional_context: text } : nested)
  // A PowerShell pipe garbles everything but ASCII.
  return json.replaceAll(/[\x7f-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
