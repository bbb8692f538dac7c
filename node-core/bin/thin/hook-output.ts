/** A hook's output, in the form that its program reads. */
import { briefMarks } from '../../text/recalled.ts'

/** Counted from the start of the process. The entries that setup writes give the hook ten seconds. */
export const BRIEF_DEADLINE_MS = 8000

/** Says in one line, to the agent and to its user, why there is no brief. */
export function failureOutput(client: string, reason: string): string {
  const why = reason
    .replaceAll(/[\s<>]+/g, ' ')
    .trim()
    .slice(0, 500)
  const text = `VIVIM, the user’s library of AI conversations, was not ready. ${why} When earlier work matters, try the vivim MCP tools: search, list_conversations and read_conversation.`
  return hookOutput(client, briefMarks.start + text + briefMarks.end, `VIVIM gave no brief. ${why}`)
}

export function hookOutput(client: string, text: string, systemMessage?: string): string {
  if (client === 'opencode') return text
  const nested = { systemMessage, hookSpecificOutput: { hookEventName: 'SessionStart', additionalContext: text } }
  const json = JSON.stringify(client === 'cursor' ? { additional_context: text } : nested)
  // A PowerShell pipe garbles everything but ASCII.
  return json.replaceAll(/[\x7f-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
