/** The calls that the MCP server passes to the node. */
import type { AssistantReads } from '../../contract/api/fields.ts'
import type { Access } from '../../contract/api/tokens.ts'
import type { Did } from '../../contract/ids.ts'
import type { NodeClient } from '../client/client.ts'
import type { Place } from '../client/place.ts'

export const TOOL_CALLS_PATH = '/api/v1/assistant/calls'
export const PROJECTS_PATH = '/api/v1/projects?private=false'

/** The one tool that the client's process serves, because only it knows the agent's folder. */
export const SESSION_TOOL = 'draft_session_share'

export interface McpOptions {
  readonly place: Place
  readonly account?: Did | undefined
  readonly write: boolean
  readonly client: string | undefined
  readonly limits: {
    reads: AssistantReads | undefined
    tags: string[]
    projects: string[]
    showSecrets: boolean | undefined
  }
  /** Names or ids. */
  readonly circles: readonly string[]
  /** Set where no node may be started. Called for each tool call. */
  readonly open?: (() => Promise<NodeClient>) | undefined
}

export interface ToolCall extends Pick<Access, 'name' | 'scopes'> {
  readonly tool: string
  readonly input: unknown
  /** A snippet is private if the agent's folder is, and memories are those of its project. */
  readonly folder: string | undefined
}
