/**
 * Runs the built `vivim` command in separate processes. A temporary folder stands for the machine, with its own home,
 * configuration, sockets and data, and no system keychain.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { stopBackground } from '../../../node-core/bin/client/stop.ts'
import { compileCache } from '../compile-cache.ts'
import { NO_MAIL_RELAY } from '../mail/no-relay.ts'
import { soak } from '../soak.ts'
import { NO_LINK_DIRECTORY } from '../social/no-link-directory.ts'
import { PASSPHRASE, writeQuickKeychain } from './quick-keychain.ts'
import { type Started, startWarm } from './warm-process.ts'

const currentProgram = join(import.meta.dirname, '../../../out/node/vivim.js')
const linkPattern = /http:\/\/127\.0\.0\.1:\d+\/#link=[A-Za-z0-9_-]{43}/
/** A command that runs longer than this many milliseconds is killed. */
const timeoutMs = 300_000

export interface CommandResult {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
  // biome-ignore lint/suspicious/noExplicitAny: a test reads what it expects.
  json(): any
}
export interface RunOptions {
  /** Written to the command's standard input. */
  readonly input?: Uint8Array | string
  /** A working folder to use instead of the machine's. */
  readonly cwd?: string
  /** A data directory to use instead of the machine's. */
  readonly data?: string
  /** A passphrase file to use instead of the machine's, or null for none. */
  readonly passphraseFile?: string | null
}

export interface Serving extends AsyncDisposable {
  readonly child: Started
  /** The sign-in link that it printed when it was ready; works once. */
  readonly link: string
  /** `http://127.0.0.1:<port>` */
  readonly origin: string
  /** Everything that it printed so far. */
  output(): string
  /** Stops the node, and returns its exit code. */
  stop(): Promise<number | null>
  /** Kills the node, like a power cut. */
  kill(): Promise<void>
}

export interface ServedRole {
  readonly url: string
  /** The relay's multiaddrs. */
  readonly addresses: readonly string[]
  /** Everything that it printed, apart from the document with its own addresses. */
  output(): string
}

export interface Machine extends AsyncDisposable {
  /** The folder that holds all of this machine's files. */
  readonly folder: string
  readonly data: string
  readonly passphraseFile: string
  /** False if it runs another build's `program`. */
  readonly current: boolean
  /** The variables that commands are run with. */
  readonly environment: Record<string, string>
  /** The full command line, with the machine's data directory and passphrase, for a caller that starts the process. */
  line(args: readonly string[], options?: RunOptions): string[]
  /** Starts a command and leaves it to the caller. */
  start(args: readonly string[], options?: RunOptions): ChildProcess
  /** Runs a command to its end. */
  vivim(args: readonly string[], options?: RunOptions): Promise<CommandResult>
  /** Runs a command, and throws unless it exits with 0. */
  done(args: readonly string[], options?: RunOptions): Promise<CommandResult>
  /** Starts the node and waits for its link; `more` are further options of `vivim serve`. */
  serve(more?: readonly string[], options?: RunOptions): Promise<Serving>
  /** Starts a relay or an edge, which has no account. It runs until the machine is disposed of. */
  serveRole(roles: string, more?: readonly string[]): Promise<ServedRole>
}

export interface MachineOptions {
  /** Wraps each command line, for example to run it in a network namespace. */
  readonly place?: (line: readonly string[]) => string[]
  /** Starts without a data folder, and so without the fast test keychain. */
  readonly bare?: boolean
  /** The `vivim.js` of another build. */
  readonly program?: string
  /** See {@link warmMachine}. */
  readonly warm?: boolean
}

/**
 * Like {@link newMachine}, but its commands and nodes run in processes that earlier ones have left, which is several times
 * cheaper. Use it unless the process is the subject: its start, memory, signals, or a variable that Node reads only once.
 * `start`, a command with `input`, and a soak run still get new processes.
 */
export const warmMachine = (options?: Pick<MachineOptions, 'bare'>): Promise<Machine> => newMachine({ ...options, warm: !soak })

