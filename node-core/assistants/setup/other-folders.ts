/**
 * Agents outside the folders that this process's environment names: in WSL, or under a `CODEX_HOME` that only the shell sets.
 * The data directory lists them, so that the app and every shell know the same ones.
 */
import { existsSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, resolve } from 'node:path'
import { makeFolder, replaceFile } from '../../adapters/durable-file.ts'
import { readIfThere } from '../../adapters/optional-file.ts'
import type { SetupTarget } from '../../contract/api/library/agents.ts'
import { VivimError } from '../../contract/errors.ts'
import type { AgentHost } from '../host.ts'

const programs = {
  'gemini-cli': { key: 'gemini', usual: '.gemini', sessions: 'tmp', signs: [] },
  'claude-code': { key: 'claudeCode', usual: '.claude', sessions: 'projects', signs: ['projects', '.claude.json'] },
  'codex': { key: 'codex', usual: '.codex', sessions: 'sessions', signs: ['sessions', 'config.toml'] },
} as const
type Program = keyof typeof programs
const isProgram = (name: string): name is Program => Object.hasOwn(programs, name)

export interface OtherFolder {
  target: Program
  folder: string
}

const listFile = ({ dataDirectory }: AgentHost): string => join(dataDirectory, 'agent-folders')
const ownFolder = ({ agentFolders }: AgentHost, target: Program): string => agentFolders[programs[target].key]
export const sessionsOf = ({ target, folder }: OtherFolder): string => join(folder, programs[target].sessions)

async function readList(host: AgentHost): Promise<OtherFolder[]> {
  const lines = (await readIfThere(listFile(host)))?.matchAll(/^(\S+) (.+)$/gm) ?? []
  return [...lines].flatMap(([, target = '', folder = '']) => (isProgram(target) ? { target, folder } : []))
}

export const otherFolders = async (host: AgentHost): Promise<OtherFolder[]> =>
  (await readList(host)).filter(({ target, folder }) => folder !== ownFolder(host, target))

export async function listFolder(host: AgentHost, one: OtherFolder, on: boolean): Promise<void> {
  const list = [...(await readList(host)).filter(({ folder }) => folder !== one.folder), ...(on ? [one] : [])]
  await makeFolder(host.dataDirectory)
  await replaceFile(listFile(host), Buffer.from(list.map(({ target, folder }) => `${target} ${folder}\n`).join('')))
}

/** Lists the folder that a variable has named, which the app may not see. */
export async function rememberFolder(host: AgentHost, target: SetupTarget): Promise<void> {
  if (isProgram(target) && ownFolder(host, target) !== join(host.agentFolders.home, programs[target].usual))
    await listFolder(host, { target, folder: ownFolder(host, target) }, true)
}

/** Error: `bad-request`. */
export function recogniseFolder(host: AgentHost, path: string): OtherFolder {
  const folder = resolve(path.replace(/^~(?=[\\/])/, () => host.agentFolders.home))
  const names = Object.keys(programs).filter(isProgram)
  const target =
    names.find((name) => basename(folder) === programs[name].usual) ??
    names.find((name) => programs[name].signs.some((sign) => existsSync(join(folder, sign))))
  if (!target || !existsSync(folder) || /\p{Cc}/u.test(path) || !(isAbsolute(path) || path.startsWith('~')))
    throw new VivimError('bad-request', 'Give the full path of the folder of Codex, Claude Code or Gemini CLI, such as ~/.codex.')
  if (folder === ownFolder(host, target)) throw new VivimError('bad-request', 'VIVIM already knows this folder.')
  return { target, folder }
}

/** The host as the program in that folder sees it. */
export function hostAt(host: AgentHost, target: SetupTarget, folder: string | undefined): AgentHost {
  if (folder === undefined || !isProgram(target)) return host
  // Only without `CLAUDE_CONFIG_DIR` is this file beside the folder.
  const isBeside = basename(folder) === '.claude' && !existsSync(join(folder, '.claude.json'))
  const claudeCodeSettings = join(isBeside ? dirname(folder) : folder, '.claude.json')
  return { ...host, agentFolders: { ...host.agentFolders, [programs[target].key]: folder, claudeCodeSettings } }
}

const WSL_SHARE = /^[\\/]{2}wsl(?:\$|\.localhost)[\\/][^\\/]+/i

/**
 * How an agent in WSL starts the Windows program, or undefined for any other agent. Its hook must also find the agent's
 * settings, and WSL passes on only the variables that `WSLENV` names.
 */
export function fromWsl({ agentFolders: folders, cliCommand: [program = '', ...args] }: AgentHost, target: SetupTarget) {
  if (!isProgram(target) || !WSL_SHARE.test(folders[programs[target].key])) return undefined
  const inside = (path: string): string => path.replace(WSL_SHARE, '').replaceAll('\\', '/')
  const [name, value] = {
    'codex': ['CODEX_HOME', inside(folders.codex)],
    'claude-code': ['CLAUDE_CONFIG_DIR', dirname(inside(folders.claudeCodeSettings))],
    'gemini-cli': ['GEMINI_CLI_HOME', dirname(inside(folders.gemini))],
  }[target]
  const command = [inside(program).replace(/^[a-z]:/i, (drive) => `/mnt/${drive[0]?.toLowerCase()}`), ...args]
  return { command, hookCommand: ['env', `WSLENV=${name}/p`, `${name}=${value}`, ...command] }
}
