/** Runs a tunnel's external program, which never outlives the node. */
import { spawn } from 'node:child_process'
import { addAbortListener, once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Writable } from 'node:stream'
import { TunnelError } from '../../ports/tunnel.ts'
import { locateProgram } from './locate.ts'

export interface Program {
  readonly name: string
  readonly args: readonly string[]
  /** Added to the node's environment. */
  readonly env?: Readonly<Record<string, string>>
  /** Completes “<name> is not installed. …”. */
  readonly install: string
  /** The program is expected to end, so exit code 0 is a success. */
  readonly finishes?: boolean
  /** Called for each line of output. Returns true if the line may explain a later exit. */
  onLine(line: string): boolean
  /** The remedy, which ends the message after an exit. */
  advice(lastLine: string): string
}

const KILL_AFTER_MS = 5000

/**
 * Stops the program when descriptor 3 closes, as it does if the node is killed. An orphan would keep forwarding the public
 * address to a port that another program may take. Arguments pass through "$@" and are never parsed by the shell. The longer PATH
 * is for programs that this one starts, such as a ProxyCommand.
 */
const WATCHDOG = `PATH="$PATH:/usr/local/bin:/opt/homebrew/bin:/usr/sbin"
(read -r _ <&3 || kill $$) >/dev/null 2>&1 &
exec "$@" 3<&-`

/** Resolves once the program has stopped after `signal` aborted. Rejects with a `TunnelError` if it exits before that. */
export async function runProgram(program: Program, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return
  const { name, args, install, onLine, advice } = program
  const env = { ...process.env, ...program.env }
  const path = locateProgram(name)
  if (!path) throw new TunnelError('program-missing', `${name} is not installed. ${install}`)
  // On Windows, libuv puts children in a job object that ends with the parent.
  const child =
    process.platform === 'win32'
      ? spawn(path, args, { env, stdio: ['ignore', 'pipe', 'pipe'], windowsHide: true })
      : spawn('/bin/sh', ['-c', WATCHDOG, 'sh', path, ...args], { env, stdio: ['ignore', 'pipe', 'pipe', 'pipe'] })
  const watchdog = (child.stdio[3] as Writable | undefined)?.on('error', () => {})
  let lastLine = ''
  for (const input of [child.stdout, child.stderr])
    if (input)
      createInterface({ input }).on('line', (line) => {
        if (onLine(line) && line.trim()) lastLine = line.trim().slice(0, 300)
      })
  child.once('exit', () => {
    watchdog?.end('\n')
    // A grandchild, such as a ProxyCommand, may hold the pipes open.
    setTimeout(() => child.stdio.map((pipe) => pipe?.destroy()), 1000).unref()
  })
  using _listener = addAbortListener(signal, () => {
    child.kill()
    setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS).unref()
  })
  const [code, killedBy] = await once(child, 'close').catch((error: Error) => {
    lastLine = error.message
    return []
  })
  if (signal.aborted || (program.finishes && code === 0)) return
  const cause = lastLine || (killedBy ? `It got the signal ${killedBy}` : `Its exit code was ${code}`)
  throw new TunnelError('connection', `${name} stopped. ${cause.replace(/\.?$/, '.')} ${advice(lastLine)}`)
}
