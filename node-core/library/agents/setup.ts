/** Adds VIVIM to an agent program's settings, or removes it. If any file cannot be edited, none is changed. */
import { isUtf8 } from 'node:buffer'
import { existsSync, globSync } from 'node:fs'
import { chmod, readFile, realpath, rm, stat } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { makeFolder, replaceFile } from '../../adapters/durable-file.ts'
import { isMissing } from '../../adapters/optional-file.ts'
import type { AgentClient, Setup, SetupTarget } from '../../contract/api/library/agents.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { AgentHost } from './host.ts'
import { type Edit, fileEdit, jsonEdit, OWN_FILE_MARK, tomlEdit } from './settings-edits.ts'
import { shellWord } from './shell.ts'

const DESCRIPTION = 'Draft a VIVIM share of this conversation'
const CONFIRMATION = 'Then tell me to review and confirm the draft under My shares in VIVIM. Do not send it yourself.'
const SESSION_PROMPT = `Call the draft_session_share tool of the vivim MCP server once. ${CONFIRMATION}`
const SNIPPET_PROMPT = `Save this conversation with the save_snippet tool of the vivim MCP server, and pass its id to draft_share. ${CONFIRMATION}`

/**
 * The MSIX build of Claude Desktop has a private copy of its folder. A file there hides the usual one, so it is created only
 * if neither exists.
 */
function claudeDesktopSettings({ claudeDesktop, windowsPackages }: AgentHost['agentFolders']): string[] {
  const packaged = windowsPackages
    ? globSync('Claude_*', { cwd: windowsPackages }).map((name) => join(windowsPackages, name, 'LocalCache', 'Roaming', 'Claude'))
    : []
  const files = [...packaged, claudeDesktop].map((folder) => join(folder, 'claude_desktop_config.json'))
  const existing = files.filter((file) => existsSync(file))
  return existing.length > 0 ? existing : files.slice(0, 1)
}

function clientEdits(host: AgentHost, client: AgentClient, account: Did | undefined): Edit[] {
  const { agentFolders: folders, cliCommand, dataDirectory } = host
  const line = [
    ...cliCommand,
    'mcp',
    '--write',
    '--client',
    client,
    '--data',
    dataDirectory,
    ...(account ? ['--account', account] : []),
  ]
  const [command, ...args] = line
  const server = (path: string): Edit => jsonEdit(path, 'mcpServers', { command, args })
  const markdown = (path: string, fields = ''): Edit =>
    fileEdit(path, `---\n# ${OWN_FILE_MARK}\n${fields}description: ${DESCRIPTION}\n---\n\n${SESSION_PROMPT}\n`)
  switch (client) {
    case 'codex':
      return [
        tomlEdit(join(folders.codex, 'config.toml'), 'mcp_servers', { command, args }),
        markdown(join(folders.codex, 'skills', 'vivim-share', 'SKILL.md'), 'name: vivim-share\n'),
      ]
    case 'claude-code':
      return [server(folders.claudeCodeSettings), markdown(join(folders.claudeCode, 'commands', 'vivim-share.md'))]
    case 'gemini-cli':
      return [
        server(join(folders.gemini, 'settings.json')),
        fileEdit(
          join(folders.gemini, 'commands', 'vivim-share.toml'),
          `# ${OWN_FILE_MARK}\ndescription = "${DESCRIPTION}"\nprompt = "${SESSION_PROMPT}"\n`,
        ),
      ]
    case 'opencode': {
      const [plain, commented] = [join(folders.opencode, 'opencode.json'), join(folders.opencode, 'opencode.jsonc')]
      return [
        jsonEdit(!existsSync(plain) && existsSync(commented) ? commented : plain, 'mcp', { type: 'local', command: line }),
        markdown(join(folders.opencode, 'commands', 'vivim-share.md')),
      ]
    }
    case 'cursor':
      return [
        server(join(folders.cursor, 'mcp.json')),
        fileEdit(join(folders.cursor, 'commands', 'vivim-share.md'), `${SNIPPET_PROMPT}\n\n<!-- ${OWN_FILE_MARK} -->\n`),
      ]
    case 'claude-desktop':
      return claudeDesktopSettings(folders).map(server)
  }
}

