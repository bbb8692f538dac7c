/** Finds out which repository the folders of conversations belong to. The answers are recorded, because worktrees get deleted. */
import { isDeepStrictEqual } from 'node:util'
import { toBase32 } from '../../contract/ids.ts'
import { asOwner } from '../../contract/owner-scope.ts'
import { isObject } from '../../util/is-object.ts'
import type { AccountRef, Library } from '../conversations/index.ts'
import { findImport } from '../imports/index.ts'
import type { FindRepository, Found } from './git-files.ts'
import { matchFolders } from './group.ts'
import type { Origin } from './group-types.ts'
import { isConfirmed, type Repository, visitKey } from './records.ts'
import { normalRemote } from './remotes.ts'

export interface Arrival extends Origin {
  local: number
  /** Imported since the account was opened, so the disk still shows the folder as it was at the import. */
  isNew: boolean
}
/** A folder that a conversation worked in, other than its project's. */
export interface Visit extends Pick<Arrival, 'local' | 'conversation' | 'isNew'> {
  folder: string
  /** A snippet has no import, and only its account's owner can give it a folder. */
  isSnippet: boolean
}
export interface Changes {
  arrivals: readonly Arrival[]
  visits: readonly Visit[]
}

/** Transcripts of one folder to look into for a remote. */
const MAX_TRANSCRIPTS = 3

const selectImports = `SELECT import, conversation FROM import_item
  WHERE account = ? AND conversation IN (SELECT value FROM json_each(?))`

/** Those of the conversations that this computer read from its own disk. Uploads and other computers' imports have no paths. */
async function importedFromDisk({ reader, keysOf }: Library, account: number, locals: number[]): Promise<Set<number>> {
  const rows = await reader.all<{ import: Uint8Array; conversation: number }>(selectImports, [account, JSON.stringify(locals)])
  const found = new Set<number>()
  for (const items of Map.groupBy(rows, (row) => toBase32(row.import)).values()) {
    const open = items.find(({ conversation }) => !found.has(conversation))
    const record = open && (await findImport(reader, account, keysOf(account), open.import))
    if (record?.paths.length) for (const { conversation } of items) found.add(conversation)
  }
  return found
}

async function extraOf(library: Library, account: AccountRef, local: number): Promise<Record<string, unknown>> {
  const shown = await library.at(asOwner(account), local)
  return (shown && (await library.extra(shown))) ?? {}
}

/** Codex records the remote. */
async function recordedRemote(library: Library, account: AccountRef, arrivals: readonly Arrival[]): Promise<string | undefined> {
  for (const { local } of arrivals.filter(({ source }) => source === 'codex').slice(0, MAX_TRANSCRIPTS)) {
    const { git } = await extraOf(library, account, local)
    const remote = isObject(git) && typeof git.repository_url === 'string' && normalRemote(git.repository_url)
    if (remote) return remote
  }
  return undefined
}

/** Whether a session began on a branch other than the main one. Claude Code and Codex record that. */
export async function beganOnBranch(library: Library, account: AccountRef, local: number): Promise<boolean> {
  const { git, gitBranch } = await extraOf(library, account, local)
  const branch = isObject(git) ? git.branch : gitBranch
  return typeof branch === 'string' && !/^(?:main|master|trunk|develop|HEAD|)$/.test(branch)
}

/** Whether `now` is the same place as `before`, perhaps with more known about it. */
const refines = (now: Repository, before: Repository): boolean =>
  [undefined, now.remote, now.alias].some((remote) => remote === before.remote) &&
  (before.folder === undefined || before.folder === now.folder)

const keyOf = ({ remote, folder }: Repository = {}): string | undefined => remote ?? folder

/** Whether a folder holds another repository than the one that is recorded for it. */
const isReplaced = (now: Repository, before: Repository | undefined): boolean =>
  before !== undefined && now.folder !== undefined && !refines(now, before) && keyOf(before) !== keyOf(now)

