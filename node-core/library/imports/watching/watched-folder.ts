/**
 * Scans one folder, periodically and on change notifications, for files to import. Processed files are tracked across
 * restarts by size, modification time and inode.
 */

import { relative, sep } from 'node:path'
import type { Scheduler } from '../../../base/scheduler.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { type ErrorCode, isVivimError } from '../../../contract/errors.ts'
import type { Clock } from '../../../ports/clock.ts'
import type { Query, Reader } from '../../../ports/storage.ts'
import { createLocks } from '../../../util/lock.ts'
import { READERS_REVISION } from '../../conversations/index.ts'
import { isDatabaseName } from '../reading/names.ts'
import type { ChangeWatcher, ChangeWatcherFactory } from './changes.ts'
import {
  growsByLines,
  isExportName,
  isSettled,
  isToolResult,
  LONGEST_WAIT_MS,
  type Recognised,
  type ScannedFile,
  SETTLE_MS,
} from './rules.ts'
import { scanFolder, statFile } from './scan.ts'
import { countSessions } from './session-count.ts'
import {
  type FileFailure,
  filePathHash,
  fileStateHash,
  type Outcome,
  type Owner,
  type ProcessedFiles,
  putFile,
  readFiles,
  type StoredFolder,
} from './store.ts'

export interface WatchedFolderDeps {
  owner: Owner
  folder: StoredFolder
  reader: Reader
  write(queries: readonly Query[]): Promise<void>
  clock: Clock
  scheduler: Scheduler
  listen: ChangeWatcherFactory
  /** The node's version. */
  version: string
  /** Called when files are ready to import. */
  onReady(): void
  onScanned(): Promise<void>
  onError(error: unknown, what: string): void
}
/** A pending file with its path hash (`file`) and metadata hash (`known`). */
export interface PendingFile extends ScannedFile {
  readonly file: string
  readonly known: string
  /** Whether an earlier version was imported. */
  readonly again: boolean
  /** Set if it has not changed, but earlier readers imported it. */
  readonly isOutdated?: true
}

/** Polling intervals in milliseconds, with and without complete change notifications. */
const SLOW_POLL_MS = 10 * MINUTE
const FAST_POLL_MS = 60_000
/** Debounce delay between a change and a scan, in milliseconds. */
const DEBOUNCE_MS = 2000
/** The same for a change to a known session, which needs no scan. */
const SESSION_DEBOUNCE_MS = 500
/** Minimum pause as a multiple of scan duration. Limits scanning to 5% of the time. */
const SCAN_PAUSE_FACTOR = 20
const ROWS = 200
/** The current revision, and then earlier ones. The second number rises when readers find more in a file than the store has kept. */
const REVISIONS = [`${READERS_REVISION}.1`, '3']

export type WatchedFolder = ReturnType<typeof watchedFolder>