/**
 * cmd.exe reads a batch file in the console's code page, which garbles UTF-8. The user's name is the usual source of accents,
 * so the profile is written as a variable. For any others, the code page is changed while the paths are read.
 */
function batchFile(line: string, dataDirectory: string, home: string): string {
  const literal = (text: string): string =>
    text
      .split(`${home}\\`)
      .map((part) => part.replaceAll('%', '%%'))
      .join('%USERPROFILE%\\')
  const paths = [`if not defined VIVIM_DATA set "VIVIM_DATA=${literal(dataDirectory)}"`, `set VIVIM_COMMAND=${literal(line)}`]
  const inUtf8 = [
    `for /f "tokens=2 delims=:." %%p in ('chcp ^<nul') do @set VIVIM_CODE_PAGE=%%p`,
    'chcp 65001 >nul <nul',
    ...paths,
    'chcp %VIVIM_CODE_PAGE% >nul <nul',
  ]
  const lines = [
    `rem ${OWN_FILE_MARK}`,
    'setlocal',
    'set "VIVIM_WORKING_FOLDER=%CD%"',
    ...(/\P{ASCII}/u.test(paths.join()) ? inUtf8 : paths),
    '%VIVIM_COMMAND% %*',
  ]
  return lines.map((one) => `@${one}\r\n`).join('')
}

function commandEdit({ agentFolders: { commands, home }, cliCommand, dataDirectory, platform }: AgentHost): Edit {
  const line = cliCommand.map((word) => shellWord(word, platform)).join(' ')
  if (platform === 'win32') return fileEdit(join(commands, 'vivim.cmd'), batchFile(line, dataDirectory, home))
  const data = `[ -n "$VIVIM_DATA" ] || export VIVIM_DATA=${shellWord(dataDirectory, platform)}`
  return { ...fileEdit(join(commands, 'vivim'), `#!/bin/sh\n# ${OWN_FILE_MARK}\n${data}\nexec ${line} "$@"\n`), executable: true }
}

async function read(path: string): Promise<string | undefined> {
  const bytes = await readFile(path).catch((error: unknown) => {
    if (!isMissing(error)) throw new Error('cannot be read')
  })
  if (bytes && !isUtf8(bytes)) throw new Error('is not UTF-8')
  return bytes?.toString()
}

/** Follows a symbolic link and keeps the mode, because many people keep their settings in a repository. */
async function write({ path, executable }: Edit, text: string | undefined): Promise<void> {
  if (text === undefined) return await rm(path, { force: true })
  const real = await realpath(path).catch(() => path)
  const mode = (await stat(real).catch(() => undefined))?.mode ?? (executable ? 0o755 : 0o600)
  await makeFolder(dirname(real))
  await replaceFile(real, Buffer.from(text))
  await chmod(real, mode)
}

async function plan(host: AgentHost, target: SetupTarget, account: Did | undefined, on: boolean) {
  const edits = target === 'command' ? [commandEdit(host)] : clientEdits(host, target, account)
  const setup: Setup = { target, installed: false, files: edits.map(({ path, content }) => ({ path, content })) }
  const changes: [Edit, string | undefined][] = []
  for (const edit of edits) {
    try {
      const before = await read(edit.path)
      setup.installed ||= edit.has(before)
      const after = edit.apply(before, on)
      if (after !== before) changes.push([edit, after])
    } catch (error) {
      setup.problem = `${edit.path} ${error instanceof Error ? error.message : 'cannot be edited'}. Nothing was changed.`
    }
  }
  return { setup, changes }
}

export const describeSetup = async (host: AgentHost, target: SetupTarget, account: Did | undefined): Promise<Setup> =>
  (await plan(host, target, account, true)).setup

/** Error: `bad-request`, which names the file that cannot be edited. */
export async function applySetup(host: AgentHost, target: SetupTarget, account: Did | undefined, on: boolean): Promise<Setup> {
  const { setup, changes } = await plan(host, target, account, on)
  if (setup.problem) throw new VivimError('bad-request', setup.problem)
  for (const [edit, text] of changes) await write(edit, text)
  return { ...setup, installed: on }
}
