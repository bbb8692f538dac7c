/** Selects and imports the next batch from a watched folder, and records the outcome. */
import { basename } from 'node:path'
import { BACKLOG_SESSIONS } from '../../../contract/api/library/watching.ts'
import { HOUR } from '../../../contract/durations.ts'
import type { ErrorCode } from '../../../contract/errors.ts'
import type { ImportId } from '../../../contract/ids.ts'
import { agentNameOf } from '../../../contract/library/not-understood.ts'
import type { Clock } from '../../../ports/clock.ts'
import { withAncestors } from '../../../text/rollout-names.ts'
import type { ImportJobs } from '../jobs.ts'
import type { ImportOwner, ImportRecord } from '../records.ts'
import { batchOutcome, groupBySession, growsByLines, isExportName, isLooseAgent, isToolResult, type Recognised } from './rules.ts'
import type { PendingFile, WatchedFolder } from './watched-folder.ts'

/** Detects formats by reading only the start of each file. */
export type Recognise = (folder: string, paths: readonly string[]) => Promise<Recognised[]>

/** Bytes of disk space that auto-import leaves free for the user. */
const MIN_FREE_BYTES = 1024 ** 3
/** Session folders give only agents' own files: no copies as text, and no exports of VS Code or opencode. */
const isSession = ({ source, format }: NonNullable<Recognised>): boolean =>
  agentNameOf(source) !== undefined && !/^(?:github-copilot|opencode|.*-text)$/.test(format)
/** Formats that are not imported from export folders. */
const sessionsOnly = /^(?:claude-code|codex)$/
/** The first import of a backlog takes only this many sessions, the newest. */
const FIRST_SESSIONS = 20
/** A changed session gets an import of its own, which its later changes join. A backlog starts only this many at a time. */
const MAX_NEWLY_FOLLOWED = 8
const FOLLOWED_MS = HOUR

/** A folder's state between imports. */
export interface AutoImportState {
  account: ImportOwner
  folder: WatchedFolder
  /** The latest import since the node started. */
  last: { import: ImportId; at: number } | null
  /** Maximum sessions per import. Reduced after a failure. */
  limit: number
  /** The recent imports of a single session, by each of its files. */
  followed: Map<string, { id: Uint8Array; until: number }>
}

export interface AutoImportDeps {
  jobs: Pick<ImportJobs, 'openPaths' | 'extend' | 'changed' | 'get'>
  recognise: Recognise
  clock: Clock
  /** Free disk space in bytes. */
  free(): Promise<number>
}
export interface AutoImportResult {
  /** The id of the import, if one ran. */
  imported?: Uint8Array
  /** Delay before the next import from this folder. */
  rest: 'none' | 'short' | 'long'
  /** Maximum sessions in the next import. */
  limit: number
}

/** Imports up to `limit` pending sessions, or one download. Resolves when the import ends. */
export async function importNext(state: AutoImportState, deps: AutoImportDeps, signal: AbortSignal): Promise<AutoImportResult> {
  const { folder, limit, followed } = state
  const all = folder.paths()
  const recognise = remembering(folder.recognised, deps.recognise)
  const sessionOf = new Map<string, string>()
  // Unchanged files come last, and in imports of their own.
  const due = folder.ready().filter(({ isOutdated }) => !isOutdated)
  const ready = due.length === 0 ? folder.ready() : folder.kind === 'sessions' && !state.last ? newestOf(due) : due
  const known = await filterByFormat(folder, ready, all, recognise, sessionOf)
  let result: AutoImportResult = { rest: 'none', limit }
  if (known.length === 0) return result
  if (folder.kind === 'sessions') await resolveAgentSessions(folder, known, all, recognise, sessionOf)

  const changed = known.map(({ path }) => path)
  const groups =
    folder.kind === 'exports'
      ? [changed.slice(0, 1)]
      : groupBySession(changed, all, (path) => sessionOf.get(path)).slice(0, limit)
  const grown = new Set(known.filter(({ again, isOutdated }) => again && !isOutdated).map(({ path }) => path))
  for (const [path, { until }] of followed) if (until <= deps.clock.now()) followed.delete(path)
  const isFollowed = (group: string[]): boolean => group.some((path) => followed.has(path))
  const starting = groups
    .filter((group) => !isFollowed(group) && group.some((path) => grown.has(path)))
    .slice(0, MAX_NEWLY_FOLLOWED)
  const isApart = (group: string[]): boolean => isFollowed(group) || starting.includes(group)
  const baseOf = async (path: string): Promise<string | undefined> => (await recognise(folder.path, [path]))[0]?.base
  for (const batch of Map.groupBy(groups, (group) => isApart(group) && group).values()) {
    const inside = new Set(batch.flat())
    // A fork needs the threads that it was forked from, unless the import has every file anyway.
    const paths = inside.size < all.length ? await withAncestors([...inside], all, baseOf) : [...inside]
    if (signal.aborted) break
    result = await importBatch(state, deps, {
      sessions: batch.length,
      inside,
      paths,
      files: known.filter(({ path }) => inside.has(path)),
    })
    if (result.rest !== 'short') break
  }
  return result
}

