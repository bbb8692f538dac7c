/** Reports agents' work: the summary of a session, its sums for a project, and the turn that wrote a line. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import { type Blame, RUNNING_MS, type sessions } from '../../contract/api/library/sessions.ts'
import { type Source, sources } from '../../contract/content.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { ConversationId, Cursor } from '../../contract/ids.ts'
import { isAgentSession } from '../../contract/library/agent-sources.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import {
  type Library,
  matchingIdsQuery,
  type ScopedAccount,
  type ScopedCall,
  type StoredRow,
  scoped,
  type VisibleConversation,
} from '../conversations/index.ts'
import { findProject, type Groups } from '../projects/index.ts'
import { type BlameRequest, createBlame, type Readable } from './blame.ts'
import { type SessionFacts, summaryFrom } from './facts.ts'
import { createFactsCache } from './facts-cache.ts'
import { createSessionOpener, type OpenSession } from './open-session.ts'
import { latestCommits, mostChangedFiles } from './project-work.ts'
import { createReadAhead, type ReadAheadDeps } from './read-ahead.ts'
import { resumeCommand } from './resume.ts'
import type { FindSession } from './session-source.ts'
import type { Summary } from './summary.ts'
import { tokensOf } from './usage.ts'

interface SessionsDeps {
  library: Library
  findSession: FindSession
  groups(account: number): Promise<Groups>
  readAhead: Pick<ReadAheadDeps, 'assistants' | 'mayRun' | 'scopeOf'>
}
export interface Sessions extends Feature<typeof sessions> {
  /** Error: `not-found`. */
  factsOf(call: ScopedCall, conversation: ConversationId): Promise<SessionFacts>
  /** Error: `not-found`. */
  open(call: ScopedCall, conversation: ConversationId): Promise<OpenSession>
  /** Erases the summaries and credentials of deleted conversations now. */
  finishErasing(): Promise<void>
  /** Without a project, it looks in all. */
  blame(call: ScopedCall, project: string | undefined, request: BlameRequest, readable?: Readable): Promise<Blame>
}

type Row = Pick<StoredRow, 'id' | 'version' | 'updated'>

/** The sources of the user's own sessions. Earlier releases stored SpecStory's sessions as transcripts. */
const workSources = sources.filter((source) => isAgentSession(source) || source === 'transcript')

const WEEK = 7 * DAY
const WEEKS = 52
const ROWS_PER_STEP = 200
/** How long one call reads sessions before it answers with those that it has. */
const READING_MS = 400
const BLAME_READING_MS = 15_000
const TURNS_PER_STEP = 20
/** A copy of an old session has a new file. So its last message must be recent too, allowing for the wait until it is imported. */
const RECENT_MS = 30 * MINUTE

