/** The rarer work of `vivim mcp`, which needs the schemas and the whole client. */
import { z } from 'zod'
import { type ToolName, toolDefinitions } from '../../assistants/tools/tool-definitions.ts'
import { readConfig } from '../../config/config.ts'
import { hasSessions, importLastSession } from '../cli/imports/last-session.ts'
import { findCircle } from '../cli/social.ts'
import { tagWarnings } from '../cli/unknown-tags.ts'
import type { NodeClient } from '../client/client.ts'
import { socketClient } from '../client/socket.ts'
import { reachNode } from '../client/start.ts'
import { type McpOptions, SESSION_TOOL, type ToolCall } from './mcp-calls.ts'

async function clientOf({ place, account, open }: McpOptions, signal: AbortSignal): Promise<NodeClient> {
  if (open) return await open()
  const { address, socket } = await reachNode(place, signal)
  socket.destroy()
  return socketClient(address, account)
}

export async function callWithClient(given: McpOptions, call: ToolCall, signal: AbortSignal): Promise<object> {
  const { place, client, limits } = given
  await using node = await clientOf(given, signal)
  const circles = await Promise.all(given.circles.map((name) => findCircle(node, name, signal)))
  // The node validates both.
  let [tool, input] = [call.tool as ToolName, call.input as Record<string, unknown>]
  if (call.tool === SESSION_TOOL && hasSessions(client)) {
    const { id } = await importLastSession(node, readConfig({ data: place.dataDirectory }, place.environment), signal, client)
    tool = 'draft_share'
    input = { items: [id] }
  }
  return await node.call('assistant.call', { ...limits, ...call, ...(circles.length > 0 && { circles }), tool, input }, signal)
}

export async function tagWarningsOf(given: McpOptions, signal: AbortSignal): Promise<string[]> {
  await using node = await clientOf(given, signal)
  return await tagWarnings(node, given.limits.tags, signal)
}

/** Tells the model what is wrong with a tool's input, if anything is. */
export function faultOfInput(tool: string, input: unknown): string | undefined {
  const error = tool === SESSION_TOOL ? undefined : toolDefinitions[tool as ToolName].input.safeParse(input).error
  return error && z.prettifyError(error)
}
