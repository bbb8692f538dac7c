/** How each program runs `vivim recall` when a session starts. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { AgentClient } from '../../contract/api/library/agents.ts'
import { shellWord } from '../../util/shell.ts'
import type { AgentHost } from '../host.ts'
import { hasHooks, hasOtherHooks, hookEdit, POWERSHELL_PIPE, tomlHookEdit } from './hook-edits.ts'
import { fromWsl } from './other-folders.ts'
import { readSettingsFile } from './server-entry.ts'
import { type Edit, fileEdit, OWN_FILE_MARK } from './settings-edits.ts'

/** The program's own limit, for a command that does not even start. The hook gives up earlier. */
const TIMEOUT_MS = 10_000

/**
 * opencode has no command hooks. It builds the system prompt for every request, so the brief is kept until a compaction.
 * Version 2 calls `setup`, and version 1 calls `server` from 1.18.29 on.
 */
const opencodePlugin = (line: readonly string[]): string => `// ${OWN_FILE_MARK}
import { execFile } from 'node:child_process'

const [command, ...args] = ${JSON.stringify(line)}

function briefsIn(directory) {
  const briefs = new Map()
  const recall = (session, source) =>
    new Promise((resolve) => {
      const child = execFile(command, args, { timeout: ${TIMEOUT_MS} }, (error, output) => resolve(error ? '' : output.trim()))
      child.stdin.on('error', () => {})
      child.stdin.end(JSON.stringify({ cwd: directory, session_id: session, source }))
    }).catch(() => '')
  return {
    renew: (session) => void briefs.set(session, recall(session, 'compact')),
    of: (session) => briefs.get(session) ?? briefs.set(session, recall(session, 'startup')).get(session),
  }
}

// Some providers refuse a second system message, so the brief joins the first.
export default {
  id: 'vivim-recall',
  async setup({ location, session }) {
    const briefs = briefsIn(location.directory)
    await session.hook('compaction', ({ sessionID }) => briefs.renew(sessionID))
    await session.hook('context', async ({ sessionID, system }) => {
      const brief = await briefs.of(sessionID)
      if (brief) system[0] = { type: 'text', ...system[0], text: [system[0]?.text, brief].join('\\n\\n') }
    })
  },
  async server({ directory }) {
    const briefs = briefsIn(directory)
    return {
      async event({ event: { type, properties } }) {
        if (type === 'session.compacted') briefs.renew(properties.sessionID)
      },
      async 'experimental.chat.system.transform'({ sessionID }, { system }) {
        const brief = await briefs.of(sessionID)
        if (brief) system[0] = [system[0], brief].join('\\n\\n')
      },
    }
  },
}
`

/** Codex warns if both of its files have hooks, so ours joins the user's. Hooks in an inline list cannot be added to. */
async function codexEdits(folder: string, group: { hooks: object[] }): Promise<Edit[]> {
  const json = hookEdit(join(folder, 'hooks.json'), 'SessionStart', group)
  const toml = tomlHookEdit(join(folder, 'config.toml'), 'SessionStart', group)
  async function belongsInToml(): Promise<boolean> {
    const text = await readSettingsFile(toml.path)
    return hasHooks(text) && !hasOtherHooks(await readSettingsFile(json.path)) && toml.has(toml.apply(text, true))
  }
  return (await belongsInToml().catch(() => false)) ? [toml, json] : [json, toml]
}

/** The edit that adds the hook, and then those for the other places where it may be. `store` has the library's options. */
export async function recallEdits(host: AgentHost, client: AgentClient, store: readonly string[]): Promise<Edit[]> {
  const { agentFolders: folders } = host
  const wsl = fromWsl(host, client)
  const platform = wsl ? 'linux' : host.platform
  const line = [...(wsl?.hookCommand ?? host.cliCommand), 'recall', '--hook', client, ...store]
  const quoted = line.map((word) => shellWord(word, platform)).join(' ')
  // PowerShell runs a quoted path only after “&”.
  const command = platform === 'win32' ? `& ${quoted}${POWERSHELL_PIPE}` : quoted
  // On Windows, Claude Code's shell is Git Bash or PowerShell. With `args` it uses neither. But Cursor runs these hooks too and
  // drops `args`, which would start a bare Node, or open the app.
  const forClaudeCode = existsSync(folders.cursor) ? { command, shell: 'powershell' } : { command: line[0], args: line.slice(1) }
  const call = platform === 'win32' && client === 'claude-code' ? forClaudeCode : { command }
  const hooks = (timeout: number) => [{ type: 'command', ...call, timeout }]
  // A resumed session still has its brief.
  const group = { matcher: 'startup|clear|compact', hooks: hooks(TIMEOUT_MS / 1000) }
  switch (client) {
    case 'claude-code':
      return [hookEdit(join(folders.claudeCode, 'settings.json'), 'SessionStart', group)]
    case 'codex':
      return await codexEdits(folders.codex, group)
    case 'gemini-cli':
      return [hookEdit(join(folders.gemini, 'settings.json'), 'SessionStart', { hooks: hooks(TIMEOUT_MS) })]
    case 'cursor':
      return [hookEdit(join(folders.cursor, 'hooks.json'), 'sessionStart', { command }, '{\n  "version": 1\n}\n')]
    case 'opencode':
      return [fileEdit(join(folders.opencode, 'plugins', 'vivim-recall.js'), opencodePlugin(line))]
    case 'claude-desktop':
      return []
  }
}
