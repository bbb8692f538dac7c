/** Finds a folder's newest session file. It reads times, and only the first line of those that could be the newest. */
import { hash } from 'node:crypto'
import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'
import { attempt } from '../../contract/attempt.ts'
import { parseOrUndefined, textAt } from '../../contract/capture.ts'
import { rolloutIds, withAncestors } from '../../text/rollout-names.ts'
import type { AgentHost } from '../host.ts'

export interface SessionFile {
  path: string
  updated: number
  /** If the session spans several files: its key, and all files that hold its history. */
  thread?: { key: string; files(): Promise<string[]> }
}

/** Claude Code cuts a longer project name here, and adds a hash of the path. */
const MAX_PROJECT_NAME = 200
const projectName = (folder: string): string => folder.replace(/[^a-zA-Z0-9]/g, '-')

/** The folder in which Claude Code looks for the sessions of `folder`. */
export function claudeProjectOf({ agentFolders, platform }: AgentHost, folder: string): string {
  // On Linux, Claude Code takes the path as it is. macOS may report it decomposed.
  const path = platform === 'darwin' ? folder.normalize('NFC') : folder
  const name = projectName(path)
  let sum = 0
  for (let at = 0; at < path.length; at++) sum = (Math.imul(sum, 31) + path.charCodeAt(at)) | 0
  const own = name.length > MAX_PROJECT_NAME ? `${name.slice(0, MAX_PROJECT_NAME)}-${Math.abs(sum).toString(36)}` : name
  return join(agentFolders.claudeCode, 'projects', own)
}

/** Versions differ in the hash and in whether they normalize the path, so folders are matched by their start. */
function claudeProjects({ agentFolders }: AgentHost, folder: string): string[] {
  const projects = join(agentFolders.claudeCode, 'projects')
  const names = new Set([folder, folder.normalize('NFC'), folder.normalize('NFD')].map(projectName))
  return [...names]
    .flatMap((name) =>
      name.length > MAX_PROJECT_NAME
        ? (attempt(() => readdirSync(projects)) ?? []).filter((other) => other.startsWith(name.slice(0, MAX_PROJECT_NAME)))
        : name,
    )
    .map((name) => join(projects, name))
}

const filesIn = (folder: string, name: RegExp, recursive = false): string[] =>
  (attempt(() => readdirSync(folder, { recursive, withFileTypes: true })) ?? [])
    .filter((entry) => entry.isFile() && name.test(entry.name))
    .map((entry) => entry.parentPath + sep + entry.name)

function newestFirst(paths: readonly string[]): SessionFile[] {
  return paths
    .map((path) => ({ path, updated: attempt(() => statSync(path))?.mtimeMs ?? 0 }))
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
    const isSame = normalized(host, String(parseOrUndefined(cwd))).normalize() === normalized(host, folder).normalize()
    return isSame && !head.includes('"source":{"subagent"')
  }
  return false
}

/** Gemini CLI names a project's folder by a short name in `projects.json`, or by the path's hash. */
function geminiChats(host: AgentHost, folder: string): SessionFile | undefined {
  const { gemini } = host.agentFolders
  const projects = parseOrUndefined(attempt(() => readFileSync(join(gemini, 'projects.json'), 'utf8')))
  const name = textAt(projects, 'projects', normalized(host, folder)) ?? hash('sha256', folder)
  return newestFirst(filesIn(join(gemini, 'tmp', name, 'chats'), /^session-.*\.jsonl?$/))[0]
}

function codexThread(host: AgentHost, folder: string): SessionFile | undefined {
  const rollouts = (name: string): string[] => filesIn(join(host.agentFolders.codex, name), /^rollout-.*\.jsonl(?:\.zst)?$/, true)
  const active = rollouts('sessions')
  const newest = newestFirst(active.filter((path) => path.endsWith('.jsonl'))).find((file) => startedIn(host, file, folder))
  const key = newest && rolloutIds(newest.path)?.thread
  if (!key) return newest
  const baseOf = (path: string): string | undefined =>
    textAt(parseOrUndefined(headOf(path, buffer.length).split('\n', 1)[0]), 'payload', 'history_base', 'thread_id')
  function files(): Promise<string[]> {
    const all = [...active, ...rollouts('archived_sessions')]
    return withAncestors(
      all.filter((path) => key && path.includes(key) && rolloutIds(path)?.thread === key),
      all,
      baseOf,
    )
  }
  return { ...newest, thread: { key, files } }
}

export const sessionFinders = {
  'codex': codexThread,
  // Different paths can have the same project folder.
  'claude-code': (host: AgentHost, folder: string): SessionFile | undefined =>
    newestFirst(claudeProjects(host, folder).flatMap((project) => filesIn(project, /^(?!agent-).*\.jsonl$/))).find((file) =>
      startedIn(host, file, folder),
    ),
  'gemini-cli': geminiChats,
} satisfies Record<string, (host: AgentHost, folder: string) => SessionFile | undefined>
