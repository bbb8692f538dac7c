/**
 * Keeps each account's projects in memory, and groups again after a conversation or a record changed. A reader waits until new
 * folders are looked up, so a session in a new worktree of a private repository is never seen as anything but private.
 */
import { posix } from 'node:path'
import type { ContextWith } from '../../base/feature.ts'
import type { Collection, Records } from '../../base/records/index.ts'
import { type Source, sources } from '../../contract/content.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { sessionSources } from '../../contract/library/sources.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { createLocks } from '../../util/lock.ts'
import { type AccountRef, headOf, type Library, states as rowStates, rowsAt, sourceOf, statesOf } from '../conversations/index.ts'
import { copyOriginals } from './copies.ts'
import { closedDownloads, readDownloads, uploaders } from './downloads.ts'
import { normalFolder, spellingKey, withParents } from './folders.ts'
import type { FindRepository } from './git-files.ts'
import { type Groups, group } from './group.ts'
import type { GroupInput, MemoryFacts, Origin } from './group-types.ts'
import { type Links, linksOf } from './links.ts'
import { type Arrival, beganOnBranch, type Changes, locate, type Visit } from './locate.ts'
import { closeMemories, memoriesWithoutRule, readMemories } from './memories.ts'
import { closedBeforeMerge, mergedClosures } from './merged-closures.ts'
import { withPrivateImports } from './private-imports.ts'
import {
  conversationChoices,
  type FolderFacts,
  foundFolders,
  foundRepositories,
  privateAnswers,
  projectSettings,
  type Repository,
} from './records.ts'
import { closeSessions, sessionsWithoutRule } from './uploaded-sessions.ts'

export interface ProjectIndex {
  /** Error: `unavailable` while the records are rebuilt. */
  groups(account: number): Promise<Groups>
  /** Conversations that arrive after this call count as new. */
  open(account: number): Promise<void>
  /** Looks up new folders, and records what was found. */
  save(account: number): Promise<void>
  /** Frees the memory of one account, or of all. */
  release(account?: number): void
}

interface IndexDeps {
  library(): Library
  accountAt(account: number): AccountRef
  /** Undefined for an account that does not own this computer. */
  finderFor(account: Did): FindRepository | undefined
  /** The home folder of this computer's owner. */
  home?: string
  /** Called when there is something for `save`. */
  onFound(account: number): void
  onQuestionsChanged?(account: Did): void
}

interface State {
  /** Log position of the latest change that was read. */
  changed: number
  origins: Map<number, Origin>
  links: Map<number, Links>
  /** A session of each folder that has no entry, until its branch is read. */
  unplaced: Map<string, number>
  onBranch: Set<string>
  sessions: Map<number, Source>
  memories: Map<number, MemoryFacts>
  unsaved: Map<string, Repository>
  unsavedFolders: Map<string, FolderFacts>
  closedBeforeMerge: Map<string, readonly string[]>
  /** How many records `closedBeforeMerge` was made from. They are never deleted. */
  closuresRead: number
  /** The records that `groups` was made from. */
  read: readonly unknown[]
  groups?: Groups
}

const ROWS_PER_STEP = 200
const selectSources = `SELECT id, source FROM conversation
  WHERE account = ? AND state = ${rowStates.shown} AND id IN (SELECT value FROM json_each(?))`
const emptyState = (): State => ({
  changed: -1,
  origins: new Map(),
  links: new Map(),
  unplaced: new Map(),
  onBranch: new Set(),
  sessions: new Map(),
  memories: new Map(),
  unsaved: new Map(),
  unsavedFolders: new Map(),
  closedBeforeMerge: new Map(),
  closuresRead: 0,
  read: [],
})

const questionIds = (groups: Groups | undefined): string => groups?.questions.map(({ id }) => id).join() ?? ''

const entriesOf = <T>(records: Records, collection: Collection<T>): Promise<ReadonlyMap<string, T>> =>
  records.cached([collection], 'all', async () => {
    await records.assertRebuilt()
    return new Map((await records.all(collection)).map(({ key, value }) => [key, value]))
  })

/** One lookup for all, because each read by a token checks them three times. */
const projectRecords = (records: Records) =>
  records.cached(
    [foundRepositories, projectSettings, privateAnswers, foundFolders, closedDownloads, copyOriginals, uploaders, mergedClosures],
    'together',
    () =>
      Promise.all([
        entriesOf(records, foundRepositories),
        entriesOf(records, projectSettings),
        entriesOf(records, privateAnswers),
        entriesOf(records, foundFolders),
        entriesOf(records, closedDownloads),
        entriesOf(records, copyOriginals),
        entriesOf(records, uploaders),
        entriesOf(records, mergedClosures),
      ]),
  )