export function watchedFolder(parts: WatchedFolderDeps) {
  const { owner, folder, reader, clock } = parts
  const tasks = parts.scheduler.scope('scanning a watched folder')
  /** Each file's latest state and when it was first observed. */
  const seen = new Map<string, { file: string; state: string; known: string; revised?: string; since: number }>()
  /** Known sessions that have changed since they were last looked at. */
  const touched = new Set<string>()
  /** The formats of Codex and subagent files, which every import of their neighbours asks for. */
  const recognised = new Map<string, Recognised>()
  let root = folder.path
  const exclusive = createLocks()
  let kept: ProcessedFiles | undefined
  let files: readonly ScannedFile[] = []
  let ready: readonly PendingFile[] = []
  /** The files that are still being written, and since when they have waited. */
  const unsettled = new Map<string, number>()
  let sessions = 0
  let trouble: { code: ErrorCode; at: number } | null = null
  let notBefore = 0
  let looked = false
  /** Whether every change since the last scan is in `touched`. */
  let isKnown = false
  /** The folders that were watched during the whole of the last scan. */
  let watchedFolders: ReadonlySet<string> = new Set()
  let changesSeen = 0
  let forgotten = false

  const changes: ChangeWatcher = parts.listen((changed = root) => {
    const path = relative(root, changed).replaceAll(sep, '/')
    if (folder.kind !== 'sessions' || !growsByLines(path) || !seen.has(path)) return rescan()
    touched.add(path)
    tasks.later('touched', SESSION_DEBOUNCE_MS, () => exclusive('files', lookAtTouched))
  })

  const versionedHash = (file: string, { state }: ScannedFile): string => fileStateHash(owner, file, `${state}/${parts.version}`)

  /** What is stored for an imported session, so that new readers read it again. */
  const revisedHash = (file: string, { state }: ScannedFile, revision = REVISIONS[0]): string =>
    fileStateHash(owner, file, `${state}/readers ${revision}`)

  /** Schedules a scan unless an earlier one is pending. */
  function plan(milliseconds: number): void {
    tasks.later('scan', Math.max(milliseconds, notBefore - clock.monotonic()), () => exclusive('files', () => look()))
  }

  function rescan(): void {
    isKnown = false
    changesSeen++
    plan(DEBOUNCE_MS)
  }

  async function lookAtTouched(): Promise<void> {
    const paths = [...touched]
    touched.clear()
    const found = new Map<string, ScannedFile>()
    for (const path of paths) {
      const file = await statFile(root, path)
      if (file) found.set(path, file)
      else rescan()
    }
    files = files.map((file) => found.get(file.path) ?? file)
    const waiting = await sort([...found.values()])
    ready = [...ready.filter(({ path }) => !found.has(path)), ...waiting]
    if (unsettled.size > 0) plan(SETTLE_MS)
    if (ready.length > 0) parts.onReady()
  }

  /** `isAsked`: someone waits for it, so there is no pause, and a session need not settle. */
  async function look(isAsked = false): Promise<void> {
    const from = clock.monotonic()
    // A scan that became due during the previous one also waits for the pause.
    if (from < notBefore && !isAsked) return plan(0)
    const changesBefore = changesSeen
    isKnown = false
    let next = FAST_POLL_MS
    try {
      kept ??= await readFiles(reader, owner, folder.path)
      const found = await scanFolder(folder.path, folder.kind, tasks.signal)
      files = found.files
      root = found.folders[0] ?? root
      const present = new Set(files.map(({ path }) => path))
      for (const byPath of [seen, unsettled, recognised])
        for (const path of byPath.keys()) if (!present.has(path)) byPath.delete(path)
      if (folder.kind === 'sessions') sessions = await countSessions(folder.path, files)
      // A change between the scan and the start of a folder's watcher is not reported, so a new watcher needs another scan.
      if (changes.cover(folder.kind === 'exports' ? found.folders.slice(0, 1) : found.folders))
        next = found.folders.every((one) => watchedFolders.has(one)) ? SLOW_POLL_MS : DEBOUNCE_MS
      isKnown = next === SLOW_POLL_MS && changesSeen === changesBefore
      watchedFolders = new Set(found.folders)
      if (trouble && (trouble.code === 'not-found' || trouble.code === 'bad-request')) trouble = null
      ready = await sort(files, isAsked)
      if (unsettled.size > 0) next = SETTLE_MS
    } catch (error) {
      if (tasks.signal.aborted) return
      // Keep the list of processed files in case the folder reappears.
      changes.cover([])
      watchedFolders = new Set()
      ready = []
      unsettled.clear()
      say(isVivimError(error) ? error.code : 'internal')
      if (!isVivimError(error)) parts.onError(error, 'scanning a watched folder')
    }
    looked = true
    const took = clock.monotonic() - from
    notBefore = clock.monotonic() + took * SCAN_PAUSE_FACTOR
    plan(next)
    await parts.onScanned()
    if (ready.length > 0) parts.onReady()
  }

  /** Finds changed files that can be read now. */
  async function sort(some: readonly ScannedFile[], isAsked = false): Promise<PendingFile[]> {
    const now = clock.monotonic()
    const waiting: PendingFile[] = []
    const wasReady = new Set(ready.map(({ path }) => path))
    for (const [n, one] of some.entries()) {
      // Yield to the event loop while hashing large folders.
      if (n % 500 === 499) await new Promise<void>((resolve) => setImmediate(resolve))
      let before = seen.get(one.path)
      if (before?.state !== one.state) {
        const file = before?.file ?? filePathHash(owner, folder.path, one.path)
        before = { file, state: one.state, known: fileStateHash(owner, file, one.state), since: now }
        seen.set(one.path, before)
      }
      const waitingSince = unsettled.get(one.path) ?? now
      unsettled.delete(one.path)
      const row = kept?.get(before.file)
      const { file, known } = before
      before.revised ??= revisedHash(file, one)
      const isStale = folder.kind === 'sessions' && row?.outcome === 'taken' && row.state !== before.revised
      if (isStale && (row.state === known || REVISIONS.some((revision) => row.state === revisedHash(file, one, revision)))) {
        // A database may hold chats that earlier readers did not find.
        waiting.push({ ...one, file, known, again: true, ...(!isDatabaseName(one.path) && { isOutdated: true }) })
        continue
      }
      if (row && (row.state === before.known || row.state === before.revised || row.state === versionedHash(before.file, one)))
        continue
      const isFollowed = growsByLines(one.path) && (row?.outcome ?? 'taken') === 'taken'
      const isOverdue = row?.outcome !== 'failed' && (isAsked || now - waitingSince >= LONGEST_WAIT_MS || wasReady.has(one.path))
      if (
        isSettled(one, now - before.since, clock.now()) ||
        (folder.kind === 'sessions' && one.size > 0 && (isFollowed || isOverdue))
      )
        waiting.push({ ...one, file: before.file, known: before.known, again: row?.outcome === 'taken' })
      else if (one.size > 0) unsettled.set(one.path, waitingSince)
    }
    return waiting
  }

  const say = (code: ErrorCode): void => {
    if (trouble?.code !== code) trouble = { code, at: clock.now() }
  }

  async function remember(some: readonly PendingFile[], outcome: Outcome, code?: ErrorCode): Promise<void> {
    for (let at = 0; at < some.length; at += ROWS) {
      const rows = some.slice(at, at + ROWS).map((one) => {
        const { path, file } = one
        const isRevised = outcome === 'taken' && folder.kind === 'sessions' && one.known === fileStateHash(owner, file, one.state)
        const known = isRevised ? revisedHash(file, one) : one.known
        const fault: FileFailure | undefined = code && { path, code }
        kept?.set(file, { state: known, outcome, ...(fault && { fault }) })
        return putFile(owner, folder.path, { file, state: known, outcome, fault })
      })
      // Do not recreate rows for a folder that is no longer watched.
      if (!forgotten) await parts.write(rows)
    }
    // A file that changed during its import is still due, but after a failure it must settle first.
    const done = new Map(some.map(({ path, state }) => [path, state]))
    ready = ready
      .filter(({ path, state }) => !done.has(path) || (outcome === 'taken' && done.get(path) !== state))
      .map((file) => (done.has(file.path) ? { ...file, again: true } : file))
    if (outcome !== 'taken' && some.some(({ path, state }) => (seen.get(path)?.state ?? state) !== state)) plan(SETTLE_MS)
  }

  return {
    ...folder,
    owner,
    begin: (): void => plan(0),
    /** Schedules a scan. */
    lookSoon: (milliseconds = DEBOUNCE_MS): void => plan(milliseconds),
    /** Brings `ready` up to date now. It scans only if change notifications do not tell everything. */
    refresh: (): Promise<void> =>
      exclusive('files', async () => {
        if (!isKnown || unsettled.size > 0) await look(true)
        else if (touched.size > 0) await lookAtTouched()
      }),
    ready: () => ready,
    /** All candidate paths. */
    paths: () => files.map(({ path }) => path),
    recognised,
    remember,
    /** Leaves files for the next scan. */
    postpone(paths: ReadonlySet<string>): void {
      ready = ready.filter(({ path }) => !paths.has(path))
    },
    /** Marks a file that was not understood whole, so that another version of the node reads it again. */
    untilUpgrade: (file: PendingFile): PendingFile => ({ ...file, known: versionedHash(file.file, file) }),
    /** Marks files that predate the watch as skipped. */
    async pass(given: readonly ScannedFile[]): Promise<void> {
      kept ??= new Map()
      const some = given.map((one) => {
        const file = filePathHash(owner, folder.path, one.path)
        return { ...one, file, known: fileStateHash(owner, file, one.state), again: false }
      })
      await remember(some, 'passed')
    },
    /** Records the error that blocks imports. Null clears it. */
    trouble(code: ErrorCode | null): void {
      if (code === null) trouble = null
      else say(code)
    },
    /** An old file that failed is no sign that new sessions are lost, but the newest one is. */
    stoppedBy(): ErrorCode | undefined {
      if (trouble || folder.kind !== 'sessions' || files.length === 0) return trouble?.code
      const newest = files.reduce((a, b) => (b.modified > a.modified ? b : a))
      const row = kept?.get(seen.get(newest.path)?.file ?? '')
      return row?.outcome === 'failed' ? row.fault?.code : undefined
    },
    currentState: () => ({
      looked,
      pending: ready.length + unsettled.size,
      trouble,
      sessions,
      files:
        folder.kind === 'sessions'
          ? files.filter(({ path }) => !isToolResult(path) && !isExportName(path) && !path.includes('/subagents/')).length
          : [...(kept?.values() ?? [])].filter(({ outcome }) => outcome === 'taken').length,
      // Omit failures of files that have since changed or been deleted.
      failed: files.flatMap(({ path }) => {
        const one = seen.get(path)
        const row = one && kept?.get(one.file)
        return row?.fault && row.state === one?.known ? [row.fault] : []
      }),
    }),
    /** Stops watching. `forget` also prevents further database writes. */
    async close(forget = false): Promise<void> {
      forgotten = forget
      const stopped = tasks.stop()
      changes.close()
      await stopped
    },
  }
}
