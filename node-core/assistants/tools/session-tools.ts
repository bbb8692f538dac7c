/** A session's summary as the tools return it: its outcome, its turns, the fix of an error, and who wrote a line. */
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import { type ConversationId, type MessageId, splitUnitId, type UnitId } from '../../contract/ids.ts'
import { isAgentSession } from '../../contract/library/agent-sources.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { type AssistantFilter, type AssistantText, assistantFilter, fromChecked, ownText } from '../../library/redaction/index.ts'
import { isTrivial, type OpenSession, type Sessions } from '../../library/sessions/index.ts'
import { bestFix, fixText } from '../../text/tools/shared-summary.ts'
import type { ApiCall } from '../host.ts'
import { dayOf } from './days.ts'
import type { ToolResult } from './results.ts'

export type SessionReads = Pick<Sessions, 'blame' | 'open'>
interface Deps {
  call: ApiCall
  caller: ScopedCall
  sessions: SessionReads
  now(): number
}

/** After reading sessions for this long, a list gives only the outcomes that are stored. */
const READING_MS = 1500
const TURNS_PER_PAGE = 40
const NAMES_PER_TURN = 5
const FIX_CHARACTERS = 900
const BLAMED_TURNS = 5

const withSlashes = (path: string): string => path.replaceAll('\\', '/')
const some = (names: readonly string[]): string =>
  [...names.slice(0, NAMES_PER_TURN), ...(names.length > NAMES_PER_TURN ? [`${names.length - NAMES_PER_TURN} more`] : [])].join(
    ', ',
  )

/** The edited texts that explain an agent's change in `unit`. An edit can renumber the units of its message. */
async function editedTexts(session: OpenSession, turn: UnitId, unit: UnitId) {
  const isBeside = (a: UnitId, b: UnitId): boolean => splitUnitId(a).message === splitUnitId(b).message
  const { asked = '', ended = '', events = [] } = (await session.turns()).turns.find((one) => isBeside(one.unit, turn)) ?? {}
  const change = events.filter((event) => event.kind === 'edit').find((event) => isBeside(event.unit, unit))
  return { asked, explanation: change?.why ?? '', ended }
}

