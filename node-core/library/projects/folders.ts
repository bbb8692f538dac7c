/** Folders as text. A transcript may come from any system, so nothing here depends on this one. */
import { posix } from 'node:path'

const MAX_LENGTH = 1024
const MAX_DEPTH = 64

/** One spelling of an absolute path: with slashes, and none at the end. Undefined for anything else. */
export function normalFolder(path: string): string | undefined {
  if (path.length > MAX_LENGTH || path.includes('\0')) return undefined
  const isWindows = /^(?:[a-z]:[\\/]|\\\\)/i.test(path)
  if (!isWindows && !path.startsWith('/')) return undefined
  const slashed = (isWindows ? path.replaceAll('\\', '/').replace(/^\/\/\?\/(?=[a-z]:\/)/i, '') : path).normalize('NFC')
  const start = /^(?:[a-z]:|\/(?=\/))?/i.exec(slashed)?.[0] ?? ''
  return start.toUpperCase() + posix.normalize(slashed.slice(start.length)).replace(/(?<=.)\/$/, '')
}

/**
 * What the spellings of one folder share: in Windows, WSL, Git Bash and Cygwin, and behind the links of macOS. Both systems ignore
 * letter case. It is only for comparing, because project ids come from `normalFolder`.
 */
export function spellingKey(folder: string): string {
  const path = folder
    .replace(/^\/\/\?\/UNC\//i, '//')
    .replace(/^\/\/wsl(?:\$|\.localhost)\/[^/]+(?=\/)|^\/System\/Volumes\/Data(?=\/)/i, '')
    .replace(/^\/private(?=\/(?:tmp|var)(?:\/|$))/, '')
    .replace(/^\/(?:mnt\/(?:host\/)?|cygdrive\/)?([a-z]):?(?=\/|$)/i, '$1:')
  return /^(?:[a-z]:|\/\/|\/(?:Users|Volumes)\/)/i.test(path) ? path.toLowerCase() : path
}

/** Opening such a path contacts the host that it names. Windows takes a backslash for a slash. */
export const isNetworkPath = (folder: string): boolean =>
  /^(?:[\\/]{2}|\/(?:net|network|afs|smb|nfs)\/|\/\?\?)|\/gvfs\//i.test(folder)

/** By its text, so that all of an account's computers agree. */
export const isHomeFolder = (folder: string): boolean => /^(?:[A-Z]:)?\/(?:(?:home|Users)\/[^/]+|root)$/.test(folder)

export const folderName = (folder: string): string => posix.basename(folder) || folder

/** The folder and those above it, nearest first, without the root. */
export function withParents(folder: string): string[] {
  const parts = folder.split('/').slice(0, MAX_DEPTH)
  return parts.map((_, up) => parts.slice(0, parts.length - up).join('/')).filter((path) => /[^/]\/[^/]|^\/[^/]/.test(path))
}

/** The main folder of a worktree that lies in or beside it, as Claude Code and VS Code place them. */
export const mainFolderByLayout = (folder: string): string | undefined =>
  /^(.+?)(?:\/\.claude\/worktrees|\/\.worktrees|\.worktrees)\/[^/]/.exec(folder)?.[1]

/** The repository's name in the path of a worktree that Codex, Cursor, Claude's app or Conductor keeps in its own folder. */
export const repositoryNameByLayout = (folder: string): string | undefined =>
  /\/(?:\.codex\/worktrees\/[^/]+|\.cursor\/worktrees|\.claude-worktrees|conductor\/workspaces)\/([^/]+)/.exec(folder)?.[1]

/** The Codex app makes a dated folder for each chat that has no project. This is the folder that holds them all. */
export const chatsFolderOf = (folder: string): string | undefined =>
  /^(.+\/Documents\/Codex)\/\d{4}-\d\d-\d\d(?:[/-]|$)/.exec(folder)?.[1]
