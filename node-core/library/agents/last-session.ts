/** Finds a folder's newest session file. It reads times, and only the first line of those that could be the newest. */
import { hash } from 'node:crypto'
import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../contract/attempt.ts'
import { parseOrUndefined, textAt } from '../../contract/capture.ts'
import type { AgentHost } from './host.ts'

export interface SessionFile {
  path: string
  updated: number
}

export const claudeProjectOf = ({ agentFolders }: AgentHost, folder: string): string =>
  join(agentFolders.claudeCode, 'projects', folder.replace(/[^a-zA-Z0-9]/g, '-'))

function newestFirst(folder: string, name: RegExp, recursive = false): SessionFile[] {
  return (attempt(() => readdirSync(folder, { recursive, withFileTypes: true })) ?? [])
    .filter((entry) => entry.isFile() && name.test(entry.name))
    .map((entry) => `${entry.parentPath}/${entry.name}`)
    .map((path) => ({ path, updated: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }))
    .sort((a, b) => b.updated - a.updated)
}

const buffer = Buffer.alloc(256 * 1024)
const headOf = (path: string, bytes: number): string =>
  attempt(() => {
    const file = openSync(path, 'r')
    try {
      return buffer.toString('utf8', 0, readSync(file, buffer, 0, bytes, 0))
    } finally {
      closeSync(file)
    }
  }) ?? ''

/** Windows ignores case in paths, and programs differ even in how they write the drive letter. */
const normalized = ({ platform }: AgentHost, folder: string): string => (platform === 'win32' ? folder.toLowerCase() : folder)

/** Whether the file's first `cwd` is the folder. Subagents' sessions do not count. */
function startedIn(host: AgentHost, { path }: SessionFile, folder: string): boolean {
  for (const bytes of [2048, buffer.length]) {
    const head = headOf(path, bytes)
    const cwd = /"cwd": ?("(?:[^"\\]|\\.)*")/.exec(head)?.[1]
    if (!cwd) continue
    const isSame = normalized(host, String(parseOrUndefined(cwd))) === normalized(host, folder)
    return isSame && !head.includes('"source":{"subagent"')
  }
  return false
}

/** Gemini CLI names a project's folder by a short name in `projects.json`, or by the path's hash. */
function geminiChats(host: AgentHost, folder: string): SessionFile | undefined {
  const { gemini } = host.agentFolders
  const projects = parseOrUndefined(attempt(() => readFileSync(join(gemini, 'projects.json'), 'utf8')))
  return newestFirst(
    join(gemini, 'tmp', textAt(projects, 'projects', normalized(host, folder)) ?? hash('sha256', folder), 'chats'),
    /^session-.*\.jsonl?$/,
  )[0]
}

export const sessionFinders = {
  'codex': (host: AgentHost, folder: string) =>
    newestFirst(join(host.agentFolders.codex, 'sessions'), /^rollout-.*\.jsonl$/, true).find((file) =>
      startedIn(host, file, folder),
    ),
  // Different paths can have the same project folder.
  'claude-code': (host: AgentHost, folder: string) =>
    newestFirst(claudeProjectOf(host, folder), /^(?!agent-).*\.jsonl$/).find((file) => startedIn(host, file, folder)),
  'gemini-cli': geminiChats,
} satisfies Record<string, (host: AgentHost, folder: string) => SessionFile | undefined>
