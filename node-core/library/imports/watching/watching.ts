/**
 * Schedules auto-imports from all accounts' watched folders. They run one at a time, only when no other import is active,
 * and yield to manual imports. Each is a normal import marked `watched`.
 */

import type { Scheduler } from '../../../base/scheduler.ts'
import { MINUTE } from '../../../contract/durations.ts'
import { type ErrorCode, isVivimError, VivimError } from '../../../contract/errors.ts'
import type { ImportId } from '../../../contract/ids.ts'
import { toBase32 } from '../../../contract/ids.ts'
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Query, Reader } from '../../../ports/storage.ts'
import type { WorkPolicy } from '../../../ports/work-policy.ts'
import type { ImportOwner } from '../records.ts'
import { type AutoImportDeps, type AutoImportState, importNext } from './auto-import.ts'
import type { ChangeWatcherFactory } from './changes.ts'
import { type FolderProblems, reportFolder } from './problems.ts'
import { growsByLines } from './rules.ts'
import { scanFolder } from './scan.ts'
import { dropFolder, type Owner, putFolder, readFolders, type StoredFolder } from './store.ts'
import { watchedFolder } from './watched-folder.ts'

export interface WatchingDeps extends AutoImportDeps {
  reader: Reader
  keysOf: KeysOf
  write(queries: readonly Query[]): Promise<void>
  /** Whether any account has a running or queued import. */
  importing(): boolean
  /** Auto-import pauses while the background-work policy disallows maintenance. */
  workPolicy: Pick<WorkPolicy, 'allows' | 'when'>
  scheduler: Scheduler
  /** Runs `run` later. Returns a function that cancels it. */
  after(milliseconds: number, run: () => void): () => void
  listen: ChangeWatcherFactory
  version: string
  problems: FolderProblems
  onError(error: unknown, what: string): void
}
export interface WatchedFolderStatus extends StoredFolder {
  state: 'looking' | 'watching' | 'waiting' | 'importing' | 'held' | 'trouble'
  files: number
  sessions: number
  pending: number
  last: { import: ImportId; at: number } | null
  trouble: { code: ErrorCode; at: number } | null
  failed: { path: string; code: ErrorCode }[]
}
export interface Watching {
  /** Loads an account's watched folders. */
  start(account: ImportOwner): Promise<void>
  /** Starts scanning. Folders can be added and removed before this. */
  begin(): void
  /** Stops watching for an account that is closing. Its folders stay saved. */
  forget(account: ImportOwner): Promise<void>
  /** Errors: `not-found`, `bad-request` (no folder), `already-there`. */
  add(account: ImportOwner, folder: Omit<StoredFolder, 'added'>, given: boolean): Promise<WatchedFolderStatus>
  /** Error: `not-found`. */
  remove(account: ImportOwner, path: string): Promise<void>
  list(account: ImportOwner): WatchedFolderStatus[]
  /** Imports the account's changed sessions now, and waits briefly for that. Returns whether the library has them all. */
  catchUp(account: ImportOwner): Promise<boolean>
  /** The folders that have stopped working, and why. */
  stopped(account: ImportOwner): { path: string; code: ErrorCode }[]
  /** Stops scheduling imports. */
  stop(): void
  /** Stops scans and waits for pending work. Stop any running import first. */
  close(): Promise<void>
}

interface Watched extends AutoImportState {
  /** Earliest time for any import (`notBefore`), and for one that only updates known sessions (`again`). */
  notBefore: number
  again: { lines: number; whole: number }
  /** How many callers wait in `catchUp`. Then no pause applies. */
  askers: number
}

const MAX_LISTED_FAILURES = 20
/** Retry delays in milliseconds: while another import runs, and after a failure unrelated to the files. */
const BUSY_RETRY_MS = 2000
const FAILURE_RETRY_MS = 10 * MINUTE
/** Milliseconds between reads of sessions that grow by lines. A read that takes longer than `usual` gets a pause in proportion. */
const PAUSE = { least: 3000, most: 30_000, usual: 400, factor: 15 }
/** Other sessions are always read whole. */
const WHOLE_READ_PAUSE_MS = MINUTE
const CATCH_UP_MS = 2000
/** After a wait in vain, the calls that follow at once do not wait too. One brief makes several. */
const NO_CATCH_UP_MS = 1000
/** How soon a turn is tried again while a caller waits and another import runs. */
const ASKED_RETRY_MS = 100

