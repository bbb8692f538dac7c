/** Starts VIVIM's MCP server the way each agent program does, and checks that it reaches the library. */

import type { ConfiguredServer } from '../../../assistants/setup/server-entry.ts'
import type { Config } from '../../../config/config.ts'
import { type AgentClient, agentNames } from '../../../contract/api/library/agents.ts'
import { catalogue } from '../../../contract/errors.ts'
import { isObject } from '../../../util/is-object.ts'
import { oneLine } from '../../cli/format.ts'
import type { Finding } from './doctor-proxy.ts'

const TIMEOUT_MS = 60_000
/** A program that was started from the desktop has none of the shell's settings for VIVIM. */
const isPassedOn = (name: string): boolean => !/^(?:VIVIM_|CREDENTIALS_DIRECTORY$)/.test(name)

/** Returns why a search failed, if it did. */
export async function tryServer({ entry, line: [command = '', ...args] }: ConfiguredServer, version: string) {
  // The bundler drops a library's unused exports only if each import is destructured directly.
  const { Client } = await import('@modelcontextprotocol/client')
  const { StdioClientTransport } = await import('@modelcontextprotocol/client/stdio')
  const own = entry['env'] ?? entry['environment']
  const variables = [
    ...Object.entries(process.env).filter(([name]) => isPassedOn(name)),
    ...Object.entries(isObject(own) ? own : {}),
  ]
  const env = Object.fromEntries(variables.map(([name, value]) => [name, String(value)]))
  const transport = new StdioClientTransport({ command, args, env, stderr: 'pipe' })
  let errors = ''
  transport.stderr?.on('data', (text) => (errors = (errors + String(text)).slice(0, 300)))
  const client = new Client({ name: 'vivim doctor', version })
  try {
    await client.connect(transport, { timeout: TIMEOUT_MS })
    const call = { name: 'search', arguments: { query: 'vivim', limit: 1 } }
    const { isError, content } = await client.callTool(call, { timeout: TIMEOUT_MS })
    return isError ? String((content as { text?: string }[])[0]?.text) : undefined
  } catch (error) {
    return errors.trim() || (error instanceof Error ? error.message : String(error))
  } finally {
    await client.close()
  }
}

/** Checks the programs that are set up for this data directory. The caller must not have the store open. */
export async function checkAgents(config: Config, clients: readonly AgentClient[]): Promise<Finding[]> {
  const { configuredServer, serverLists, takeOption } = await import('../../../assistants/setup/server-entry.ts')
  const findings: Finding[] = []
  for (const client of clients)
    for (const list of serverLists(config.agentFolders, client)) {
      // A file that setup cannot read holds no entry that it knows of.
      const server = await configuredServer(list).catch(() => undefined)
      if (!server || takeOption(server.options, '--data').value !== config.dataDirectory) continue
      const failure = await tryServer(server, config.version)
      const name = agentNames[client]
      const remedy = failure?.includes(catalogue['passphrase-needed'].title)
        ? `Nobody can type the passphrase there. Run “vivim start”, or: vivim setup ${client} --passphrase-file FILE`
        : `If you have moved VIVIM, run: vivim setup ${client}`
      findings.push(
        failure === undefined
          ? { ok: true, what: `${name} reaches the library.` }
          : { ok: false, what: `${name} does not reach the library: ${oneLine(failure)}`, remedy },
      )
    }
  return findings
}