/** For one call of a tool. */
export function createSessionTools({ call, caller, sessions, now }: Deps, filter: AssistantFilter) {
  let readingMs = 0
  const excerpts = (texts: readonly string[], id: ConversationId) =>
    filter.excerpts(texts, async () => (await sessions.open(caller, id)).excerptSource())

  /** Passes the texts of all rows through the filter at once. An empty one is left out. */
  async function filtered<Key extends string>(session: OpenSession, rows: readonly Record<Key, string>[]) {
    const given = rows.flatMap((row) => Object.values<string>(row))
    const texts = (await filter.excerpts(given, session.excerptSource)).values()
    const checked = (key: string): [string, AssistantText | undefined] => [key, texts.next().value || undefined]
    return rows.map((row) => Object.fromEntries(Object.keys(row).map(checked)) as Record<Key, AssistantText | undefined>)
  }

  async function outcomeOf(session: OpenSession): Promise<ToolResult> {
    const started = now()
    const read = readingMs < READING_MS ? session.facts : session.knownFacts
    const facts = isAgentSession(session.shown.source) && (await read().catch(ignoreErrors('not-found')))
    readingMs += now() - started
    if (!facts) return {}
    const trivial = isTrivial(facts) || facts.isSubagent
    const lines = [facts.outcome.join(' | '), facts.branch ?? '', facts.failing ?? '']
    // The result is stored for all assistants, so this one's `showSecrets` does not apply.
    const checked = await session.checked(lines, () => assistantFilter({}).excerpts(lines, session.excerptSource))
    const [outcome, branch, failing] = checked.map((line) => line || undefined)
    const flags = { unfinished: facts.unfinished || undefined, mayQuoteOthers: facts.mayQuoteOthers || undefined }
    return { outcome, branch, failing, ...flags, trivial: trivial || undefined }
  }

  /** The project whose folder holds the path. */
  async function projectAt(path: string): Promise<string | undefined> {
    const folders = (await call('projects.list', {})).items.flatMap(({ id, folders, repositories }) =>
      [...folders, ...repositories.flatMap(({ folder }) => folder ?? [])].map((folder) => ({ id, folder: withSlashes(folder) })),
    )
    const around = folders.filter(({ folder }) => withSlashes(path).startsWith(`${folder}/`))
    return around.sort((a, b) => b.folder.length - a.folder.length)[0]?.id
  }

  return {
    outcomeOf,

    /** The fix of the error that `query` quotes, or else of the one in `message`. */
    async fixAt(session: OpenSession, message: MessageId | undefined, query: string) {
      const summary = isAgentSession(session.shown.source) && (await session.summary().catch(ignoreErrors('not-found')))
      if (!summary) return undefined
      const here = summary.fixes.findLast(({ unit }) => splitUnitId(unit).message === message)
      const found = here ?? bestFix(summary.fixes, query, ({ error }) => error)
      if (!found) return undefined
      const [{ error, fix } = {}] = await filtered(session, [{ error: found.error, fix: fixText(found) }])
      // The query must not match by a word that the filter has removed.
      if (!fix || (!here && !bestFix([error ?? ''], query, String))) return undefined
      return { fix: fromChecked(fix, (text) => text.slice(0, FIX_CHARACTERS).toWellFormed()), fixUnit: found.fix }
    },

    async overviewOf(session: OpenSession, start: UnitId | undefined, cursor: string | undefined): Promise<ToolResult> {
      const { turns, pullRequest } = await session.summary()
      const first = cursor ? Number.parseInt(cursor, 10) : start ? turns.findIndex(({ unit }) => unit === start) : 0
      if (first < 0) throw new VivimError('not-found', 'With overview, start must be the unit of a turn.')
      const page = turns.slice(first, first + TURNS_PER_PAGE)
      const rows = page.map(({ asked, ended, files, commits }) => ({
        asked,
        ended,
        files: some(files),
        commits: some(commits.map(({ hash, subject }) => `${hash.slice(0, 7)} ${subject}`)),
      }))
      const texts = await filtered(session, rows)
      const end = first + page.length
      return {
        ...(await outcomeOf(session)),
        pullRequest: pullRequest ? (await filter.texts([pullRequest]))[0] : undefined,
        turns: turns.length,
        items: page.map(({ unit, answer, unfinished }, at) => ({
          unit,
          ...texts[at],
          answer,
          unfinished: unfinished || undefined,
        })),
        next: end < turns.length ? ownText`${end}.0.turns` : null,
      }
    },

    async blame(
      project: string | undefined,
      request: { path: string; text: string },
      describe: (session: OpenSession) => Promise<ToolResult>,
    ): Promise<ToolResult> {
      const readable = { texts: filter.texts, excerpts }
      const found = await sessions.blame(caller, project ?? (await projectAt(request.path)), request, readable)
      const items: ToolResult[] = []
      for (const { conversation, unit, turn, time, prompt, explanation, ended, path, lines } of found.items.slice(
        0,
        BLAMED_TURNS,
      )) {
        const session = await sessions.open(caller, conversation)
        const [texts] = await filtered(session, [
          { ...(session.edits ? await editedTexts(session, turn, unit) : { asked: prompt, explanation, ended }), path },
        ])
        const link = ownText`vivim://open/${conversation}/${unit}`
        const date = time ? { date: dayOf(time) } : {}
        items.push({ ...(await describe(session)), ...date, ...texts, lines: lines.length, turn, unit, link })
      }
      const why =
        found.unknown.length > 0
          ? ownText`No stored edit wrote this text.`
          : ownText`The text is too common to tell. Give more lines around it.`
      return {
        note:
          found.pending > 0
            ? ownText`${found.pending} sessions are not read yet. Call again.`
            : items.length > 0
              ? undefined
              : why,
        items,
        unknownLines: found.unknown.length,
        commonLines: found.common.length,
      }
    },
  }
}
