/** The MCP server of `vivim mcp`. It lists its tools without the node, and passes each call to the node. */
import { setTimeout as wait } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { switchedCircles } from '../../assistants/tools/circles.ts'
import { attempt } from '../../contract/attempt.ts'
import { isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import { createLock } from '../../util/lock.ts'
import { findVersion } from '../cli/installed.ts'
import { standardInput } from '../cli/standard-input.ts'
import type { Streams } from '../cli/terminal.ts'
import { knownFolder } from '../cli/working-folder.ts'
import type { Place } from '../client/place.ts'
import { reachNode, repeatIfLost } from '../client/start.ts'
import { serveJsonRpc } from './json-rpc.ts'
import { type McpOptions, PROJECTS_PATH, SESSION_TOOL, TOOL_CALLS_PATH, type ToolCall } from './mcp-calls.ts'
import { mcpListing } from './mcp-listing.ts'
import { type Connection, connectToNode, send } from './request.ts'
import { hasStore, isCluster, usesNetwork } from './settings.ts'

/** The list of tools waits this long for a running node's answer. */
const LIST_WAIT_MS = 300

const sessionTool = {
  name: SESSION_TOOL,
  title: 'Draft a share of this session',
  description: 'Saves this session to the user’s library and drafts a share of it. Nothing is sent until the user confirms it.',
  inputSchema: { type: 'object', properties: {} },
  annotations: { readOnlyHint: false, destructiveHint: false, openWorldHint: false },
}

const [text, texts, flag] = [{ type: 'string' }, { type: 'string', multiple: true }, { type: 'boolean' }] as const
const options = {
  'data': text,
  'passphrase-file': text,
  'client': text,
  'reads': text,
  'tag': texts,
  'project': texts,
  'write': flag,
  'show-secrets': flag,
} as const

/** Serves the usual command lines. Undefined for any other, which the whole command checks. */
export async function runThinMcp(place: Place, args: readonly string[], signal: AbortSignal): Promise<0 | undefined> {
  const values = attempt(() => parseArgs({ args: args.slice(1), options }).values)
  if (!values || isCluster(place)) return undefined
  const { write = false, client, reads, tag: tags = [], project: projects = [] } = values
  const areNames = (names: string[]): boolean => names.length <= 20 && names.every((name) => name.trim() && name.length <= 200)
  if (!areNames(tags) || !areNames(projects) || (client !== undefined && !mcpListing.clients.includes(client))) return undefined
  if (reads !== undefined && reads !== 'sessions' && reads !== 'all') return undefined
  const limits = { reads, tags, projects, showSecrets: values['show-secrets'] } as const
  const streams = { input: standardInput(), output: process.stdout, errors: process.stderr }
  return await serveMcp({ place, write, client, limits, circles: [] }, streams, signal)
}

async function callTool(given: McpOptions, call: ToolCall, signal: AbortSignal): Promise<string> {
  const { place, account, limits, circles, open } = given
  if (open || circles.length > 0 || call.tool === SESSION_TOOL)
    return JSON.stringify(await (await import('./mcp-client.ts')).callWithClient(given, call, signal))
  return await send(await reachNode(place, signal), {
    path: TOOL_CALLS_PATH,
    body: { ...limits, ...call },
    account,
    signal,
  })
}

export async function serveMcp(given: McpOptions, { input, output, errors }: Streams, stopping: AbortSignal): Promise<0> {
  const { place, account, write, client = '', circles, limits, open } = given
  const { instructions, protocolVersions, sharedTools, clientsWithSessions } = mcpListing
  const ended = new AbortController()
  const signal = AbortSignal.any([stopping, ended.signal])
  const exclusive = createLock()
  const isLimited = limits.tags.length + limits.projects.length > 0
  // Codex leaves a slow server out of its first request, and not every client asks for the tools again. So anyone who uses the
  // network may have a team. Each call checks the switch.
  let mayShare = circles.length > 0 || (!isLimited && usesNetwork(place))
  let isListed = false
  const listed = () =>
    [...mcpListing.tools, ...(clientsWithSessions.includes(client) ? [sessionTool] : [])].filter(
      ({ name, annotations }) => (write || annotations?.readOnlyHint) && (mayShare || !sharedTools.includes(name)),
    )
  /** Adds a team's tools if a project's page has opened its circle to assistants. The first call reports a failure. */
  async function askNode(node: Connection | undefined): Promise<void> {
    if (!node || mayShare || isLimited) return void node?.socket.destroy()
    const { items } = JSON.parse(await send(node, { path: PROJECTS_PATH, account, signal }))
    if (switchedCircles(items).length === 0) return
    mayShare = true
    if (isListed) output.write(`${JSON.stringify({ jsonrpc: '2.0', method: 'notifications/tools/list_changed' })}\n`)
  }
  const running = connectToNode(place).catch(() => undefined)
  let nodeAsked = running.then(askNode).catch(() => {})
  let name = 'vivim mcp'
  let isStarted = false
  let areTagsChecked = limits.tags.length === 0

  /** The warnings are for the user, so they go to standard error and not to the model. A tool call reports a failure. */
  async function checkTagsOnce(): Promise<void> {
    if (areTagsChecked) return
    areTagsChecked = true
    const { tagWarningsOf } = await import('./mcp-client.ts')
    for (const line of await tagWarningsOf(given, signal).catch(() => [])) errors.write(`${line}\n`)
  }
  // Without a running node, the check waits for the first call that succeeds.
  void running.then((node) => node && exclusive(checkTagsOnce))

  /** So that the first call need not wait. That call reports a failure. */
  function startNodeOnce(): void {
    if (isStarted || open || !hasStore(place)) return
    isStarted = true
    nodeAsked = nodeAsked
      .then(async () => void ((await running) ?? (await askNode(await reachNode(place, signal)))))
      .catch(() => {})
  }

  /** A failure is a result that the model can read, not a protocol error. */
  async function reply({ name: asked, arguments: input = {} }: Record<string, unknown>): Promise<object> {
    if (sharedTools.includes(String(asked))) {
      startNodeOnce()
      await nodeAsked
    }
    const tool = listed().find((one) => one.name === asked)
    try {
      if (!tool) throw new VivimError('not-found', `There is no tool “${String(asked).slice(0, 60)}”.`)
      const folder = ['save_snippet', 'read_memory'].includes(tool.name) ? knownFolder() : undefined
      const call: ToolCall = { name, scopes: write ? ['read', 'write'] : ['read'], tool: tool.name, input, folder }
      const once = () => callTool(given, call, signal)
      const text = await exclusive(() => (tool.annotations?.readOnlyHint ? repeatIfLost(once) : once()))
      await exclusive(checkTagsOnce)
      return { content: [{ type: 'text', text }] }
    } catch (error) {
      const { title, detail = '' } = toProblem(error)
      const fault = tool && isVivimError(error, 'bad-request') && (await import('./mcp-client.ts')).faultOfInput(tool.name, input)
      return { isError: true, content: [{ type: 'text', text: `${title} ${fault || detail}`.trim() }] }
    }
  }

  await serveJsonRpc(
    {
      'initialize'({ protocolVersion, clientInfo }) {
        name =
          String((clientInfo as { name?: unknown } | undefined)?.name ?? '')
            .trim()
            .slice(0, 200) || name
        return {
          protocolVersion: protocolVersions.find((one) => one === protocolVersion) ?? protocolVersions[0],
          capabilities: { tools: { listChanged: true } },
          serverInfo: { name: 'vivim', version: findVersion(place.programFolder) },
          instructions,
        }
      },
      'ping': () => ({}),
      async 'tools/list'() {
        await Promise.race([nodeAsked, wait(LIST_WAIT_MS, undefined, { ref: false })])
        isListed = true
        // The answer goes out first.
        setImmediate(startNodeOnce)
        return { tools: listed() }
      },
      'tools/call': reply,
    },
    input,
    output,
    signal,
  )
  isStarted = true
  ended.abort()
  return 0
}