function newestOf(ready: readonly PendingFile[]): readonly PendingFile[] {
  const sessions = ready.filter(({ path }) => !isToolResult(path) && !path.includes('/subagents/'))
  if (sessions.length < BACKLOG_SESSIONS) return ready
  const newest = sessions.sort((a, b) => b.modified - a.modified).slice(0, FIRST_SESSIONS)
  // A session's other files are in a folder of its name.
  const folders = newest.map(({ path }) => path.replace(/(?:\.jsonl)?$/, '/'))
  return ready.filter((file) => newest.includes(file) || folders.some((folder) => file.path.startsWith(folder)))
}

/** Recognizing starts a thread, which would cost more than importing a turn. */
const remembering =
  (known: Map<string, Recognised>, recognise: Recognise): Recognise =>
  async (folder, paths) => {
    const asked = paths.filter((path) => !known.has(path))
    const answers = new Map((asked.length > 0 ? await recognise(folder, asked) : []).map((answer, at) => [asked[at], answer]))
    for (const [path, answer] of answers) if (answer && path && isLooseAgent(path)) known.set(path, answer)
    return paths.map((path) => known.get(path) ?? answers.get(path))
  }

/** `inside` has all files of the sessions, `paths` adds what they inherit, and `files` are those that changed. */
async function importBatch(
  { account, folder, limit, followed }: AutoImportState,
  { jobs, free }: AutoImportDeps,
  { sessions, inside, paths, files }: { sessions: number; inside: Set<string>; paths: string[]; files: PendingFile[] },
): Promise<AutoImportResult> {
  if ((await free()) < files.reduce((sum, { size }) => sum + size, 0) + MIN_FREE_BYTES) {
    folder.trouble('storage-full')
    return { rest: 'long', limit }
  }
  const isRepair = files.length > 0 && files.every(({ isOutdated }) => isOutdated)
  const options = {
    within: folder.path,
    watched: true,
    download: folder.kind === 'exports' || undefined,
    ...(isRepair && { repair: true as const }),
  } as const
  const own = folder.kind === 'sessions' && sessions === 1 && !isRepair ? [...inside].filter(growsByLines) : []
  const open = own.map((path) => followed.get(path)).find(Boolean)
  const name = basename(sessions === 1 ? (files[0]?.path ?? folder.path) : folder.path)
  const record = open
    ? await jobs.extend(account, open.id, paths)
    : await waitForImport(jobs, account, (await jobs.openPaths(account, name, paths, options)).id)
  for (const path of own)
    if (record?.state === 'done') followed.set(path, { id: record.id, until: record.started + FOLLOWED_MS })
    else followed.delete(path)
  return record
    ? { imported: record.id, ...(await recordOutcome(folder, files, sessions, limit, record)) }
    : { rest: 'none', limit }
}

async function waitForImport(jobs: AutoImportDeps['jobs'], account: ImportOwner, id: Uint8Array): Promise<ImportRecord> {
  const { signal } = new AbortController()
  while (await jobs.changed(id, signal));
  return (await jobs.get(account, id)).record
}

