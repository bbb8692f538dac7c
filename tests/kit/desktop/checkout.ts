/** A user with an empty home folder and a copy of this checkout, whose Electron is the stand-in. For tests of `npm start` on Linux. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { vi } from 'vitest'
import { attempt } from '../../../node-core/contract/attempt.ts'
import { blankElectron } from '../../../resources/package/blank-electron.mjs'
import { lockedPackage } from '../../../resources/package/lock.mjs'
import { standIn } from '../../electron/launch.ts'
import { NO_MAIL_RELAY } from '../mail/no-relay.ts'
import { longPoll } from '../nodes/paired-nodes.ts'
import { NO_LINK_DIRECTORY } from '../social/no-link-directory.ts'

const root = join(import.meta.dirname, '../../..')
const SOURCES = ['node-core', 'main', 'preload', 'renderer', 'resources', 'out', 'tests/kit']
const FILES = ['package.json', 'package-lock.json', 'electron.vite.config.ts', 'LICENSE']

/** An app's state, as `tests/electron/program.child.ts` writes it. */
export interface RunningApp {
  pid: number
  executable: string
  endpoint: string
  windows: { target: string; visible: boolean }[]
  dialogs: { options: { detail?: string } }[]
}

/** Electron's download, with a script for its executable. The script's comment holds the fuses that packaging sets. */
async function electronDist(electron: string): Promise<void> {
  const dist = join(electron, 'dist')
  blankElectron(dist, lockedPackage('electron').version)
  const { environment } = await standIn({ headless: true })
  const variables = Object.entries(environment).map(([name, value]) => `${name}='${value}'`)
  const program = `'${process.execPath}' --disable-warning=ExperimentalWarning '${join(root, 'tests/electron/program.child.ts')}'`
  const fuses = readFileSync(join(dist, 'electron'), 'latin1')
  writeFileSync(join(dist, 'electron'), `#!/bin/sh\n# ${fuses}\nexec env ${variables.join(' ')} ${program} "$0" "$@"\n`)
  chmodSync(join(dist, 'electron'), 0o755)
  writeFileSync(join(electron, 'path.txt'), 'electron')
}

export async function userWithCheckout(folder: string) {
  const [checkout, home, temporary] = ['checkout', 'home', 'tmp'].map((name) => join(folder, name)) as [string, string, string]
  const filter = (path: string): boolean => !/\.map$|\.test\.tsx?$/.test(path)
  for (const name of [...SOURCES, ...FILES]) cpSync(join(root, name), join(checkout, name), { recursive: true, filter })
  const modules = join(checkout, 'node_modules')
  for (const path of [modules, home, temporary]) mkdirSync(path, { mode: 0o700 })
  for (const name of readdirSync(join(root, 'node_modules')))
    if (name !== 'electron' && name !== '.cache') symlinkSync(join(root, 'node_modules', name), join(modules, name))
  cpSync(join(root, 'node_modules/electron/package.json'), join(modules, 'electron/package.json'))
  await electronDist(join(modules, 'electron'))

  const environment = {
    PATH: `${dirname(process.execPath)}:${process.env['PATH']}`,
    HOME: home,
    TMPDIR: temporary,
    XDG_RUNTIME_DIR: temporary,
    XDG_DATA_DIRS: join(folder, 'system'),
    // The stand-in opens no display.
    DISPLAY: 'none',
    VIVIM_DEFAULT_MAIL_RELAYS: NO_MAIL_RELAY,
    VIVIM_LINK_DIRECTORY: NO_LINK_DIRECTORY,
    npm_config_update_notifier: 'false',
  }
  /** `npm start` opens no window for root. */
  const asUser = (line: readonly string[]): string[] =>
    process.getuid?.() === 0 ? ['unshare', '--user', '--map-user=1000', '--map-group=1000', ...line] : [...line]
  const npm = (...args: string[]): string[] => ['npm', '--silent', '--prefix', checkout, ...args]

  /** Starts a program in a process group of its own. */
  function start(line: readonly string[]) {
    const [program = '', ...args] = asUser(line)
    const child = spawn(program, args, { cwd: home, env: environment, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
    let said = ''
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text) => (said += text))
    return {
      said: () => said,
      /** Also waits for the programs that it has started with its output. */
      ended: once(child, 'close').then(([code]) => ({ code, said })),
      kill: (signal: NodeJS.Signals = 'SIGKILL') => void attempt(() => process.kill(-Number(child.pid), signal)),
    }
  }
  const apps = (): RunningApp[] =>
    (attempt(() => readdirSync(join(temporary, 'apps'))) ?? [])
      .flatMap((name) => attempt(() => JSON.parse(readFileSync(join(temporary, 'apps', name), 'utf8'))) ?? [])
      .filter(({ pid }) => attempt(() => process.kill(pid, 0)))
  async function quit(): Promise<void> {
    for (const { pid } of apps()) process.kill(pid, 'SIGTERM')
    await vi.waitUntil(() => apps().length === 0, longPoll)
  }
  return { checkout, home, environment, asUser, npm, start, apps, quit }
}
