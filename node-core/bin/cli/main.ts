/** Runs one command line as this process. */
import { setMaxListeners } from 'node:events'
import { commands, topics } from '../commands/index.ts'
import { type ExitCode, parseLine } from './arguments.ts'
import { createContext } from './context.ts'
import { helpOf, overview } from './help.ts'
import { findVersion } from './installed.ts'
import { fail } from './outcome.ts'
import { standardInput } from './standard-input.ts'
import { createTerminal } from './terminal.ts'

/** Sets the exit code. `folder` is the directory of the entry point. */
export async function main(folder: string): Promise<void> {
  const stopping = new AbortController()
  setMaxListeners(0, stopping.signal)
  let asked: number | undefined
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(signal, () => {
      // A repeated signal forces an exit, which is safe for the store. Signals within one second count as one request.
      if (asked !== undefined && performance.now() - asked > 1000) process.exit(130)
      asked ??= performance.now()
      stopping.abort()
    })
  }
  // The reader may close the pipe early, as in `vivim list | head`.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1))

  process.exitCode = await run(process.argv.slice(2), folder, stopping.signal)
  // An unfinished WebRTC handshake can leave a native handle that keeps the process alive after everything is closed.
  setInterval(() => process.stdout.writableLength + process.stderr.writableLength === 0 && process.exit(), 2000).unref()
}

async function run(args: readonly string[], folder: string, signal: AbortSignal): Promise<ExitCode> {
  const input = standardInput()
  const terminalFor = (json: boolean) =>
    createTerminal(
      { input, output: process.stdout, errors: process.stderr },
      { json, environment: process.env, monotonic: () => performance.now() },
    )
  let terminal = terminalFor(args.includes('--json'))
  try {
    const parsed = parseLine(args, commands)
    if (parsed.kind !== 'run') {
      terminal.print(parsed.kind === 'help' ? (parsed.topic ? helpOf(parsed.topic) : overview(topics)) : findVersion(folder))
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
