/** `vivim mcp`: an MCP server on standard input and output. */

import { finished } from 'node:stream/promises'
import type { Access } from '../../contract/api/tokens.ts'
import { createLock } from '../../util/lock.ts'
import { command } from '../cli/arguments.ts'
import { accessOptions } from './tokens.ts'

export const mcpCommand = command({
  name: 'mcp',
  summary: 'lets an AI assistant search and read your library (Model Context Protocol)',
  options: { write: { type: 'boolean', summary: 'also lets it save snippets and draft shares' }, ...accessOptions },
  examples: [['mcp --tag work', 'read-only, and only conversations tagged “work”']],
  async run({ values, context: { signal, connect, config } }) {
    const [{ createMcpServer }, { StdioServerTransport }] = await Promise.all([
      import('../../features/assistant/mcp-server.ts'),
      import('@modelcontextprotocol/sdk/server/stdio.js'),
    ])
    const scopes: Access['scopes'] = values.write ? ['read', 'write'] : ['read']
    const exclusive = createLock()
    // One connection per call, one call at a time: an idle assistant must not hold the store's lock against the app.
    const server = createMcpServer(config().version, scopes, (tool, input) =>
      exclusive(async () => {
        await using node = await connect()
        const name: string = server.server.getClientVersion()?.name.trim().slice(0, 200) || 'vivim mcp'
        return await node.call(
          'assistant.call',
          { name, scopes, tags: [...values.tag], projects: [...values.project], tool, input },
          signal,
        )
      }),
    )
    await server.connect(new StdioServerTransport())
    await Promise.allSettled([finished(process.stdin, { signal, writable: false })])
    await exclusive.idle()
    await server.close()
    return 0
  },
})
