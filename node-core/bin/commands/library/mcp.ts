/** `vivim mcp`: an MCP server on standard input and output. */

import { finished } from 'node:stream/promises'
import { setTimeout as wait } from 'node:timers/promises'
import { switchedCircles } from '../../../assistants/tools/circles.ts'
import { type ToolName, toolDefinitions } from '../../../assistants/tools/tool-definitions.ts'
import { agentClients } from '../../../contract/api/library/agents.ts'
import type { Access } from '../../../contract/api/tokens.ts'
import { command } from '../../cli/arguments.ts'
import { hasSessions, importLastSession } from '../../cli/imports/last-session.ts'
import { readsOf } from '../../cli/limit-options.ts'
import { oneOf } from '../../cli/social.ts'
import type { NodeClient } from '../../client/client.ts'
import { runningNode } from '../../client/connect.ts'
import { keepReady, openLibrary } from '../../client/standby.ts'
import { accessOptions, circlesOf } from '../account/tokens.ts'

/** Codex leaves a slowly starting server out of its first request. */
const CIRCLES_WAIT_MS = 500

export const mcpCommand = command({
  name: 'mcp',
  summary: 'lets an AI assistant search and read your library (Model Context Protocol)',
  options: {
    write: { type: 'boolean', summary: 'also lets it save snippets and draft shares' },
    client: {
      type: 'string',
      value: 'PROGRAM',
      takes: oneOf(agentClients),
      summary: 'with --write, lets it draft a share of its own session',
    },
    ...accessOptions,
  },
  examples: [
    ['mcp --tag work', 'read-only, and only conversations tagged “work”'],
    ['mcp --circle Team', 'also what your team shared, and the replies to your shares'],
  ],
  async run({ values, context }) {
    const { signal, config, terminal } = context
    const [{ createMcpServer, toolReply }, { StdioServerTransport }] = await Promise.all([
      import('../../../assistants/tools/mcp-server.ts'),
      import('@modelcontextprotocol/sdk/server/stdio.js'),
    ])
    const scopes: Access['scopes'] = values.write ? ['read', 'write'] : ['read']
    await using library = openLibrary(context, { serves: true, unattended: true })
    async function run(node: NodeClient, tool: ToolName, input: Record<string, unknown>): Promise<object> {
      const name = server.server.getClientVersion()?.name.trim().slice(0, 200) || 'vivim mcp'
      return node.call(
        'assistant.call',
        {
          name,
          scopes,
          reads: readsOf(values.reads),
          tags: [...values.tag],
          projects: [...values.project],
          circles: await circlesOf(node, values.circle, signal),
          showSecrets: values['show-secrets'] || undefined,
          tool,
          input,
        },
        signal,
      )
    }
    /**
     * Whether a project's page may have opened its circle to assistants. Not every client asks for the tools a second time, or
     * waits for the store to open. So only a running node is asked, and otherwise anyone who uses the network may have a team.
     * Each call checks the switch.
     */
    async function mayHaveSwitchedCircles(): Promise<boolean> {
      if (values.tag.length + values.project.length > 0) return false
      async function ask(): Promise<boolean | undefined> {
        const node = await runningNode(config(), context.account)
        return node && switchedCircles((await node.call('projects.list', { private: false }, signal)).items).length > 0
      }
      // A failure is reported by the first tool call.
      const answer = await Promise.race([ask().catch(() => undefined), wait(CIRCLES_WAIT_MS, undefined, { ref: false })])
      return answer ?? (config().network ?? 'off') !== 'off'
    }
    const hasCircles = values.circle.length > 0 || (await mayHaveSwitchedCircles())
    const server = createMcpServer(config().version, scopes, hasCircles, (tool, input) =>
      library.use((node) => run(node, tool, input), toolDefinitions[tool].scope === 'read'),
    )
    const { client } = values
    if (values.write && hasSessions(client))
      server.registerTool(
        'draft_session_share',
        {
          description:
            'Saves this session to the user’s library and drafts a share of it. Nothing is sent until the user confirms it.',
          annotations: { readOnlyHint: false, destructiveHint: false, openWorldHint: false },
        },
        () =>
          toolReply(() =>
            library.use(async (node) =>
              run(node, 'draft_share', { items: [(await importLastSession(node, config(), signal, client)).id] }),
            ),
          ),
      )
    const { input: requests } = terminal.streams
    await server.connect(new StdioServerTransport(requests))
    const stopKeeping = keepReady(context, library)
    await Promise.allSettled([finished(requests, { signal, writable: false })])
    stopKeeping()
    await library.release()
    await server.close()
    return 0
  },
})
