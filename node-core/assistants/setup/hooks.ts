/** How each program runs `vivim recall` when a session starts. */
import { join } from 'node:path'
import type { AgentClient } from '../../contract/api/library/agents.ts'
import { HOOK_DEADLINE_MS } from '../../contract/api/library/brief.ts'
import { shellWord } from '../../util/shell.ts'
import type { AgentHost } from '../host.ts'
import { type Edit, fileEdit, hookEdit, OWN_FILE_MARK } from './settings-edits.ts'

/** The program's own limit, for a command that does not even start. */
const TIMEOUT_MS = 2 * HOOK_DEADLINE_MS

/** opencode has no command hooks. It builds the system prompt for every request, so the brief is kept until a compaction. */
const opencodePlugin = (line: readonly string[]): string => `// ${OWN_FILE_MARK}
import { execFile } from 'node:child_process'

const [command, ...args] = ${JSON.stringify(line)}

export const VivimRecall = async ({ directory }) => {
  const briefs = new Map()
  const recall = (session, source) =>
    new Promise((resolve) => {
      const child = execFile(command, args, { timeout: ${TIMEOUT_MS} }, (error, output) => resolve(error ? '' : output.trim()))
      child.stdin.on('error', () => {})
      child.stdin.end(JSON.stringify({ cwd: directory, session_id: session, source }))
    }).catch(() => '')
  return {
    async event({ event: { type, properties } }) {
      if (type === 'session.compacted') briefs.set(properties.sessionID, recall(properties.sessionID, 'compact'))
    },
    async 'experimental.chat.system.transform'({ sessionID }, { system }) {
      if (!briefs.has(sessionID)) briefs.set(sessionID, recall(sessionID, 'startup'))
      const brief = await briefs.get(sessionID)
      // Some providers refuse a second system message.
      if (brief) system[0] = [system[0], brief].join('\\n\\n')
    },
  }
}
`

/** `store` has the options that select the library. Undefined for a program without hooks. */
export function recallEdit(host: AgentHost, client: AgentClient, store: readonly string[]): Edit | undefined {
  const { agentFolders: folders, cliCommand, platform } = host
  const line = [...cliCommand, 'recall', '--hook', client, ...store]
  // On Windows, Claude Code uses Git Bash. The others use PowerShell, which runs a quoted path only after “&”.
  const call = platform === 'win32' && client !== 'claude-code' ? '& ' : ''
  const command = call + line.map((word) => shellWord(word, platform)).join(' ')
  const hooks = (timeout: number) => [{ type: 'command', command, timeout }]
  // A resumed session still has its brief.
  const group = { matcher: 'startup|clear|compact', hooks: hooks(TIMEOUT_MS / 1000) }
  switch (client) {
    case 'claude-code':
      return hookEdit(join(folders.claudeCode, 'settings.json'), 'SessionStart', group)
    case 'codex':
      return hookEdit(join(folders.codex, 'hooks.json'), 'SessionStart', group)
    case 'gemini-cli':
      return hookEdit(join(folders.gemini, 'settings.json'), 'SessionStart', { hooks: hooks(TIMEOUT_MS) })
    case 'cursor':
      return hookEdit(join(folders.cursor, 'hooks.json'), 'sessionStart', { command }, '{\n  "version": 1\n}\n')
    case 'opencode':
      return fileEdit(join(folders.opencode, 'plugins', 'vivim-recall.js'), opencodePlugin(line))
    case 'claude-desktop':
      return undefined
  }
}
