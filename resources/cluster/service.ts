/** Runs one server of the local cluster as a child process that tests can kill, pause and restart. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { findProgram } from '../../tests/kit/programs.ts'

export interface Service {
  readonly running: boolean
  readonly pid: number | undefined
  /** Starts the server on the same ports and files, unless it is running. Resolves once it answers. */
  start(): Promise<void>
  /** Shuts the server down cleanly. */
  stop(): Promise<void>
  /** Ends the server without letting it save anything. */
  kill(): Promise<void>
  /** Kills the server and starts it again. */
  restart(): Promise<void>
  /** Freezes the server. Its connections stay open. */
  pause(): void
  resume(): void
  /** Everything that the server has printed. */
  log(): string
}

export interface ServiceOptions {
  readonly program: string
  readonly args: readonly string[]
  readonly logFile: string
  readonly cwd: string
  readonly env?: Readonly<Record<string, string>>
  readonly user?: { uid: number; gid: number } | undefined
  readonly signals?: { stop: NodeJS.Signals; kill: NodeJS.Signals }
  /** Polled until it returns true. A rejection counts as false. */
  ready(): Promise<boolean>
}

const START_TIMEOUT = 120_000
const STOP_TIMEOUT = 20_000

const alive = new Set<() => void>()
process.on('exit', () => {
  for (const end of alive) end()
})

export function createService(options: ServiceOptions): Service {
  const { program, args, logFile, cwd, user, signals = { stop: 'SIGTERM', kill: 'SIGKILL' } } = options
  let child: ChildProcess | undefined
  let paused: number[] = []
  const log = (): string => readFileSync(logFile, 'utf8')
  const resume = (): void => {
    for (const pid of paused.splice(0)) signalIfAlive(pid, 'SIGCONT')
  }
  const send = (signal: NodeJS.Signals): void => {
    child?.kill(signal)
    resume()
  }
  const killNow = (): void => send(signals.kill)
  async function end(signal: NodeJS.Signals): Promise<void> {
    if (!child) return
    const exited = once(child, 'exit')
    const timer = setTimeout(() => send('SIGKILL'), STOP_TIMEOUT)
    send(signal)
    await exited
    clearTimeout(timer)
  }
  async function start(): Promise<void> {
    if (child) return
    const output = openSync(logFile, 'a', 0o600)
    const env = { ...inheritedEnvironment(), ...options.env }
    // Detached, so that Ctrl-C reaches only this process, which stops the servers in order.
    child = spawn(program, args, { cwd, env, ...user, detached: true, stdio: ['ignore', output, output] })
    closeSync(output)
    const gone = (): void => {
      child = undefined
      alive.delete(killNow)
    }
    child.once('exit', gone).once('error', gone)
    alive.add(killNow)
    try {
      await until('it answers', async () => {
        if (!child) throw new Error('It exited.')
        return await options.ready().catch(() => false)
      })
    } catch (cause) {
      await end(signals.kill)
      throw new Error(`${program} did not start. Its last output:\n${log().slice(-3000)}`, { cause })
    }
  }
  return {
    get running() {
      return child !== undefined
    },
    get pid() {
      return child?.pid
    },
    start,
    stop: () => end(signals.stop),
    kill: () => end(signals.kill),
    async restart() {
      await end(signals.kill)
      await start()
    },
    pause() {
      if (!child?.pid) throw new Error(`${program} is not running.`)
      child.kill('SIGSTOP')
      paused = [child.pid, ...childrenOf(child.pid)]
      for (const pid of paused) signalIfAlive(pid, 'SIGSTOP')
    },
    resume,
    log,
  }
}

/** Leaves out the caller's settings and credentials, which could point a server at something outside the cluster. */
export const inheritedEnvironment = (): Record<string, string> => ({ PATH: process.env['PATH'] ?? '', LANG: 'C.UTF-8' })

function childrenOf(pid: number): number[] {
  const { stdout } = spawnSync('ps', ['-A', '-o', 'pid=,ppid='], { encoding: 'utf8' })
  const rows = (stdout ?? '').split('\n').map((line) => line.trim().split(/\s+/).map(Number))
  return rows.flatMap(([own, parent]) => (own && parent === pid ? [own] : []))
}

function signalIfAlive(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}

export async function until(condition: string, holds: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + START_TIMEOUT
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`Timed out waiting until ${condition}.`)
    await delay(100)
  }
}

export async function answersOk(url: string): Promise<boolean> {
  const response = await fetch(url, { signal: AbortSignal.timeout(5000) })
  await response.body?.cancel()
  return response.ok
}

const handedOut = new Set<number>()

/**
 * A free loopback port below the range that the system gives to outgoing connections, so that it is still free when its
 * server restarts.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = 12_000 + Math.floor(Math.random() * 20_000)
    if (handedOut.has(port)) continue
    const server = createServer().listen(port, '127.0.0.1')
    try {
      await once(server, 'listening')
    } catch {
      continue
    }
    handedOut.add(port)
    await once(server.close(), 'close')
    return port
  }
}

export function programPath(name: string): string {
  const path = findProgram(name)
  if (!path) throw new Error(`${name} is not installed.`)
  return path
}
