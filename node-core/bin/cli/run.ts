/** Parses a command line and runs its command. */
import { loadCommands } from '../commands/load.ts'
import { allCommandsText, overviewText } from '../commands/overview.ts'
import { type ExitCode, parseLine } from './arguments.ts'
import { createContext } from './context.ts'
import { helpOf } from './help.ts'
import { findVersion } from './installed.ts'
import { fail } from './outcome.ts'
import { standardInput } from './standard-input.ts'
import { createTerminal } from './terminal.ts'

export async function run(args: readonly string[], folder: string, signal: AbortSignal): Promise<ExitCode> {
  const input = standardInput()
  const terminalFor = (json: boolean) =>
    createTerminal(
      { input, output: process.stdout, errors: process.stderr },
      { json, environment: process.env, monotonic: () => performance.now() },
    )
  let terminal = terminalFor(args.includes('--json'))
  try {
    const parsed = parseLine(args, await loadCommands(args))
    if (parsed.kind !== 'run') {
      if (parsed.kind === 'help') terminal.print(parsed.topic ? helpOf(parsed.topic) : overviewText)
      else terminal.print(parsed.kind === 'version' ? findVersion(folder) : allCommandsText)
      return 0
    }
    const { command, given, globals } = parsed
    terminal = terminalFor(globals.json)
    return await command.run(given, createContext({ terminal, globals, environment: process.env, signal, folder }))
  } catch (error) {
    return fail(error, terminal)
  } finally {
    // An open stdin would keep the process alive.
    input.unref?.()
  }
}