export function createProjectIndex(context: ContextWith<'keysOf' | 'reader' | 'records'>, deps: IndexDeps): ProjectIndex {
  const { reader, keysOf } = context
  const states = new Map<number, State>()
  /** The highest local id, and the position of the latest change, when each account was opened. */
  const atOpen = new Map<number, { id: number; changed: number }>()
  const inTurn = createLocks()

  /** Updates `origins` and `links`, and returns the folders that are new to them. `changed` gives each conversation's position. */
  async function readHeads(
    account: AccountRef,
    { origins, links }: State,
    changed: ReadonlyMap<number, number>,
  ): Promise<Changes> {
    const { facets } = deps.library()
    const withProject = new Set([...(await facets.all(account.id)).project.values()].flatMap((set) => [...set]))
    const withOrigins = await facets.withOrigins(account.id)
    for (const local of changed.keys()) {
      if (!withProject.has(local)) origins.delete(local)
      if (!withOrigins.has(local)) links.delete(local)
    }
    const wanted = [...changed.keys()].filter((local) => withProject.has(local) || withOrigins.has(local))
    const opened = atOpen.get(account.id) ?? { id: Infinity, changed: Infinity }
    const visits: Visit[] = []
    const arrivals = await mapInSteps(wanted, ROWS_PER_STEP, async (locals) =>
      (await rowsAt(reader, account.id, locals)).flatMap((row): Arrival[] => {
        const head = headOf(account.id, keysOf(account.id), row)
        if (!head) return []
        const [local, source, { registers }] = [row.id, sourceOf(row), head]
        const conversation = toBase32(head.id) as Origin['conversation']
        if (registers.origins) {
          const [before, now] = [
            new Set(links.get(local)?.folders),
            linksOf(account.did, conversation, source, registers.origins[0], head.key),
          ]
          links.set(local, now)
          const [isNew, isSnippet] = [(changed.get(local) ?? 0) > opened.changed, source === 'vivim' && !registers.extra]
          for (const folder of now.folders)
            if (!before.has(folder)) visits.push({ local, conversation, folder, isNew, isSnippet })
        }
        const { id, name } = registers.project?.[0] ?? {}
        if (id === undefined) return []
        const isKnown = origins.get(local)?.id === id
        const origin = { conversation, source, id, name, folder: normalFolder(id) }
        origins.set(local, origin)
        return isKnown ? [] : [{ ...origin, local, isNew: local > opened.id }]
      }),
    )
    return { arrivals, visits }
  }

  /** Only a folder beside a repository can be taken for its worktree, so the others' sessions are not read. */
  async function readBranches(account: AccountRef, state: State, known: ReadonlyMap<string, Repository>): Promise<void> {
    if (state.unplaced.size === 0) return
    const parents = new Set([...known.values()].flatMap(({ folder }) => (folder ? posix.dirname(spellingKey(folder)) : [])))
    for (const [folder, local] of state.unplaced) {
      if (!withParents(folder).some((path) => parents.has(posix.dirname(spellingKey(path))))) continue
      if (await beganOnBranch(deps.library(), account, local)) state.onBranch.add(folder)
      state.unplaced.delete(folder)
    }
  }

  async function readSessions(account: number, { sessions }: State, changed: readonly number[]): Promise<void> {
    const rows = await reader.all<{ id: number; source: number }>(selectSources, [account, JSON.stringify(changed)])
    for (const local of changed) sessions.delete(local)
    for (const { id, source: number } of rows) {
      const source = sources[number]
      if (source && sessionSources.includes(source)) sessions.set(id, source)
    }
  }

  /** `saved` with this computer's home and the folders that were just refused. The home is stored once it holds a project. */
  function foldersWith(account: AccountRef, state: State, saved: GroupInput['folders'], unreadable: Iterable<string>) {
    const all = new Map([...saved, ...state.unsavedFolders])
    for (const folder of unreadable) {
      if (all.has(folder)) continue
      for (const entries of [all, state.unsavedFolders]) entries.set(folder, { wasUnreadable: true })
      deps.onFound(account.id)
    }
    const home = deps.finderFor(account.did) && normalFolder(deps.home ?? '')
    if (!home || all.get(home)?.home) return all
    const facts = { home: [...all.values()].filter((one) => one.home).length + 1 }
    if (state.origins.values().some(({ folder }) => `${folder}/`.startsWith(`${home}/`))) {
      state.unsavedFolders.set(home, facts)
      deps.onFound(account.id)
    }
    return all.set(home, facts)
  }

  /** Such a session counts as a copy whose original is gone, like one whose upload was deleted in this account. */
  async function withMergedClosures(
    account: AccountRef,
    state: State,
    copied: GroupInput['copied'],
    closures: ReadonlyMap<string, Did>,
    changed: readonly number[],
  ): Promise<GroupInput['copied']> {
    if (closures.size === 0) return copied
    const selectAll = 'SELECT conversation FROM facet WHERE account = ?'
    const locals =
      closures.size === state.closuresRead
        ? changed
        : (await reader.all<{ conversation: number }>(selectAll, [account.id])).map(({ conversation }) => conversation)
    for (const id of await closedBeforeMerge(context, account, closures, locals)) state.closedBeforeMerge.set(id, [])
    state.closuresRead = closures.size
    return new Map([...state.closedBeforeMerge, ...copied])
  }

  async function refresh(account: AccountRef, state: State): Promise<Groups> {
    const records = context.records(account.did)
    const rows = await reader.all<{ conversation: number; changed: number }>(
      'SELECT conversation, changed FROM facet WHERE account = ? AND changed > ? ORDER BY changed',
      [account.id, state.changed],
    )
    const read = await Promise.all([
      projectRecords(records),
      withPrivateImports(context, account, () => entriesOf(records, conversationChoices)),
    ])
    if (state.groups && rows.length === 0 && read.every((entries, at) => entries === state.read[at])) return state.groups
    const [[saved, settings, answers, folders, downloads, recorded, tokens, closures], choices] = read
    const changed = rows.map(({ conversation }) => conversation)
    await readSessions(account.id, state, changed)
    await readMemories(deps.library(), account, state.memories, changed)
    const copied = await withMergedClosures(account, state, recorded, closures, changed)
    const changes = await readHeads(account, state, new Map(rows.map(({ conversation, changed }) => [conversation, changed])))
    const known = new Map([...saved, ...state.unsaved])
    const { learned, unreadable } = await locate(deps.library(), account, deps.finderFor(account.did), known, changes)
    for (const [key, repository] of learned) for (const entries of [known, state.unsaved]) entries.set(key, repository)
    if (learned.size > 0) deps.onFound(account.id)
    for (const { folder, local } of changes.arrivals) if (folder && !known.has(folder)) state.unplaced.set(folder, local)
    await readBranches(account, state, known)

    const linked = [...state.links.values()].flatMap((links) => [...links.originals, ...links.saved])
    const found = await statesOf(context, account.id, [...choices.keys(), ...linked, ...[...copied].flat(2)])
    const locals = new Map([...found].flatMap(([id, row]) => (row.state === rowStates.shown ? [[id, row.id] as const] : [])))
    const asked = questionIds(state.groups)
    state.groups = group({
      account: account.did,
      origins: new Map(state.origins),
      links: new Map(state.links),
      onBranch: new Set(state.onBranch),
      sessions: new Map(state.sessions),
      memories: new Map(state.memories),
      folders: foldersWith(account, state, folders, unreadable),
      downloads: await readDownloads(reader, account.id, downloads),
      uploaders: tokens,
      repositories: known,
      settings,
      answers,
      locals,
      copied,
      deleted: new Set([...found].flatMap(([id, row]) => (row.state === rowStates.deleted ? id : []))),
      choices: new Map(
        [...choices].flatMap(([id, choice]) => (found.has(id) ? [[found.get(id)?.id ?? 0, choice] as const] : [])),
      ),
      absentPrivate: new Set([...choices].flatMap(([id, choice]) => (choice.private && !locals.has(id) ? id : []))),
    })
    state.changed = rows.at(-1)?.changed ?? state.changed
    state.read = read
    if (sessionsWithoutRule(state.groups).length + memoriesWithoutRule(state.groups.input).length > 0) deps.onFound(account.id)
    if (questionIds(state.groups) !== asked) deps.onQuestionsChanged?.(account.did)
    return state.groups
  }

  const groups: ProjectIndex['groups'] = (account) =>
    inTurn(account, async () => {
      const state = states.getOrInsertComputed(account, emptyState)
      try {
        return await refresh(deps.accountAt(account), state)
      } catch (error) {
        states.delete(account)
        throw error
      }
    })

  async function store<T>(account: number, collection: Collection<T>, unsaved: Map<string, T> | undefined): Promise<void> {
    if (!unsaved?.size) return
    const entries = [...unsaved]
    await context.records(deps.accountAt(account).did).update((batch) => {
      for (const [key, value] of entries) batch.put(collection, key, value)
    })
    await inTurn(account, () => {
      for (const [key, value] of entries) if (unsaved.get(key) === value) unsaved.delete(key)
    })
  }

  return {
    groups,
    async open(account) {
      const row = await reader.get<{ id: number | null }>('SELECT max(id) AS id FROM conversation WHERE account = ?', [account])
      const last = await reader.get<{ at: number | null }>('SELECT max(changed) AS at FROM facet WHERE account = ?', [account])
      atOpen.set(account, { id: row?.id ?? 0, changed: last?.at ?? -1 })
    },
    async save(account) {
      const [current, records] = [await groups(account), context.records(deps.accountAt(account).did)]
      const sessions = sessionsWithoutRule(current)
      if (sessions.length > 0) await records.update((batch) => closeSessions(batch, sessions))
      const memories = memoriesWithoutRule(current.input).map(([, { conversation }]) => conversation)
      if (memories.length > 0) await records.update((batch) => closeMemories(batch, memories))
      await store(account, foundFolders, states.get(account)?.unsavedFolders)
      await store(account, foundRepositories, states.get(account)?.unsaved)
    },
    release: (account) => void (account === undefined ? states.clear() : states.delete(account)),
  }
}
