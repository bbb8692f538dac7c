/** What agents did: the facts of a session, and their sums for a project. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import { RUNNING_MS, type sessions } from '../../contract/api/library/sessions.ts'
import { sources } from '../../contract/content.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { ConversationId } from '../../contract/ids.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import {
  type Library,
  matchingIdsQuery,
  type ScopedAccount,
  type ScopedCall,
  type StoredRow,
  scoped,
} from '../conversations/index.ts'
import { findProject, type Groups } from '../projects/index.ts'
import type { SessionFacts } from './facts.ts'
import { createFactsCache } from './facts-cache.ts'
import { latestCommits, mostChangedFiles } from './project-work.ts'
import { resumeCommand } from './resume.ts'
import type { FindSession } from './session-source.ts'
import { tokensOf } from './usage.ts'

interface SessionsDeps {
  library: Library
  findSession: FindSession
  groups(account: number): Promise<Groups>
}
export interface Sessions extends Feature<typeof sessions> {
  /** Error: `not-found`. */
  factsOf(call: ScopedCall, conversation: ConversationId): Promise<SessionFacts>
}

type Row = Pick<StoredRow, 'id' | 'version' | 'updated' | 'source'>

const WEEK = 7 * DAY
const WEEKS = 52
const ROWS_PER_STEP = 200
/** How long one call reads sessions before it answers with those that it has. */
const READING_MS = 400
/** A copy of an old session has a new file. So its last message must be recent too, allowing for the wait until it is imported. */
const RECENT_MS = 30 * MINUTE

export function createSessions(
  context: ContextWith<'clock' | 'config' | 'onCommit' | 'accounts' | 'scheduler' | 'storage'>,
  { library, findSession, groups }: SessionsDeps,
): Sessions {
  const { clock, accountOf } = context
  const cache = createFactsCache(context, library)
  const factsOf: Sessions['factsOf'] = async (call, id) => cache.of(await library.find(scoped(accountOf, call), id))

  /** A project with its conversations, newest first. */
  async function open(call: ScopedCall, id: string) {
    const account = scoped(accountOf, call)
    const project = await findProject(await groups(account.id), call.scope, id)
    const ids = await matchingIdsQuery(library.facets, account, { project: [project.id] })
    const sql = `SELECT id, version, updated, source FROM conversation WHERE account = ? AND id IN (${ids.sql}) ORDER BY updated DESC`
    return { account, project, rows: await context.reader.all<Row>(sql, [account.id, ...ids.parameters]) }
  }

  /** The facts that are stored, and as many more as can be read in a short time. */
  async function factsSoFar(account: ScopedAccount, rows: readonly Row[], signal: AbortSignal) {
    const all = await mapInSteps(rows, ROWS_PER_STEP, (some) => cache.known(account.did, some))
    const until = clock.monotonic() + READING_MS
    let pending = 0
    for (const [at, row] of rows.entries()) {
      if (all[at]) continue
      if (signal.aborted || clock.monotonic() > until) pending++
      else {
        const shown = await library.at(account, row.id)
        all[at] = shown && (await cache.of(shown).catch(ignoreErrors('not-found')))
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
    openAccount: cache.sweep,
    handlers: {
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
        const { account, project, rows } = await open(call, given.project)
        // A saved post is someone else's work.
        const own = rows.filter(({ source }) => sources[source] !== 'vivim')
        const { known, pending } = await factsSoFar(account, own, call.signal)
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
