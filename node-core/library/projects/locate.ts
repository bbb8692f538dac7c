/** Finds out which repository the folders of conversations belong to. The answers are recorded, because worktrees get deleted. */

import { toBase32 } from '../../contract/ids.ts'
import { isObject } from '../../util/is-object.ts'
import type { AccountRef, Library } from '../conversations/index.ts'
import { asOwner } from '../conversations/index.ts'
import { findImport } from '../imports/index.ts'
import type { FindRepository } from './git-files.ts'
import { matchFolders, type Origin } from './group.ts'
import type { Repository } from './records.ts'
import { normalRemote } from './remotes.ts'

export interface Arrival extends Origin {
  local: number
  /** Imported since the account was opened, so the disk still shows the folder as it was at the import. */
  isNew: boolean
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

/** Codex records the remote. */
async function recordedRemote(library: Library, account: AccountRef, arrivals: readonly Arrival[]): Promise<string | undefined> {
  for (const { local } of arrivals.filter(({ source }) => source === 'codex').slice(0, MAX_TRANSCRIPTS)) {
    const shown = await library.at(asOwner(account), local)
    const git = shown && (await library.extra(shown))?.git
    const remote = isObject(git) && typeof git.repository_url === 'string' && normalRemote(git.repository_url)
    if (remote) return remote
  }
  return undefined
}

/** Whether `now` is the same place as `before`, with more known about it. */
const refines = (now: Repository, before: Repository): boolean =>
  !before.remote && (before.folder === undefined || before.folder === now.folder)

const keyOf = ({ remote, folder }: Repository): string | undefined => remote ?? folder

/** Returns the entries to add to `known`, or to replace in it. Without `findRepository`, the disk is left alone. */
export async function locate(
  library: Library,
  account: AccountRef,
  findRepository: FindRepository | undefined,
  known: ReadonlyMap<string, Repository>,
  arrivals: readonly Arrival[],
): Promise<Map<string, Repository>> {
  const all = new Map(known)
  const learned = new Map<string, Repository>()
  function learn(key: string, now: Repository): void {
    const before = all.get(key)
    if (before && (!refines(now, before) || (before.folder === now.folder && !now.remote))) return
    for (const entries of [all, learned]) entries.set(key, now)
  }
  const open = arrivals.filter(
    ({ conversation, folder, isNew }) => folder !== undefined && !known.has(conversation) && (isNew || !known.has(folder)),
  )
  const byFolder = Map.groupBy(open, ({ folder = '' }) => folder)
  const locals = open.map(({ local }) => local)
  const fromDisk = findRepository && open.length > 0 ? await importedFromDisk(library, account.id, locals) : new Set()

  const gone = new Set<string>()
  for (const [folder, sessions] of byFolder) {
    const own = sessions.filter(({ local }) => fromDisk.has(local))
    const found = own.length > 0 ? await findRepository?.(folder) : undefined
    if (found?.isGone) gone.add(folder)
    if (!found || found.isGone) continue
    const { repository, worktrees } = found
    const before = known.get(folder)
    if (before && repository.folder && !refines(repository, before) && keyOf(before) !== keyOf(repository))
      for (const { conversation } of own) learn(conversation, repository)
    for (const path of [folder, repository.folder ?? folder, ...worktrees.filter((one) => !all.has(one))]) learn(path, repository)
  }
  const repositoryOf = matchFolders(all)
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
  return learned
}