export function createWatching(parts: WatchingDeps): Watching {
  const { reader, keysOf, write, clock, workPolicy, scheduler } = parts
  const tasks = scheduler.scope('importing from a watched folder')
  const all = new Map<string, Watched>()
  let started = false
  let resting = false
  let importing: Watched | undefined
  /** Resolves when the running import of a watched folder has ended, or else the next. */
  let turnEnd = Promise.withResolvers<void>()
  let gaveUpAt = Number.NEGATIVE_INFINITY

  const keyOf = (account: ImportOwner, path: string): string => `${account.id}\0${path}`
  const ownerOf = (account: ImportOwner): Owner => ({ id: account.id, keys: keysOf(account.id) })

  async function report({ account, folder }: Watched, hasImported: boolean): Promise<void> {
    if (!all.has(keyOf(account, folder.path)) || tasks.signal.aborted) return
    const health = folder.stoppedBy() ?? (hasImported || folder.ready().length === 0 ? 'working' : 'readable')
    await reportFolder(parts.problems, account.did, folder.path, health)
  }

  function take(account: ImportOwner, kept: StoredFolder): Watched {
    const folder = watchedFolder({
      reader,
      write,
      clock,
      scheduler,
      folder: kept,
      owner: ownerOf(account),
      listen: parts.listen,
      version: parts.version,
      onReady: () => turnIn(0),
      onScanned: () => report(watched, false),
      onError: parts.onError,
    })
    const watched: Watched = {
      account,
      folder,
      last: null,
      limit: Number.POSITIVE_INFINITY,
      followed: new Map(),
      notBefore: 0,
      again: { lines: 0, whole: 0 },
      askers: 0,
    }
    all.set(keyOf(account, kept.path), watched)
    return watched
  }

  /** Schedules a check for pending files unless an earlier one is due. */
  const turnIn = (milliseconds: number): void => tasks.later('import', milliseconds, turn)

  /** Resumes once background work is allowed again. */
  function rest(): void {
    if (resting) return
    resting = true
    void workPolicy.when('maintenance', tasks.signal).then(() => {
      resting = false
      turnIn(0)
    })
  }

  async function turn(): Promise<void> {
    for (;;) {
      const now = clock.monotonic()
      const able = [...all.values()].filter(({ folder }) => folder.ready().length > 0).sort((a, b) => newestIn(b) - newestIn(a))
      const due = able.filter((one) => dueAt(one) <= now)
      const asked = due.filter(({ askers }) => askers > 0)
      const first = asked.length > 0 ? asked : due
      // Each folder's newest sessions come before the rest of any backlog.
      const next = first.find(({ last, folder }) => !last && folder.kind === 'sessions') ?? first[0]
      if (tasks.signal.aborted || able.length === 0) return
      if (!next?.askers && !workPolicy.allows('maintenance')) return rest()
      if (parts.importing()) return turnIn(next?.askers ? ASKED_RETRY_MS : BUSY_RETRY_MS)
      if (!next) return turnIn(Math.min(...able.map(dueAt)) - now)
      importing = next
      const isRepeat = next.folder.ready().some(({ again }) => again)
      try {
        const { rest, limit, imported } = await importNext(next, parts, tasks.signal)
        next.limit = limit
        if (imported) next.last = { import: toBase32(imported) as ImportId, at: clock.now() }
        const end = clock.monotonic()
        const pause = Math.min(Math.max(PAUSE.least, isRepeat ? (end - now - PAUSE.usual) * PAUSE.factor : 0), PAUSE.most)
        if (rest === 'short') next.again = { lines: end + pause, whole: end + WHOLE_READ_PAUSE_MS }
        if (rest === 'long') next.notBefore = clock.monotonic() + FAILURE_RETRY_MS
      } catch (error) {
        if (tasks.signal.aborted) return
        next.folder.trouble(isVivimError(error) ? error.code : 'internal')
        next.notBefore = clock.monotonic() + FAILURE_RETRY_MS
        parts.onError(error, 'importing from a watched folder')
      } finally {
        await report(next, true)
        importing = undefined
        turnEnd.resolve()
        turnEnd = Promise.withResolvers()
      }
    }
  }

  /** Whether all that had changed in the folder is imported. `ended` resolves when the caller stops waiting. */
  async function importChanged(watched: Watched, ended: Promise<false>): Promise<boolean> {
    const { folder } = watched
    // Lets the notifications of changes that were made before the call arrive.
    await new Promise((resolve) => setImmediate(resolve))
    await folder.refresh()
    const changed = new Set(folder.ready().map(({ path }) => path))
    // Checking for free space costs nothing, and the user may just have made some.
    if (folder.stoppedBy() === 'storage-full') watched.notBefore = 0
    watched.askers++
    try {
      while (folder.ready().some(({ path }) => changed.has(path))) {
        if (watched.notBefore > clock.monotonic()) return false
        turnIn(0)
        if ((await Promise.race([turnEnd.promise, ended])) === false) return false
      }
      return true
    } finally {
      watched.askers--
    }
  }

  async function catchUp({ id }: ImportOwner): Promise<boolean> {
    const own = [...all.values()].filter(({ account, folder }) => account.id === id && folder.kind === 'sessions')
    if (own.length === 0) return true
    if (clock.monotonic() - gaveUpAt < NO_CATCH_UP_MS && own.some(({ folder }) => folder.ready().length > 0)) return false
    const { promise: ended, resolve: end } = Promise.withResolvers<false>()
    const cancel = parts.after(CATCH_UP_MS, () => {
      gaveUpAt = clock.monotonic()
      end(false)
    })
    const imported = Promise.all(own.map((watched) => importChanged(watched, ended))).then((each) => each.every(Boolean))
    return await Promise.race([imported, ended]).finally(cancel)
  }

  const dueAt = ({ folder, notBefore, again, askers }: Watched): number =>
    askers === 0 && folder.ready().every((file) => file.again)
      ? Math.max(notBefore, folder.ready().some(({ path }) => growsByLines(path)) ? again.lines : again.whole)
      : notBefore
  const newestIn = ({ folder }: Watched): number => folder.ready().reduce((newest, { modified }) => Math.max(newest, modified), 0)

  const statusOf = (watched: Watched): WatchedFolderStatus => {
    const { folder, last } = watched
    const { looked, pending, trouble, files, sessions, failed } = folder.currentState()
    const { path, kind, added } = folder
    const state = trouble
      ? 'trouble'
      : importing === watched
        ? 'importing'
        : !looked
          ? 'looking'
          : !workPolicy.allows('maintenance')
            ? 'held'
            : pending > 0
              ? 'waiting'
              : 'watching'
    return { path, kind, added, state, files, sessions, pending, last, trouble, failed: failed.slice(0, MAX_LISTED_FAILURES) }
  }

  return {
    async start(account) {
      for (const kept of await readFolders(reader, ownerOf(account))) {
        const { folder } = take(account, kept)
        if (started) folder.begin()
      }
    },
    begin() {
      started = true
      for (const { folder } of all.values()) folder.begin()
    },
    async add(account, { path, kind }, given) {
      if (all.has(keyOf(account, path))) throw new VivimError('already-there', 'The folder is already being watched.')
      // Scan first, so that an unreadable folder is never saved.
      const { files } = await scanFolder(path, kind)
      const kept = { path, kind, added: clock.now() }
      await write([putFolder(ownerOf(account), kept)])
      const watched = take(account, kept)
      if (kind === 'exports' && !given) await watched.folder.pass(files)
      if (started) watched.folder.begin()
      return statusOf(watched)
    },
    async remove(account, path) {
      const watched = all.get(keyOf(account, path))
      if (!watched) throw new VivimError('not-found', 'The folder is not watched.')
      all.delete(keyOf(account, path))
      await watched.folder.close(true)
      await write(dropFolder(ownerOf(account), path))
      await reportFolder(parts.problems, account.did, path, 'working')
    },
    async forget({ id }) {
      const own = [...all].filter(([, one]) => one.account.id === id)
      for (const [key] of own) all.delete(key)
      await Promise.all(own.map(([, { folder }]) => folder.close()))
    },
    catchUp,
    list: (account) => [...all.values()].filter((one) => one.account.id === account.id).map(statusOf),
    stopped: ({ id }) =>
      [...all.values()].flatMap(({ account, folder }) => {
        const code = account.id === id && folder.stoppedBy()
        return code ? { path: folder.path, code } : []
      }),
    stop: () => void tasks.stop(),
    async close() {
      await Promise.all([tasks.stop(), ...[...all.values()].map(({ folder }) => folder.close())])
    },
  }
}
