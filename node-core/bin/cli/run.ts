/** Parses a command line and runs its command. */
import { sandboxError } from '../../adapters/confinement.ts'
import type { LocalEndpoint } from '../../app/local-endpoint.ts'
import { dataDirectoryOf } from '../../config/folders.ts'
import { toProblem, VivimError } from '../../contract/errors.ts'
import { loadCommands } from '../commands/load.ts'
import { allCommandsText, overviewText } from '../commands/overview.ts'
import { type CommandReply, type CommandRequest, forwardingOf } from '../thin/forward.ts'
import { type ExitCode, parseLine } from './arguments.ts'
import { createContext } from './context.ts'
import { commandEndpoint, runCollected, type Surroundings } from './endpoint.ts'
import { helpOf } from './help.ts'
import { findVersion } from './installed.ts'
import { fail } from './outcome.ts'
import { standardInput } from './standard-input.ts'
import { createTerminal } from './terminal.ts'

export async function run(args: readonly string[], folder: string, signal: AbortSignal): Promise<ExitCode> {
  const input = standardInput()
  try {
    const streams = { input, output: process.stdout, errors: process.stderr }
    return await runnerIn(folder)(args, signal, { streams, environment: process.env })
  } finally {
    // An open stdin would keep the process alive.
    input.unref?.()
  }
}

/** Lets a node run the command lines of thin clients. */
export const endpointIn = (folder: string): LocalEndpoint => commandEndpoint(runnerIn(folder))

/** Runs in this process what the node has declined. */
export const runRequest = (request: CommandRequest, folder: string, signal: AbortSignal): Promise<CommandReply> =>
  runCollected(runnerIn(folder), request, signal)

function runnerIn(folder: string) {
  return async (
    args: readonly string[],
    signal: AbortSignal,
    { streams, environment, host }: Surroundings,
  ): Promise<ExitCode> => {
    const terminalFor = (json: boolean) => createTerminal(streams, { json, environment, monotonic: () => performance.now() })
    let terminal = terminalFor(args.includes('--json'))
    let data: string | undefined
    try {
      if (host && !forwardingOf(args)) throw new VivimError('forbidden')
      const parsed = parseLine(args, await loadCommands(args))
      if (parsed.kind !== 'run') {
        if (parsed.kind === 'help') terminal.print(parsed.topic ? helpOf(parsed.topic) : overviewText)
        else terminal.print(parsed.kind === 'version' ? findVersion(folder) : allCommandsText)
        return 0
      }
      const { command, given } = parsed
      // A relative path would lead elsewhere from the node's working folder.
      const globals = host ? { ...parsed.globals, data: host.dataDirectory } : parsed.globals
      terminal = terminalFor(globals.json)
      data = dataDirectoryOf(globals.data, environment)
      const endpoint = endpointIn(folder)
      return await command.run(given, createContext({ terminal, globals, environment, signal, folder, host, endpoint }))
    } catch (error) {
      // A sandbox also blocks the socket and the keychain, so a command can fail in any of these ways.
      const mayBeSandbox = /^(?:internal|unavailable|storage-|store-locked|keychain-unavailable)/.test(toProblem(error).code)
      return fail((mayBeSandbox && data && sandboxError(data)) || error, terminal)
    }
  }
}
