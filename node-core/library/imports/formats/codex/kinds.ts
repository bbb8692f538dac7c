/** The records that Codex is known to write beside the conversation's items. They repeat an item, or hold settings and counts. */
import type { JsonObject } from '../../../../contract/content.ts'
import { obj, str } from '../fields.ts'
import { kindsIn } from '../shared/unknown.ts'

const lines = kindsIn(`
  world_state token_usage_record security_risk_score dynamic_tools_updated inter_agent_communication
  inter_agent_communication_metadata`)
const events = kindsIn(`
  user_message agent_message agent_reasoning agent_reasoning_raw_content agent_reasoning_section_break token_count task_started
  task_complete turn_started turn_complete turn_aborted turn_diff context_compacted entered_review_mode exited_review_mode
  thread_name_updated thread_settings_applied thread_goal_updated session_configured undo_completed plan_update error warning
  stream_error background_event guardian_assessment view_image_tool_call sub_agent_activity hook_started hook_completed`)
/** A tool's progress, such as `exec_command_end`. */
const toolEvent = /^(?:exec_command|patch_apply|mcp_tool_call|web_search|image_generation|dynamic_tool_call|collab)_/
const items = kindsIn(`
  UserMessage AgentMessage Reasoning Plan HookPrompt CommandExecution FileChange McpToolCall DynamicToolCall CollabAgentToolCall
  SubAgentActivity FunctionCallOutput WebSearch ImageView ImageGeneration ContextCompaction EnteredReviewMode ExitedReviewMode
  Extension Sleep`)

export function isKnownRecord({ type, payload }: JsonObject): boolean {
  if (type !== 'event_msg') return lines.has(type)
  const { type: event, item } = obj(payload) ?? {}
  if (event === 'item_completed' || event === 'item_started') return items.has(obj(item)?.['type'])
  return events.has(event) || toolEvent.test(str(event) ?? '')
}
