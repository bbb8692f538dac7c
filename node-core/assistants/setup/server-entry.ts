/** The entry that starts `vivim mcp` in each program's settings, and what the user has added to it. */
import { isUtf8 } from 'node:buffer'
import { existsSync, globSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isMissing } from '../../adapters/optional-file.ts'
import type { AgentClient } from '../../contract/api/library/agents.ts'
import type { AgentHost } from '../host.ts'
import { type Entry, entryIn, type ServerList } from './settings-edits.ts'

type Folders = AgentHost['agentFolders']

/**
 * The MSIX build of Claude Desktop has a private copy of its folder. A file there hides the usual one, so it is created only
 * if neither exists.
 */
function claudeDesktopSettings({ claudeDesktop, windowsPackages }: Folders): string[] {
  const packaged = windowsPackages
    ? globSync('Claude_*', { cwd: windowsPackages }).map((name) => join(windowsPackages, name, 'LocalCache', 'Roaming', 'Claude'))
    : []
  const files = [...packaged, claudeDesktop].map((folder) => join(folder, 'claude_desktop_config.json'))
  const existing = files.filter((file) => existsSync(file))
  return existing.length > 0 ? existing : files.slice(0, 1)
}

export function serverLists(folders: Folders, client: AgentClient): ServerList[] {
  const usual = (path: string): ServerList => ({ path, section: 'mcpServers' })
  switch (client) {
    case 'codex':
      return [{ path: join(folders.codex, 'config.toml'), section: 'mcp_servers' }]
    case 'claude-code':
      return [usual(folders.claudeCodeSettings)]
    case 'gemini-cli':
      return [usual(join(folders.gemini, 'settings.json'))]
    case 'opencode': {
      const [plain, commented] = [join(folders.opencode, 'opencode.json'), join(folders.opencode, 'opencode.jsonc')]
      return [{ path: !existsSync(plain) && existsSync(commented) ? commented : plain, section: 'mcp' }]
    }
    case 'cursor':
      return [usual(join(folders.cursor, 'mcp.json'))]
    case 'claude-desktop':
      return claudeDesktopSettings(folders).map(usual)
  }
}

export async function readSettingsFile(path: string): Promise<string | undefined> {
  const bytes = await readFile(path).catch((error: unknown) => {
    if (!isMissing(error)) throw new Error('cannot be read')
  })
  if (bytes && !isUtf8(bytes)) throw new Error('is not UTF-8')
  return bytes?.toString()
}

export interface ConfiguredServer {
  entry: Entry
  /** The program and all its arguments. */
  line: string[]
  /** The arguments of `vivim mcp`. */
  options: string[]
}

/** Undefined if the list has no entry of VIVIM's. Throws if its file is malformed, or the entry is not one that setup wrote. */
export async function configuredServer(list: ServerList): Promise<ConfiguredServer | undefined> {
  const entry = entryIn(list, await readSettingsFile(list.path))
  if (!entry) return undefined
  const line = [entry['command'], entry['args'] ?? []].flat().map(String)
  if (!line.includes('mcp')) throw new Error('has a “vivim” entry of your own')
  return { entry, line, options: line.slice(line.indexOf('mcp') + 1) }
}

/** Separates the value of an option, in either spelling, from the other arguments. */
export function takeOption(words: readonly string[], name: string): { value: string | undefined; rest: string[] } {
  const at = words.findIndex((word) => word === name || word.startsWith(`${name}=`))
  if (at < 0) return { value: undefined, rest: [...words] }
  const isJoined = words[at] !== name
  return { value: isJoined ? words[at]?.slice(name.length + 1) : words[at + 1], rest: words.toSpliced(at, isJoined ? 1 : 2) }
}