/** A machine on which no node has run yet. Disposing of it stops its processes and removes its files. */
export async function newMachine({
  place = (line) => [...line],
  bare = false,
  program = currentProgram,
  warm = false,
}: MachineOptions = {}): Promise<Machine> {
  const folder = await mkdtemp(join(tmpdir(), 'vivim-machine-'))
  const data = join(folder, 'data')
  const passphraseFile = join(folder, 'passphrase')
  await writeFile(passphraseFile, PASSPHRASE, { mode: 0o600 })
  if (!bare) await writeQuickKeychain(data, PASSPHRASE)
  const home = join(folder, 'home')
  const runtime = join(folder, 'run')
  const temporary = join(folder, 'tmp')
  for (const path of [home, runtime, temporary]) await mkdir(path, { mode: 0o700 })
  const { PATH = '', SystemRoot } = process.env
  const environment: Record<string, string> = {
    ...compileCache,
    PATH,
    HOME: home,
    TMPDIR: temporary,
    TEMP: temporary,
    TMP: temporary,
    USERPROFILE: home,
    APPDATA: join(home, 'roaming'),
    LOCALAPPDATA: join(home, 'local'),
    XDG_RUNTIME_DIR: runtime,
    VIVIM_DEFAULT_MAIL_RELAYS: NO_MAIL_RELAY,
    VIVIM_LINK_DIRECTORY: NO_LINK_DIRECTORY,
    ...(SystemRoot === undefined ? {} : { SystemRoot }),
  }
  const children = new Set<Started>()
  function tracked<Child extends Started>(child: Child): Child {
    children.add(child)
    child.once('exit', () => children.delete(child))
    return child
  }

  const line: Machine['line'] = (args, { data: other = data, passphraseFile: file = passphraseFile } = {}) => [
    process.execPath,
    program,
    ...args,
    '--data',
    other,
    ...(file === null ? [] : ['--passphrase-file', file]),
  ]
  function start(
    args: readonly string[],
    options: RunOptions | undefined,
  ): ChildProcess & { stdout: Readable; stderr: Readable } {
    const [command = '', ...words] = place(line(args, options))
    const child = spawn(command, words, { env: environment, cwd: options?.cwd ?? folder, stdio: ['pipe', 'pipe', 'pipe'] })
    child.stdin.on('error', () => {}) // a command that does not read its input ends without it
    child.stdin.end(options?.input)
    return tracked(child)
  }
  const run = (args: readonly string[], options?: RunOptions): Started =>
    warm && options?.input === undefined
      ? tracked(startWarm(line(args, options).slice(1), environment, options?.cwd ?? folder))
      : start(args, options)
  const vivim: Machine['vivim'] = async (args, options) => {
    const child = run(args, options)
    const texts = { stdout: '', stderr: '' }
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (text: string) => (texts[name] += text))
    const timer = setTimeout(() => child.kill('SIGKILL'), timeoutMs)
    await once(child, 'close')
    clearTimeout(timer)
    return { code: child.exitCode, ...texts, json: () => JSON.parse(texts.stdout) }
  }
  return {
    folder,
    data,
    passphraseFile,
    current: program === currentProgram,
    environment,
    line,
    start,
    vivim,
    async done(args, options) {
      const ran = await vivim(args, options)
      if (ran.code !== 0) throw new Error(`vivim ${args.join(' ')} ended with ${ran.code}:\n${ran.stdout}${ran.stderr}`)
      return ran
    },
    async serve(more = [], options) {
      const child = run(['serve', '--port', '0', ...more], options)
      let output = ''
      const link = await new Promise<string>((resolve, reject) => {
        for (const stream of [child.stdout, child.stderr]) {
          stream.setEncoding('utf8').on('data', (text: string) => {
            output += text
            const printed = linkPattern.exec(output)?.[0]
            if (printed) resolve(printed)
          })
        }
        child.once('error', reject)
        child.once('close', (code) => reject(new Error(`The node ended with ${code} before it was ready:\n${output}`)))
      })
      const end = (signal: 'SIGTERM' | 'SIGKILL') => ended(child, signal)
      const stop = async () => {
        await end('SIGTERM')
        return child.exitCode
      }
      return {
        child,
        link,
        origin: new URL(link).origin,
        output: () => output,
        stop,
        kill: () => end('SIGKILL'),
        [Symbol.asyncDispose]: async () => void (await stop()),
      }
    },
    serveRole(roles, more = []) {
      const child = start(['serve', '--role', roles, '--port', '0', '--json', ...more], undefined)
      let stdout = ''
      let stderr = ''
      let ready = false
      return new Promise((resolve, reject) => {
        child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
        child.stdout.setEncoding('utf8').on('data', (text: string) => {
          stdout += text
          if (ready || !stdout.endsWith('}\n')) return
          ready = true
          resolve({ addresses: [], ...JSON.parse(stdout), output: () => stdout + stderr })
          stdout = ''
        })
        child.once('close', (code) => reject(new Error(`It ended with ${code} before it was ready:\n${stdout}${stderr}`)))
      })
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([...children].map((child) => ended(child, 'SIGTERM')))
      await stopBackground(data)
      // The browser of an app that ran there may still be writing.
      await rm(folder, { recursive: true, force: true, maxRetries: 5 })
    },
  }
}

async function ended(child: Started, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null || child.pid === undefined) return
  const end = once(child, 'exit')
  child.kill(signal)
  const timer = setTimeout(() => child.kill('SIGKILL'), 60_000)
  await end
  clearTimeout(timer)
}
