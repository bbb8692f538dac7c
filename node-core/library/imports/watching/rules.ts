/** Pure rules for selecting and grouping watched files, and for deciding when writing has finished. */

import { filePattern } from '../../../contract/library/sources.ts'
import { rolloutIds } from '../../../text/rollout-names.ts'
import { baseName, databaseOwner } from '../reading/names.ts'

export type FolderKind = 'sessions' | 'exports'

/**
 * A file's format and, for a subagent file, its session. `base` is the Codex file that it continues. Null if the format is
 * unknown, and undefined if the file could not be read.
 */
export type Recognised =
  | { source: string; format: string; session?: string | undefined; base?: string | undefined; isBrokenArchive?: true }
  | null
  | undefined

/** Metadata of a file, or of an extracted export folder treated as one file. */
export interface ScannedFile {
  /** Slash-separated relative path. Extracted exports have a trailing slash. */
  readonly path: string
  readonly size: number
  /** Milliseconds since 1970. */
  readonly modified: number
  /** Change fingerprint: size, modification time and inode. */
  readonly state: string
}

/** Temporary names that browsers and copy tools use for incomplete files. */
const unfinished = /\.(?:crdownload|part|partial|download|opdownload|tmp|temp|filepart|!ut)$|^~\$|^Unconfirmed /i

/** Whether a file may be imported, going by its name alone. */
export function isCandidate(kind: FolderKind, path: string): boolean {
  const name = baseName(path)
  // Also skip paths that could escape the folder on Windows.
  if (name.startsWith('.') || unfinished.test(name) || /\\|^[a-z]:/i.test(path)) return false
  if (kind === 'exports') return !path.includes('/') && /\.(?:zip|json|jsonl|ndjson|html?)$/i.test(name)
  return (
    /\.jsonl(?:\.zst)?$/i.test(name) ||
    isExportName(path) ||
    sessionJson.test(name) ||
    isToolResult(path) ||
    databaseOwner(name) !== undefined
  )
}

const sessionJson = filePattern('sessions', 'manifest')
const manifest = filePattern('manifest')

/** Returns a lookup of the folder that holds a path and a session's manifest. All files below such a folder are one session. */
export function sessionFolders(all: readonly string[]): (path: string) => string | undefined {
  const folders = new Set(all.filter((path) => manifest.test(path)).map((path) => path.slice(0, path.lastIndexOf('/') + 1)))
  return (path) => {
    for (let end = path.lastIndexOf('/'); end > 0 && folders.size > 0; end = path.lastIndexOf('/', end - 1))
      if (folders.has(path.slice(0, end + 1))) return path.slice(0, end + 1)
    return undefined
  }
}

/** The thread id in the name of a Codex file. */
const threadOf = (path: string): string | undefined => rolloutIds(path)?.thread

/** Top-level file names in ChatGPT, Claude, DeepSeek, Grok, Le Chat and VIVIM exports. */
const top = /^(?:conversations(?:[-_]\d+)?|prod-grok-backend|chat-[\da-f-]{36}|manifest-.*|vivim-export)\.json$/i
/** A Google Takeout folder name, optionally numbered. */
const takeout = /^takeout(?:[ -]?\(?\d+\)?)?$/i

/** Whether a file at the top of a sessions folder may be an export. It is only looked at, to say that it is not imported. */
export const isExportName = (path: string): boolean => /^(?:[^/]+\.zip|conversations(?:[-_]\d+)?\.json)$/i.test(path)

/** Whether a folder looks like an extracted export, judging by its name and entries. */
export const isUnpacked = (folder: string, names: readonly string[]): boolean =>
  !folder.startsWith('.') &&
  !unfinished.test(folder) &&
  !folder.includes('\\') &&
  (takeout.test(folder) || names.some((name) => top.test(name)))

/** Whether the path is a session's separately stored tool result. */
export const isToolResult = (path: string): boolean => /\/tool-results\/[^/]+$/.test(path)

/** Whether the path may be a subagent file outside `subagents/`. Only its content identifies its session. */
export const isLooseAgent = (path: string): boolean =>
  threadOf(path) !== undefined || (/^agent-[^/]*\.jsonl$/i.test(baseName(path)) && !path.includes('/subagents/'))

/**
 * Expands `changed` to one group of files per session, keeping order. A group has `x.jsonl`, everything under `x/`, and the
 * sibling subagent files for which `sessionOf` returns `x`. A Codex group has all files of a thread and its subagents.
 */
export function groupBySession(
  changed: readonly string[],
  all: readonly string[],
  sessionOf: (path: string) => string | undefined,
): string[][] {
  const files = new Set(all)
  const folderOf = sessionFolders(all)
  const keyOf = (path: string): string => {
    if (isLooseAgent(path)) return sessionOf(path) ?? threadOf(path) ?? stemOf(path)
    for (let end = path.indexOf('/'); end !== -1; end = path.indexOf('/', end + 1)) {
      const above = path.slice(0, end)
      // Cursor keeps `x.jsonl` inside `x/`.
      if (files.has(`${above}.jsonl`) || files.has(`${above}/${baseName(above)}.jsonl`)) return above
    }
    return folderOf(path) ?? stemOf(path)
  }
  const groups = new Map<string, string[]>()
  for (const path of changed) groups.set(keyOf(path), [])
  for (const path of all) groups.get(keyOf(path))?.push(path)
  return [...groups.values()].filter((group) => group.length > 0)
}

const stemOf = (path: string): string =>
  path.slice(0, path.length - baseName(path).length) + baseName(path).replace(/\.[^.]*$/, '')

/** Milliseconds a file must stay unchanged before import. */
export const SETTLE_MS = 5000
/** A file older than this many milliseconds counts as complete without a second scan. */
const STABLE_AGE_MS = 60_000

/** Whether writing has finished. `unchanged` is in milliseconds, and `now` is wall-clock time. */
export const isSettled = ({ size, modified }: ScannedFile, unchanged: number, now: number): boolean =>
  size > 0 && (unchanged >= SETTLE_MS || (modified <= now && now - modified >= STABLE_AGE_MS))

/** A session that is rewritten without a pause is imported after this many milliseconds. */
export const LONGEST_WAIT_MS = 30_000
/** Such a session can be read at any time, because a half-written line is left for later. */
export const growsByLines = (path: string): boolean => /\.jsonl$/i.test(path)

/** The outcome of importing a batch of files. */
export type BatchOutcome = 'taken' | 'failed' | 'smaller' | 'later'

/** Whether the file's content caused the error, so that retrying cannot help. */
const isContentError = (code: string): boolean => code.startsWith('import-') || code === 'too-large'

/**
 * Classifies an import of `groups` sessions or files. `smaller`: retry with half the batch to isolate a bad file. `later`:
 * the failure was unrelated to the files.
 */
export function batchOutcome(run: { state: string; error: { code: string } | null }, groups: number): BatchOutcome {
  // Cancelled imports are not retried, and the job queue resumes interrupted ones.
  if (run.state !== 'failed') return 'taken'
  if (!isContentError(run.error?.code ?? '')) return 'later'
  return groups > 1 ? 'smaller' : 'failed'
}
