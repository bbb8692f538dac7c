/** `vivim mcp`: an MCP server on standard input and output. */

import { agentClients } from '../../../contract/api/library/agents.ts'
import { command } from '../../cli/arguments.ts'
import { readsOf } from '../../cli/limit-options.ts'
import { oneOf } from '../../cli/values/validators.ts'
import { accessOptions } from '../account/tokens.ts'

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
  // The usual command lines go straight to `serveMcp`.
  async run({ values, context }) {
    const { place, account, terminal, signal } = context
    const { serveMcp } = await import('../../thin/mcp.ts')
    const limits = {
      reads: readsOf(values.reads),
      tags: [...values.tag],
      projects: [...values.project],
      showSecrets: values['show-secrets'] || undefined,
    }
    const open = context.config().databaseUrl === undefined ? undefined : () => context.connect({ unattended: true })
    const { write, client, circle: circles } = values
    return await serveMcp({ place, account, write, client, limits, circles, open }, terminal.streams, signal)
  },
})