interface Located {
  /** The entries to add to those that are known, or to replace among them. */
  learned: Map<string, Repository>
  unreadable: Set<string>
}

/** Without `findRepository`, the disk is left alone. */
export async function locate(
  library: Library,
  account: AccountRef,
  findRepository: FindRepository | undefined,
  known: ReadonlyMap<string, Repository>,
  { arrivals, visits }: Changes,
): Promise<Located> {
  const all = new Map(known)
  const learned = new Map<string, Repository>()
  const unreadable = new Set<string>()
  async function lookUp(folder: string): Promise<Found | undefined> {
    const found = await findRepository?.(folder)
    if (findRepository && !found) unreadable.add(folder)
    return found
  }
  function learn(key: string, found: Repository): void {
    const before = all.get(key)
    const wasPlain = before?.wasPlain || !keyOf(before ?? found)
    const now: Repository = wasPlain ? { ...found, wasPlain: true } : found
    if (before && (!refines(now, before) || isDeepStrictEqual(now, before))) return
    for (const entries of [all, learned]) entries.set(key, now)
  }
  function learnRepository({ repository, worktrees, isWorkspace }: Found): void {
    if (isWorkspace) return
    if (repository.folder) learn(repository.folder, repository)
    for (const path of worktrees) if (!all.has(path)) learn(path, repository)
  }
  const wasKnown = matchFolders(known)
  // An entry of release 0.5.0 is looked up once more, because it knew no jj, aliases or upstreams.
  const isSettled = (folder: string): boolean => Boolean(known.get(folder)?.real) && isConfirmed(known.get(folder))
  const open = arrivals.filter(
    ({ conversation, folder, isNew }) => folder !== undefined && !known.has(conversation) && (isNew || !isSettled(folder)),
  )
  const unseen = visits.filter(({ folder, isNew }) => isNew || !isConfirmed(wasKnown(folder) ?? known.get(folder)))
  const byFolder = Map.groupBy(open, ({ folder = '' }) => folder)
  const locals = [...new Set([...open, ...unseen].map(({ local }) => local))]
  const fromDisk = findRepository && locals.length > 0 ? await importedFromDisk(library, account.id, locals) : new Set()

  const gone = new Set<string>()
  for (const [folder, sessions] of byFolder) {
    const own = sessions.filter(({ local }) => fromDisk.has(local))
    const found = own.length > 0 ? await lookUp(folder) : undefined
    if (found?.isGone) gone.add(folder)
    if (!found || found.isGone) continue
    if (isReplaced(found.repository, known.get(folder)))
      for (const { conversation, isNew } of own) if (isNew) learn(conversation, found.repository)
    learn(folder, found.repository)
    learnRepository(found)
  }
  const repositoryOf = matchFolders(all)
  const toLookUp = unseen.filter(({ local, isSnippet }) => isSnippet || fromDisk.has(local))
  for (const [folder, visitors] of Map.groupBy(toLookUp, ({ folder }) => folder)) {
    const found = await lookUp(folder)
    if (!found || found.isGone) continue
    const { repository } = found
    learnRepository(found)
    // A subfolder needs no entry, and sessions visit many.
    if (!repository.folder || keyOf(repositoryOf(folder)) !== keyOf(repository)) learn(folder, repository)
    if (isReplaced(repository, all.get(folder)))
      for (const { conversation } of visitors) learn(visitKey(conversation, folder), repository)
  }
  for (const [folder, sessions] of byFolder) {
    if (all.has(folder)) continue
    const remote = await recordedRemote(library, account, sessions)
    const matched = repositoryOf(folder)
    // A match by text is recorded too, because one by name would end when a second repository of that name turns up.
    if (matched && (!remote || remote === matched.remote)) learn(folder, matched)
    else if (remote && gone.has(folder)) learn(folder, { remote })
    // An upload's claim says nothing about this computer's folder of that path.
    else if (remote) for (const { conversation } of sessions) learn(conversation, { remote })
  }
  return { learned, unreadable }
}
