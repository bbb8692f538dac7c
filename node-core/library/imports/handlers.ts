/** Handlers for `contract/api/library/imports.ts`. */

import { basename, isAbsolute } from 'node:path'
import type { FindOutdatedShares, imports } from '../../contract/api/library/imports.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, fromBase32, type ImportId, toBase32 } from '../../contract/ids.ts'
import { answerIn } from '../../contract/library/speakers.ts'
import { type Handlers, type Input, isReadingToken } from '../../contract/method.ts'
import type { Clock } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { filteredPage } from '../../util/filtered-page.ts'
import { type ScopedCall, whereOpen } from '../conversations/index.ts'
import { folderEntries, type Pack } from './folder-upload.ts'
import { withoutDeletedNames } from './forget-deleted.ts'
import type { LiveProgress } from './job.ts'
import type { ImportJobs } from './jobs.ts'
import { type ImportOwner, type ImportRecord, listImports } from './records.ts'

export interface ImportHandlerDeps {
  jobs: ImportJobs
  reader: Reader
  keysOf: KeysOf
  accountOf(did: Did): ImportOwner
  clock: Clock
  /** Packs uploaded files into one archive. */
  pack: Pack
  shareFinders?: readonly FindOutdatedShares[]
}

type Counts = Pick<ImportRecord, 'conversations' | 'messages'>

const without = <T extends Counts>(all: T, closed: Counts): T => ({
  ...all,
  conversations: Math.max(0, all.conversations - closed.conversations),
  messages: Math.max(0, all.messages - closed.messages),
})

const choicesIn = ({ private: isPrivate, keepDeleted, ...answer }: Omit<Input<(typeof imports)['imports.upload']>, 'name'>) => ({
  answer: answerIn(answer),
  private: isPrivate,
  restoresDeleted: keepDeleted === false,
})

/**
 * Whether the import can run again to bring back deleted conversations. An upload cannot: it holds their text, so it is not kept.
 */
const isRestorable = ({ state, paths, report }: ImportRecord): boolean =>
  state === 'done' && paths.length > 0 && Boolean(report?.conversations.deleted)

/** Replaces an import's name for a token, because a file is often named after its conversation. */
const closedName = 'Import'

/** Minimum elapsed seconds for a meaningful rate estimate. */
const MIN_RATE_SECONDS = 0.3

