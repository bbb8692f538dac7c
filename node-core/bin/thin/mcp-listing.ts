/** The description and tool list of `vivim mcp`, taken from the server that the node runs at `/mcp`. The bundle holds the result as data. */
import { Client, InMemoryTransport, SUPPORTED_PROTOCOL_VERSIONS } from '@modelcontextprotocol/client'
import { createMcpServer } from '../../assistants/tools/mcp-server.ts'
import { isSharedTool, type ToolName } from '../../assistants/tools/tool-definitions.ts'
import { agentClients } from '../../contract/api/library/agents.ts'
import { hasSessions } from '../cli/imports/last-session.ts'

const [near, far] = InMemoryTransport.createLinkedPair()
await createMcpServer('', ['read', 'write'], true, async () => ({})).connect(far)
const client = new Client({ name: 'listing', version: '' })
await client.connect(near)
const { tools } = await client.listTools()

export const mcpListing = {
  instructions: client.getInstructions(),
  /** The newest is first. */
  protocolVersions: SUPPORTED_PROTOCOL_VERSIONS,
  tools,
  sharedTools: tools.map(({ name }) => name).filter((name) => isSharedTool(name as ToolName)),
  clients: agentClients as readonly string[],
  clientsWithSessions: agentClients.filter(hasSessions) as readonly string[],
}
await client.close()
