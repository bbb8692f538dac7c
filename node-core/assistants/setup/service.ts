/** The user's service that keeps VIVIM on: a systemd unit, a launchd agent, or a script in Windows' Startup folder. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { promisify } from 'node:util'
import { VivimError } from '../../contract/errors.ts'
import type { AgentHost } from '../host.ts'
import { batchFile } from './command-file.ts'
import { launcherOf } from './installed-copy.ts'
import { readSettingsFile } from './server-entry.ts'
import { fileEdit, OWN_FILE_MARK } from './settings-edits.ts'
import { writeAll } from './write-all.ts'

/** Runs a service manager's command. Throws if it fails. */
export type Run = (program: string, ...args: string[]) => Promise<unknown>

interface Manager {
  path: string
  text(line: readonly string[]): string
  /** Throws if this user has no such manager. */
  probe(): Promise<unknown>
  /** Loads the file, and starts or restarts the service. */
  start(): Promise<unknown>
  restart(): Promise<unknown>
  stop(): Promise<unknown>
}

const UNIT = 'vivim.service'
const LABEL = 'app.vivim.node.serve'
/** Without it, launchd throttles the job's CPU and disk. */
const UNTHROTTLED = '<key>ProcessType</key><string>Interactive</string>'

function systemd({ agentFolders: { config } }: AgentHost, run: Run): Manager {
  const systemctl = (...args: string[]) => run('systemctl', '--user', ...args)
  const quoted = (word: string): string => JSON.stringify(word).replaceAll('%', '%%')
  return {
    path: join(config, 'systemd', 'user', UNIT),
    // systemd refuses a program whose path has a quote, but takes such an argument.
    text: (line) => `# ${OWN_FILE_MARK}
[Unit]
Description=VIVIM
StartLimitIntervalSec=600
StartLimitBurst=5

[Service]
ExecStart=/bin/sh -c "exec \\"$$0\\" \\"$$@\\"" ${line.map((word) => quoted(word).split('$').join('$$')).join(' ')}
Environment=${quoted(`XDG_CONFIG_HOME=${config}`)}
Restart=on-failure
RestartSec=10

[Install]
WantedBy=default.target
`,
    probe: () => systemctl('show-environment'),
    async start() {
      await systemctl('enable', UNIT)
      await systemctl('reset-failed', UNIT).catch(() => {})
      await systemctl('restart', UNIT)
    },
    restart: () => systemctl('--no-block', 'try-restart', UNIT),
    stop: () => systemctl('disable', '--now', UNIT),
  }
}

function launchd({ agentFolders: { home } }: AgentHost, run: Run): Manager {
  const path = join(home, 'Library', 'LaunchAgents', `${LABEL}.plist`)
  const domain = `gui/${process.getuid?.()}`
  const stop = () => run('launchctl', 'bootout', `${domain}/${LABEL}`)
  const string = (word: string): string =>
    `<string>${word.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')}</string>`
  async function start(): Promise<unknown> {
    await stop().catch(() => {})
    // `bootout` returns before the service has ended, and until then `bootstrap` fails.
    for (let tries = 1; ; tries++, await wait(1000))
      try {
        return await run('launchctl', 'bootstrap', domain, path)
      } catch (error) {
        if (tries === 20) throw error
      }
  }
  return {
    path,
    text: (line) => `<?xml version="1.0" encoding="UTF-8"?>
<!-- ${OWN_FILE_MARK} -->
<plist version="1.0">
<dict>
  <key>Label</key>${string(LABEL)}
  <key>ProgramArguments</key><array>${line.map(string).join('')}</array>
  ${UNTHROTTLED}
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
  <key>ThrottleInterval</key><integer>300</integer>
</dict>
</plist>
`,
    probe: () => run('launchctl', 'print-disabled', domain),
    start,
    // `kickstart` would wait for the ThrottleInterval, and would not read the file again.
    async restart() {
      const before = await readSettingsFile(path)
      if (before?.includes('ProcessType') === false)
        await writeAll([{ path, before, after: before.replace('<key>RunAtLoad', `${UNTHROTTLED}\n  $&`) }])
      await start()
    },
    stop,
  }
}

/** Windows has no manager for a user's services. `vivim stop` ends the node, and the next sign-in starts it again. */
function startupFolder(host: AgentHost): Manager {
  const nothing = async (): Promise<void> => {}
  const { startup, home } = host.agentFolders
  const path = join(startup, 'vivim.cmd')
  /** Runs the script itself, so that a fault shows before the next sign-in. */
  async function start(): Promise<void> {
    const [code] = await once(spawn(`"${path}"`, { shell: true, cwd: home, stdio: 'ignore', windowsHide: true }), 'exit')
    if (code !== 0) throw new Error(`${path} ended with ${code}.`)
  }
  return { path, text: (line) => batchFile([...line, '--detach'], host), probe: nothing, start, restart: start, stop: nothing }
}

const runProgram: Run = (program, ...args) => promisify(execFile)(program, args, { timeout: 120_000 })

export function userService(host: AgentHost, run = runProgram) {
  const manager = (host.platform === 'win32' ? startupFolder : host.platform === 'darwin' ? launchd : systemd)(host, run)
  const { path } = manager
  const read = () => readSettingsFile(path).catch(() => undefined)
  const isInstalled = async (): Promise<boolean> => fileEdit(path, '').has(await read())
  return {
    path,
    isInstalled,
    canRun: (): Promise<boolean> =>
      manager.probe().then(
        () => true,
        () => false,
      ),

    /** Errors: `bad-request` if the file cannot be written, `unavailable` if the manager refuses it. */
    async install(passphraseFile: string | undefined): Promise<void> {
      const store = ['--data', host.dataDirectory, ...(passphraseFile ? ['--passphrase-file', passphraseFile] : [])]
      const line = [...launcherOf(host), 'serve', '--service', ...store]
      const [before, after] = [await read(), manager.text(line)]
      if (before !== undefined && !(await isInstalled()))
        throw new VivimError('bad-request', `${path} is a service of your own. It was not changed.`)
      await writeAll([{ path, before, after }])
      await manager.start().catch(async (cause: Error & { stderr?: string }) => {
        await writeAll([{ path, before: after, after: before }])
        throw new VivimError('unavailable', `The service did not start: ${cause.stderr?.trim() || cause.message}`, { cause })
      })
    },

    /** Moves a running service to the copy that the launcher now names. */
    async restart(): Promise<void> {
      if (await isInstalled()) await manager.restart().catch(() => {})
    },

    async remove(): Promise<void> {
      if (!(await isInstalled())) return
      // Without a manager nothing runs, and the file must still go.
      await manager.stop().catch(() => {})
      await writeAll([{ path, before: await read(), after: undefined }])
    },
  }
}