export function createSessions(
  context: ContextWith<'clock' | 'config' | 'failed' | 'onCommit' | 'accounts' | 'scheduler' | 'storage'>,
  { library, findSession, groups, readAhead }: SessionsDeps,
): Sessions {
  const { clock, accountOf } = context
  const cache = createFactsCache(context, library)
  const opener = createSessionOpener(library, cache)
  const find = (call: ScopedCall, id: ConversationId) => library.find(scoped(accountOf, call), id)
  const factsOf: Sessions['factsOf'] = async (call, id) => cache.of(await find(call, id), 'facts')

  async function summaryOf(call: ScopedCall, id: ConversationId): Promise<Summary> {
    const shown = await find(call, id)
    return summaryFrom(await cache.of(shown, 'turns'), shown.head.registers.project?.[0]?.id)
  }

  /** Newest first. */
  async function rowsOf(account: ScopedAccount, project: string | undefined, source?: readonly Source[]): Promise<Row[]> {
    const ids = await matchingIdsQuery(library.facets, account, { project: project ? [project] : undefined, source })
    const sql = `SELECT id, version, updated FROM conversation WHERE account = ? AND id IN (${ids.sql}) ORDER BY updated DESC`
    return await context.reader.all<Row>(sql, [account.id, ...ids.parameters])
  }

  async function blame(
    call: ScopedCall,
    project: string | undefined,
    request: BlameRequest,
    readable?: Readable,
  ): Promise<Blame> {
    const account = scoped(accountOf, call)
    const rows = await rowsOf(account, project, workSources)
    const search = createBlame(library, request, readable)
    const until = clock.monotonic() + BLAME_READING_MS
    const pending = await mapInSteps(rows, TURNS_PER_STEP, async (some) => {
      const known = await cache.known(account.did, some, 'turns')
      const unread: Row[] = []
      for (const [at, row] of some.entries()) {
        if (!known[at] && clock.monotonic() > until) unread.push(row)
        else {
          const shown = known[at] ? undefined : await library.at(account, row.id)
          const turns = known[at] ?? (shown && (await cache.of(shown, 'turns').catch(ignoreErrors('not-found'))))
          if (turns) search.add(row.id, turns)
        }
      }
      return unread
    })
    return { ...(await search.finish((local) => library.at(account, local))), pending: pending.length }
  }

  /** A project with its conversations, newest first. */
  async function open(call: ScopedCall, id: string, source?: readonly Source[]) {
    const account = scoped(accountOf, call)
    const project = await findProject(await groups(account.id), call.scope, id)
    return { account, project, rows: await rowsOf(account, project.id, source) }
  }

  /** The facts that are stored, and as many more as can be read in a short time. */
  async function factsSoFar(account: ScopedAccount, rows: readonly Row[], signal: AbortSignal) {
    const all = await mapInSteps(rows, ROWS_PER_STEP, (some) => cache.known(account.did, some, 'facts'))
    const until = clock.monotonic() + READING_MS
    let pending = 0
    for (const [at, row] of rows.entries()) {
      if (all[at]) continue
      if (signal.aborted || clock.monotonic() > until) pending++
      else {
        const shown = await library.at(account, row.id)
        all[at] = shown && (await cache.of(shown, 'facts').catch(ignoreErrors('not-found')))
      }
    }
    return { known: all.filter((facts) => facts !== undefined), pending }
  }

  context.onCommit((id, contentOnly, records) => {
    const account = contentOnly || records ? undefined : context.accounts().find((one) => one.id === id)
    if (account) cache.sweep(account)
  })

  return {
    factsOf,
    open: async (call, id) => opener.open(await find(call, id)),
    blame,
    finishErasing: cache.finishSweeps,
    tasks: [{ stop: cache.finishSweeps }, createReadAhead(context, { library, cache, ...readAhead })],
    openAccount: cache.sweep,
    closeAccount: opener.release,
    stop: opener.release,
    handlers: {
      async 'conversations.summary'({ conversation }, call) {
        const { turns, ...summary } = await summaryOf(call, conversation)
        return { ...summary, turns: turns.length, branch: (await factsOf(call, conversation)).branch }
      },
      async 'conversations.turns'({ conversation, cursor, limit }, call) {
        const { turns } = await summaryOf(call, conversation)
        if (cursor && !/^\d{1,9}$/.test(cursor)) throw new VivimError('bad-request', 'cursor: not valid for this list.')
        const [start, end] = [Number(cursor ?? 0), Number(cursor ?? 0) + limit]
        return { items: turns.slice(start, end), next: end < turns.length ? (String(end) as Cursor) : null, total: turns.length }
      },
      async 'conversations.outcomes'({ conversations }, call) {
        const found: VisibleConversation[] = []
        for (const id of new Set(conversations)) {
          const shown = await find(call, id).catch(ignoreErrors('not-found'))
          if (shown && isAgentSession(shown.source)) found.push(shown)
        }
        const { known, pending } = await factsSoFar(
          scoped(accountOf, call),
          found.map(({ row }) => row),
          call.signal,
        )
        const items = known.map(({ conversation, outcome, branch, unfinished, failing }) => ({
          conversation,
          outcome,
          branch,
          unfinished,
          failing,
        }))
        return { items, pending }
      },
      async 'projects.blame'({ project, ...request }, call) {
        const { id } = await findProject(await groups(accountOf(call.account).id), call.scope, project)
        return await blame(call, id, request)
      },
      async 'conversations.work'({ conversation }, call) {
        const { duration, branch, files, usage } = await factsOf(call, conversation)
        return { duration, branch, files: files.map(({ unit: _unit, time: _time, ...file }) => file), tokens: tokensOf([usage]) }
      },
      async 'conversations.original'({ conversation }, call) {
        const { source, head, row } = await library.find(scoped(accountOf, call), conversation)
        const command = resumeCommand(source, head.key, head.registers.project?.[0]?.id, context.config.platform)
        const state = command ? await (await findSession(call.account, { source, key: head.key }))?.state() : undefined
        if (!state) return { command: null, running: false }
        return { command, running: clock.now() - state.changed < RUNNING_MS && clock.now() - row.updated < RECENT_MS }
      },
      async 'projects.activity'({ until, project }, call) {
        const weeks = new Array<number>(WEEKS).fill(0)
        for (const { updated } of (await open(call, project)).rows) {
          const week = WEEKS - 1 - Math.floor((until - 1 - updated) / WEEK)
          if (week >= 0 && week < WEEKS) weeks[week] = (weeks[week] ?? 0) + 1
        }
        return { weeks }
      },
      async 'projects.work'(given, call) {
        const { account, project, rows } = await open(call, given.project, workSources)
        const { known, pending } = await factsSoFar(account, rows, call.signal)
        const titled = async <T extends { conversation: ConversationId }>(place: T) => ({
          ...place,
          title: (await library.find(account, place.conversation).catch(ignoreErrors('not-found')))?.head.title ?? null,
        })
        const folders = [...project.folders, ...project.repositories.flatMap(({ folder }) => folder ?? [])]
        const files = mostChangedFiles(known, folders).map(async (file) => ({
          ...file,
          latest: await Promise.all(file.latest.map(titled)),
        }))
        return {
          pending,
          files: await Promise.all(files),
          commits: await Promise.all(latestCommits(known).map(titled)),
          tokens: tokensOf(known.map(({ usage }) => usage)),
        }
      },
    },
  }
}