/** Records the outcome and chooses the next delay and batch size. */
async function recordOutcome(
  folder: WatchedFolder,
  files: readonly PendingFile[],
  groups: number,
  limit: number,
  record: ImportRecord,
): Promise<Pick<AutoImportResult, 'rest' | 'limit'>> {
  const code = (record.error?.code ?? 'internal') as ErrorCode
  const end = batchOutcome(record, groups)
  if (end === 'smaller') return { rest: 'none', limit: Math.max(1, groups >> 1) }
  if (end === 'later') {
    folder.trouble(code)
    return { rest: 'long', limit }
  }
  folder.trouble(null)
  if (end === 'failed') await folder.remember(files, 'failed', code)
  else {
    const refs = record.report?.warnings
      .filter(({ code }) => /^(?:(?:records|table|markup)-unknown|chat-empty)$/.test(code ?? ''))
      .map(({ ref }) => ref)
    const isPartly = ({ path }: PendingFile): boolean => refs?.some((ref) => ref.includes(basename(path))) ?? false
    await folder.remember(
      files.map((file) => (isPartly(file) ? folder.untilUpgrade(file) : file)),
      'taken',
    )
  }
  return { rest: folder.kind === 'sessions' && groups < limit ? 'short' : 'none', limit: limit * 2 }
}

/** Returns the files whose format matches the folder kind. Others are skipped until they change, which the folder's entry says, and unreadable ones until the next scan. */
async function filterByFormat(
  folder: WatchedFolder,
  ready: readonly PendingFile[],
  all: readonly string[],
  recognise: Recognise,
  sessionOf: Map<string, string>,
): Promise<PendingFile[]> {
  const files = new Set(all)
  // Tool results have no detectable format, so accept them if their session exists.
  const stray = ready.filter(({ path }) => isToolResult(path) && !files.has(path.replace(/\/tool-results\/[^/]+$/, '.jsonl')))
  // Previously imported files skip detection.
  const strange = ready.filter(({ path, again }) => !again && !isToolResult(path))
  const answers =
    strange.length === 0
      ? []
      : await recognise(
          folder.path,
          strange.map(({ path }) => path),
        )
  /** With the reason to show, unless the file has nothing to do with conversations. */
  const none = new Map<PendingFile, ErrorCode | undefined>(stray.map((file) => [file, undefined]))
  const unreadable = new Set<string>()
  for (const [n, file] of strange.entries()) {
    const answer = answers[n]
    if (answer === undefined) unreadable.add(file.path)
    else if (!answer) none.set(file, undefined)
    else if (answer.isBrokenArchive) none.set(file, 'import-damaged')
    else if (folder.kind === 'exports' && sessionsOnly.test(answer.format)) none.set(file, 'import-not-watched')
    else if (folder.kind === 'sessions' && (!isSession(answer) || isExportName(file.path)))
      none.set(file, agentNameOf(answer.source) && !isExportName(file.path) ? undefined : 'import-not-watched')
    else if (answer.session !== undefined) sessionOf.set(file.path, answer.session)
  }
  folder.postpone(unreadable)
  for (const [code, some] of Map.groupBy(none.keys(), (file) => none.get(file))) await folder.remember(some, 'passed', code)
  return ready.filter((file) => !none.has(file) && !unreadable.has(file.path))
}

/** Resolves the sessions of subagent files in the same folders as `known`. */
async function resolveAgentSessions(
  folder: WatchedFolder,
  known: readonly PendingFile[],
  all: readonly string[],
  recognise: Recognise,
  sessionOf: Map<string, string>,
): Promise<void> {
  const places = new Set(known.map(({ path }) => path.slice(0, path.lastIndexOf('/') + 1)))
  const unknown = all.filter(
    (path) => isLooseAgent(path) && !sessionOf.has(path) && places.has(path.slice(0, path.lastIndexOf('/') + 1)),
  )
  const answers = unknown.length === 0 ? [] : await recognise(folder.path, unknown)
  for (const [n, path] of unknown.entries()) {
    const session = answers[n]?.session
    if (session !== undefined) sessionOf.set(path, session)
  }
}
