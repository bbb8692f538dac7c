/** The MCP tools for the user's own library. They read within the assistant's scope, and answer through its filter. */

import type { LRUCache } from 'lru-cache'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { ConversationId, MessageId, UnitId } from '../../contract/ids.ts'
import { lastMessageOf } from '../../contract/library/last-message.ts'
import type { Limits } from '../../contract/scope.ts'
import { type ScopedCall, summaryOf } from '../../library/conversations/index.ts'
import type { Groups } from '../../library/projects/index.ts'
import { type AssistantText, assistantFilter, ownText } from '../../library/redaction/index.ts'
import type { OpenSession } from '../../library/sessions/index.ts'
import { projectsMark, withoutRecalled } from '../../text/recalled.ts'
import type { ApiCall } from '../host.ts'
import type { CircleAccess } from './circles.ts'
import { dayOf, timeOf } from './days.ts'
import { type Hit, hitAsEdited } from './edited-hits.ts'
import { createMemoryTool, type MemoryToolDeps } from './memory-tool.ts'
import { pageOfTexts } from './paging.ts'
import { FOREIGN, meaningNoteOf, type ToolResult, type Tools } from './results.ts'
import { createSessionTools, type SessionReads } from './session-tools.ts'
import { createSharedTools } from './shared-tools.ts'
import type { ToolInput } from './tool-definitions.ts'
import { shortened, type TranscriptCache, transcriptOf } from './transcript.ts'
import { type ConnectorSaves, createWritingTools } from './writing-tools.ts'

/** `call` and `caller` have the assistant's scope. */
export interface ToolDeps {
  call: ApiCall
  groupsOf(account: number): Promise<Groups>
  sessions: SessionReads
  readMemory: MemoryToolDeps['readMemory']
  caller: ScopedCall
  transcripts: TranscriptCache
  /** Every brief lists nearly the same sessions, while an agent waits. */
  briefItems: LRUCache<string, ToolResult>
  /** Only for an app that signed in by OAuth. */
  connectorSaves: ConnectorSaves | undefined
  unansweredNote(): Promise<AssistantText | undefined>
  now(): number
}

/** The size of a list or a search without `limit`, as JSON. */
const DEFAULT_PAGE_CHARACTERS = 5000
const ENDED_CHARACTERS = 240
const MAX_NAMED_PROJECTS = 50
/** Further hits only name the place of their fix. */
const FIXES_PER_PAGE = 2
const OTHER_PASSAGES = 10

/** It is in every list and search, so it does not tell whether a web chat would have matched. */
const WEB_CHATS_CLOSED = ownText`The user’s web chats are closed to you, and were not looked at. The user can open them in VIVIM’s Settings.`

const messageOf = (unit: UnitId): MessageId => unit.slice(0, unit.lastIndexOf('-')) as MessageId

/** Shortens the items' texts until the page has the default size. */
function fitted(page: ToolResult & { items: ToolResult[] }): ToolResult {
  let { items } = page
  for (let length = 200; length > 0 && JSON.stringify({ ...page, items }).length >= DEFAULT_PAGE_CHARACTERS; length -= 20) {
    const cut = ([key, value]: [string, unknown]): [string, unknown] =>
      typeof value === 'string' && /^(?:title|text|ended|outcome)$/.test(key) ? [key, shortened(value, length)] : [key, value]
    items = items.map((item) => Object.fromEntries(Object.entries(item).map(cut)) as ToolResult)
  }
  return { ...page, items }
}