export function importHandlers({
  jobs,
  reader,
  keysOf,
  accountOf,
  clock,
  pack,
  shareFinders = [],
}: ImportHandlerDeps): Handlers<typeof imports> {
  const progressView = (progress: LiveProgress) => {
    const { since, ...rest } = progress
    const seconds = (clock.monotonic() - since) / 1000
    const amount = progress.phase === 'importing' ? progress.messages : progress.bytes
    const rate = seconds < MIN_RATE_SECONDS ? 0 : amount / seconds
    const done = progress.totalBytes ? progress.bytes / progress.totalBytes : 0
    return {
      ...rest,
      rate,
      secondsLeft: done > 0.01 && seconds >= MIN_RATE_SECONDS ? Math.max(0, (seconds / done) * (1 - done)) : null,
    }
  }

  /** What an import brought of conversations that are outside the scope, if anything. */
  async function closedIn(call: ScopedCall, id: Uint8Array): Promise<Counts | undefined> {
    const { open } = await call.scope()
    if (!open) return undefined
    // Conversations that are arriving are not known to be closed yet.
    const { sql, parameters } = await whereOpen(call, 'conversation')
    const closed = await reader.get<Counts>(
      `SELECT count(*) AS conversations, coalesce(sum(added), 0) AS messages FROM import_item
        WHERE account = ? AND import = ? AND conversation < ? AND NOT (${sql})`,
      [accountOf(call.account).id, id, open.length, ...parameters],
    )
    return closed?.conversations ? closed : undefined
  }
  /** Does not wait for the sweep. Until an import has a report, its file may be that of a deleted conversation. */
  async function withOpenNames(call: ScopedCall, record: ImportRecord): Promise<ImportRecord> {
    if (!(await call.scope()).openCopies) return record
    return record.report ? await withoutDeletedNames(reader, accountOf(call.account).id, record) : { ...record, name: closedName }
  }
  const viewFor = async (call: ScopedCall, record: ImportRecord) => runView(await withOpenNames(call, record))
  async function openImport(call: ScopedCall, id: ImportId): Promise<Uint8Array> {
    if (await closedIn(call, fromBase32(id))) throw new VivimError('not-found')
    return fromBase32(id)
  }
  /**
   * An import's record and progress for the caller. A token can follow an import that it started, but gets neither the name nor
   * the counts of what is closed to it.
   */
  async function watch(call: ScopedCall, id: ImportId): ReturnType<ImportJobs['get']> {
    const { record, progress } = await jobs.get(accountOf(call.account), fromBase32(id))
    const closed = await closedIn(call, record.id)
    if (!closed) return { record: await withOpenNames(call, record), progress }
    return { record: { ...without(record, closed), name: closedName }, progress: progress && without(progress, closed) }
  }

  const receive = async (
    call: { account: Did } & Parameters<typeof isReadingToken>[0],
    name: string,
    bytes: AsyncIterable<Uint8Array>,
    input: Parameters<typeof choicesIn>[0],
  ) => runView(await jobs.receive(accountOf(call.account), name, bytes, { ...choicesIn(input), byReader: isReadingToken(call) }))

  return {
    'imports.upload': async ({ name, ...input }, call) => receive(call, name, call.body.bytes, input),
    'imports.upload-files': async ({ name, ...input }, call) =>
      receive(call, name, pack(folderEntries(name, call.body.files)), input),
    async 'imports.open'({ paths, ...input }, { account }) {
      if (!paths.every((path) => isAbsolute(path))) throw new VivimError('bad-request', 'paths: must be absolute.')
      const name = paths.length === 1 ? basename(paths[0] ?? '') : `${basename(paths[0] ?? '')} and ${paths.length - 1} more`
      return runView(await jobs.openPaths(accountOf(account), name, paths, choicesIn(input)))
    },
    async 'imports.restore-deleted'({ import: id }, { account }) {
      const { record } = await jobs.get(accountOf(account), fromBase32(id))
      if (!isRestorable(record)) throw new VivimError('import-not-resumable', 'Import the file again.')
      const { name, paths, within, download, answer } = record
      const options = {
        ...(within !== undefined && { within }),
        download,
        answer,
        private: record.private,
        restoresDeleted: true,
      }
      return runView(await jobs.openPaths(accountOf(account), name, paths, options))
    },
    'imports.list': (paging, call) =>
      filteredPage(
        paging,
        async ({ cursor, limit }) => {
          const { id } = accountOf(call.account)
          const offset = cursor ? Number(Buffer.from(cursor, 'base64url').toString()) : 0
          if (!Number.isSafeInteger(offset) || offset < 0) throw new VivimError('bad-request', 'cursor: not valid for this list.')
          const rows = await listImports(reader, id, keysOf(id), limit + 1, offset)
          const next = rows.length > limit ? Buffer.from(String(offset + limit)).toString('base64url') : null
          return { items: rows.slice(0, limit), next }
        },
        async ({ id, private: isPrivate }) => {
          const isClosed = (isPrivate && (await call.scope()).open) || (await closedIn(call, id))
          return isClosed ? undefined : viewFor(call, (await jobs.get(accountOf(call.account), id)).record)
        },
      ),
    async 'imports.get'({ import: id }, call) {
      const { record, progress } = await watch(call, id)
      return { ...runView(record), progress: progress && progressView(progress) }
    },
    async 'imports.report'({ import: id }, call) {
      const record = await withOpenNames(call, (await jobs.get(accountOf(call.account), await openImport(call, id))).record)
      if (!record.report) throw new VivimError('not-found', 'The import has not finished yet.')
      const outdatedShares = (await Promise.all(shareFinders.map((find) => find(id, call)))).flat()
      return { ...record.report, state: record.state, ...(outdatedShares.length > 0 && { outdatedShares }) }
    },
    'imports.cancel': async ({ import: id }, call) =>
      viewFor(call, await jobs.cancel(accountOf(call.account), await openImport(call, id))),
    'imports.resume': async ({ import: id, ...answer }, call) =>
      viewFor(call, await jobs.resume(accountOf(call.account), await openImport(call, id), answerIn(answer))),
    'imports.undo': async ({ import: id }, call) =>
      viewFor(call, await jobs.undo(accountOf(call.account), await openImport(call, id))),
    async *'imports.events'({ import: id }, call) {
      const { signal } = call
      for (;;) {
        const { record, progress } = await watch(call, id)
        if (!progress) {
          yield { event: 'done' as const, data: runView(record) }
          return
        }
        yield { event: 'progress' as const, data: progressView(progress) }
        await jobs.changed(fromBase32(id), signal)
        if (signal.aborted) return
      }
    },
  }
}

const runView = (record: ImportRecord) => ({
  id: toBase32(record.id) as ImportId,
  name: record.name,
  state: record.state,
  format: record.format,
  started: record.started,
  finished: record.finished,
  conversations: record.conversations,
  ...(record.report && { updated: record.report.conversations.updated }),
  messages: record.messages,
  ...(record.report?.conversations.unreadableTotal ? { unreadable: record.report.conversations.unreadableTotal } : {}),
  ...(record.report?.conversations.deleted ? { deleted: record.report.conversations.deleted } : {}),
  ...(record.watched ? { watched: record.watched } : {}),
  ...(record.download && { download: record.download }),
  ...(record.private ? { private: true as const } : {}),
  ...(isRestorable(record) && { restorable: true as const }),
  ...(record.error ? { error: record.error } : {}),
})
