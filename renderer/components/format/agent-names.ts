import type { AgentClient } from '../../../node-core/contract/api/library/agents.ts'

export const agentNames: Readonly<Record<AgentClient, string>> = {
  'codex': 'Codex',
  'claude-code': 'Claude Code',
  'gemini-cli': 'Gemini CLI',
  'opencode': 'opencode',
  'cursor': 'Cursor',
  'claude-desktop': 'Claude Desktop',
}