export function createTools(deps: ToolDeps, access: CircleAccess & Limits & { folder?: string | undefined }): Tools {
  const { call, groupsOf, transcripts, now } = deps
  const filter = assistantFilter(access)
  const sessions = createSessionTools(deps, filter)

  async function closedNote(): Promise<AssistantText | undefined> {
    const unanswered = await deps.unansweredNote()
    if (access.reads !== 'sessions') return unanswered
    return unanswered ? ownText`${WEB_CHATS_CLOSED} ${unanswered}` : WEB_CHATS_CLOSED
  }

  const open = (conversation: ConversationId): Promise<OpenSession> => deps.sessions.open(deps.caller, conversation)

  /** `forBrief` stores the checked names, so that a new node's first brief need not load the filter's rules. */
  async function describe(session: OpenSession, forBrief = false) {
    const { shown } = session
    const found = {
      ...summaryOf(shown, []),
      ...(await groupsOf(shown.account.id)).of(shown.row.id),
      extra: await session.extra(),
    }
    const [given, name] = [await session.title(), found.projectName ?? found.project ?? '']
    const check = async () => [
      ...(given ? await filter.excerpts([given], session.excerptSource) : [ownText``]),
      ...(name ? await filter.texts([name]) : [ownText``]),
    ]
    const isKept = forBrief && !access.showSecrets
    const names = await (isKept ? session.checked([`\0title ${given}`, `\0project ${name}`], check) : check())
    const [title, project] = [names[0] || null, names[1] || undefined]
    const time = lastMessageOf(found)
    return {
      conversation: shown.id,
      title,
      source: found.source,
      project,
      date: time ? dayOf(time) : undefined,
      ...(found.extra?.savedFrom ? FOREIGN : {}),
      ...(forBrief && found.extra?.continuedFrom !== undefined ? { continued: true } : {}),
      ...(found.extra?.retoldBy ? { retoldByAssistant: true } : {}),
    }
  }

  const hasConversations = async (project: string): Promise<boolean> =>
    (await call('conversations.list', { project: [project], limit: 1 })).items.length > 0

  /** A project that this assistant may not see gets the same error as one that does not exist. */
  async function checkProject(project: string): Promise<void> {
    if (await hasConversations(project)) return
    const names: string[] = []
    for (const { id, name } of (await call('projects.list', {})).items)
      if (names.length < MAX_NAMED_PROJECTS && (await hasConversations(id))) names.push(name ?? id)
    const known = await filter.texts([...new Set(names)])
    throw new VivimError('bad-request', `project: unknown. ${projectsMark} ${known.join(', ') || 'none'}.`)
  }

  async function filtersOf({ project, source, from, to }: ToolInput<'list_conversations'>) {
    if (project) await checkProject(project)
    if (from && to && timeOf('from', from, now()) > timeOf('to', to, now()))
      throw new VivimError('bad-request', 'from is after to. Give the earlier day as from.')
    return {
      ...(project && { project: [project] }),
      ...(source && { source: [source] }),
      ...(from && { from: timeOf('from', from, now()) }),
      ...(to && { to: timeOf('to', to, now()) }),
    }
  }

  /** A snippet, and the start of the last answer in the turn of `message` or else in the conversation. */
  async function excerptsOf(session: OpenSession, message: MessageId | undefined, snippet = '') {
    const path = await session.path(message)
    const [answer] = withoutRecalled([{ type: 'text', text: (await path.lastAnswer(message)) ?? '' }])
    const [whole = ''] = await filter.texts([answer?.text ?? ''])
    // The filter would not recognise the short start of a password.
    const start = shortened(whole, ENDED_CHARACTERS).replace(/ \S{1,15}…$/, '…')
    const [text, ended] = await filter.excerpts([snippet, start], () => session.excerptSource(message))
    return { text, ended: ended && !shortened(text ?? '', Infinity).includes(ended) ? ended : undefined }
  }

  async function itemOf(
    session: OpenSession,
    { titlesOnly, outcomesOnly }: Partial<ToolInput<'list_conversations'>>,
  ): Promise<ToolResult> {
    const about = await describe(session, outcomesOnly)
    const ended = titlesOnly || outcomesOnly ? undefined : (await excerptsOf(session, undefined)).ended
    return { ...about, ...(!titlesOnly && (await sessions.outcomeOf(session))), ended }
  }

  /** `listed` has what can change without a new version, such as the project's name. */
  async function briefItemOf(session: OpenSession, listed: object): Promise<ToolResult> {
    const { account, row } = session.shown
    const key = JSON.stringify([account.id, row.version, session.edits?.stamp, !access.showSecrets, listed])
    const kept = deps.briefItems.get(key)
    if (kept) return kept
    const item = await itemOf(session, { outcomesOnly: true })
    // The time for reading may have run out, and large metadata may not have arrived from another device.
    if ('outcome' in item && (await session.extra())) deps.briefItems.set(key, item)
    return item
  }

  async function correctionOf(typo: { typed: string; found: string }): Promise<ToolResult> {
    const [typed, found] = await filter.texts([typo.typed, typo.found])
    return { typed, found }
  }

  return {
    ...createSharedTools(call, access),
    ...createWritingTools(deps, access),
    read_memory: createMemoryTool({ ...deps, filter, open, describe, checkProject }, access),

    async search({ query, conversation: within, limit, cursor, ...given }) {
      const asked = { q: query, prefix: false, withoutSecrets: !access.showSecrets, ...(await filtersOf(given)) }
      const page = await call('search.find', {
        ...asked,
        nearest: true,
        meaning: true,
        conversation: within,
        perConversation: !within,
        limit: limit ?? 5,
        cursor,
      })
      /** If an edit removed a query word from the best passage, looks for another passage with all the words. */
      async function bestOf(session: OpenSession, hit: Hit): Promise<Hit | undefined> {
        const best = await hitAsEdited(session, hit, query, filter)
        if (best || within) return best
        for (const other of (await call('search.find', { ...asked, conversation: session.shown.id, limit: OTHER_PASSAGES }))
          .items) {
          const next = await hitAsEdited(session, other, query, filter)
          if (next) return next
        }
        return undefined
      }
      const items: ToolResult[] = []
      for (const found of page.items) {
        const session = found.conversation && (await open(found.conversation.id).catch(ignoreErrors('not-found')))
        const about = session && (await describe(session).catch(ignoreErrors('not-found')))
        const hit = session && about ? await bestOf(session, found) : found
        if (!hit || (found.conversation && !about)) continue
        const { conversation, kind, message, unit, role, time, snippet, nearest, meaning, corrected: typos } = hit
        const excerpts = session
          ? await excerptsOf(session, message, snippet.text)
          : { text: (await filter.texts([snippet.text]))[0] }
        const link = conversation ? ownText`vivim://open/${conversation.id}${unit ? ownText`/${unit}` : ''}` : undefined
        const corrected = typos && (await Promise.all(typos.map(correctionOf)))
        const { outcome } = session && !within ? await sessions.outcomeOf(session) : {}
        const fix = session && (await sessions.fixAt(session, message, query))
        const solved = fix && items.filter((item) => item['fix']).length >= FIXES_PER_PAGE ? { fixUnit: fix.fixUnit } : fix
        const date = time ? { date: dayOf(time) } : {}
        items.push({ ...about, kind, unit, role, ...date, ...excerpts, outcome, ...solved, link, nearest, meaning, corrected })
      }
      const lacking = ownText`${within ? 'No single message' : 'Nothing'} has all the words. These are the nearest matches.`
      const note = page.nearest && items.length > 0 && { note: lacking }
      const result = { ...note, ...meaningNoteOf(page), closed: await closedNote(), items, next: page.next }
      return limit ? result : fitted(result)
    },

    async list_conversations({ titlesOnly, outcomesOnly, limit, cursor, ...given }) {
      const page = await call('conversations.list', { ...(await filtersOf(given)), limit: limit ?? 10, cursor })
      const items: ToolResult[] = []
      for (const listed of page.items) {
        const session = await open(listed.id).catch(ignoreErrors('not-found'))
        const read =
          session && (outcomesOnly && !titlesOnly ? briefItemOf(session, listed) : itemOf(session, { titlesOnly, outcomesOnly }))
        const item = await read?.catch(ignoreErrors('not-found'))
        if (item) items.push(item)
      }
      const result = { today: dayOf(now()), closed: await closedNote(), items, next: page.next }
      return limit ? result : fitted(result)
    },

    async read_conversation({ conversation, start, cursor, overview, talkOnly, hidden }) {
      const session = await open(conversation)
      const about = await describe(session)
      if (overview) return { ...about, ...(await sessions.overviewOf(session, start, cursor)) }
      // A cursor is a unit's index, a character offset into that unit, and the branch.
      const [at, offset = 0, leaf] = cursor?.split('.') ?? []
      const path = await session.path((leaf as MessageId | undefined) ?? (start && messageOf(start)))
      const key = `${path.key}/${!access.showSecrets}`
      const units = transcripts.get(key) ?? (await transcriptOf(session, path, filter))
      transcripts.set(key, units)
      const first = at ? Number(at) : start ? units.findIndex(({ unit }) => unit === start) : 0
      if (first < 0) throw new VivimError('not-found', 'start is not in this conversation.')
      const { items, next } = pageOfTexts(
        units,
        (unit) => (unit.recalled || (unit.hidden && !hidden) ? undefined : talkOnly ? unit.talk : unit.text),
        [first, Number(offset)],
        100,
      )
      return {
        ...about,
        items: items.map(({ element: { unit, role, kind, name, doubt, failed }, text }) => ({
          unit,
          role,
          kind,
          name,
          text,
          ...(doubt && { warning: doubt }),
          ...(failed && { failed }),
        })),
        next: next ? ownText`${next[0]}.${next[1]}.${path.leaf ?? ''}` : null,
      }
    },

    async blame({ project, ...request }) {
      if (project) await checkProject(project)
      return { ...(await sessions.blame(project, request, describe)), closed: await deps.unansweredNote() }
    },
  }
}
