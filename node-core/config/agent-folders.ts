/** Where agent programs keep their files, and how they can start the `vivim` command. */

import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'
import { APP_PLACE } from '../contract/desktop/cli.ts'
import { withoutSnapFolders } from './snap.ts'

export type AgentFolders = ReturnType<typeof agentFolders>

/** Resolves each folder the way its own program does. */
export function agentFolders(env: Readonly<Record<string, string | undefined>>, platform: NodeJS.Platform) {
  const given = (name: string): string | undefined => (isAbsolute(env[name] ?? '') ? env[name] : undefined)
  const home = given(platform === 'win32' ? 'USERPROFILE' : 'HOME') ?? homedir()
  const config = (withoutSnapFolders(env)['XDG_CONFIG_HOME'] && given('XDG_CONFIG_HOME')) || join(home, '.config')
  const roaming = given('APPDATA') ?? join(home, 'AppData', 'Roaming')
  const local = given('LOCALAPPDATA') ?? join(home, 'AppData', 'Local')
  const apps = platform === 'darwin' ? join(home, 'Library', 'Application Support') : platform === 'win32' ? roaming : config
  return {
    home,
    config,
    codex: given('CODEX_HOME') ?? join(home, '.codex'),
    claudeCode: given('CLAUDE_CONFIG_DIR') ?? join(home, '.claude'),
    claudeCodeSettings: join(given('CLAUDE_CONFIG_DIR') ?? home, '.claude.json'),
    gemini: join(given('GEMINI_CLI_HOME') ?? home, '.gemini'),
    opencode: join(config, 'opencode'),
    opencodeData: join(given('XDG_DATA_HOME') ?? join(home, '.local', 'share'), 'opencode'),
    cursor: join(home, '.cursor'),
    claudeDesktop: join(apps, 'Claude'),
    /** Where Windows keeps the private files of MSIX packages. */
    windowsPackages: platform === 'win32' ? join(local, 'Packages') : undefined,
    /** Holds the copy that setup makes. No XDG variable moves it, because agents and services may not see those. */
    installation: platform === 'win32' ? join(local, 'Programs', 'vivim-command') : join(home, '.local', 'lib', 'vivim'),
    /** Windows runs what is in it when the user signs in. */
    startup: join(roaming, 'Microsoft', 'Windows', 'Start Menu', 'Programs', 'Startup'),
    /** A folder of the user's that is usually on the PATH. */
    commands: platform === 'win32' ? join(local, 'Microsoft', 'WindowsApps') : join(home, '.local', 'bin'),
  }
}

/** The words that start the CLI. The desktop app sets the variable, because its own executable serves as the CLI. */
export const cliCommand = (env: Readonly<Record<string, string | undefined>>): string[] =>
  env['VIVIM_APP_CLI']?.split('\n') ?? [
    process.execPath,
    join(import.meta.dirname, import.meta.filename.endsWith('.ts') ? '../bin/vivim.ts' : 'vivim.js'),
  ]

/** Why an agent program, or a terminal, could not start the CLI later. Empty if both can. */
export function cliProblem(env: Readonly<Record<string, string | undefined>>): { agents?: string; terminal?: string } {
  const move = 'VIVIM runs from a temporary place. Move it to Applications, and open it there.'
  if (env[APP_PLACE] === 'temporary') return { agents: move, terminal: move }
  return env[APP_PLACE] === 'portable' ? { agents: 'The portable app cannot answer agents. Use VIVIM’s installer.' } : {}
}
