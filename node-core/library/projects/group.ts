/** Puts conversations into projects, from what was imported and what is recorded. Pure. */
import { hash } from 'node:crypto'
import { toBase32 } from '../../contract/ids.ts'
import type { Grouping, Membership } from '../conversations/index.ts'
import {
  chatsFolderOf,
  folderName,
  isHomeFolder,
  mainFolderByLayout,
  repositoryNameByLayout,
  spellingKey,
  withParents,
} from './folders.ts'
import type { Group, GroupInput, Origin } from './group-types.ts'
import { homesOf } from './homes.ts'
import { memoriesWithoutRule } from './memories.ts'
import { withPlacedSessions } from './placing.ts'
import { followWork, type OpenQuestion } from './private-work.ts'
import type { Repository } from './records.ts'

export interface Groups extends Grouping {
  readonly input: GroupInput
  readonly projects: ReadonlyMap<string, Group>
  readonly questions: readonly OpenQuestion[]
  readonly privateIds: readonly string[]
  /** What assistants and tokens cannot read: all that is private, and downloads that wait for an answer. */
  readonly closed: ReadonlySet<number>
  /** Follows merges. */
  find(id: string): Group | undefined
  /**
   * The conversations that have this project id only through jj, an alias, an included file or another spelling of their folder.
   * Empty if that is all of them.
   */
  joinedIndirectly(id: string): number[]
  /** `repository` is what the disk says now. */
  ofFolder(folder: string, repository: Repository | undefined): Group | undefined
}

const MAX_NAME = 200
const nameFrom = (text: string | undefined): string | undefined =>
  text?.trim().slice(0, MAX_NAME).trim().toWellFormed() || undefined
const isRepository = (found: Repository | undefined): found is Repository => Boolean(found?.folder ?? found?.remote)

/** Returns a function that finds a folder's repository by its text alone. */
export function matchFolders(known: ReadonlyMap<string, Repository>): (folder: string) => Repository | undefined {
  const mains = Map.groupBy(
    [...known].filter(([path, { folder }]) => path === folder),
    ([path]) => folderName(path),
  )
  return (folder) => {
    const own = known.get(folder)
    const main = own ? undefined : mainFolderByLayout(folder)
    // A folder that was seen outside any repository can only have become part of a new one above it.
    const contains = (path: string): boolean => (own ? known.get(path)?.folder === path : known.get(path)?.folder !== undefined)
    const found = isRepository(own) ? own : known.get([...withParents(folder), ...withParents(main ?? '')].find(contains) ?? '')
    // The main folder's entry is the one that learns of a remote that was added or resolved later.
    if (found) {
      const latest = known.get(found.folder ?? '')
      const isSame = latest?.folder === found.folder && [undefined, latest?.remote, latest?.alias].includes(found.remote)
      return isSame ? { ...found, ...latest, ...(found.direct && { direct: found.direct }) } : found
    }
    if (main) return { folder: main }
    const named = (!own && mains.get(repositoryNameByLayout(folder) ?? '')) || []
    return new Set(named.map(([path, { remote }]) => remote ?? path)).size === 1 ? named[0]?.[1] : undefined
  }
}

/** Where each merged project ended up. Two computers may merge two projects into each other: the lower id then remains. */
function mergeTargets(settings: GroupInput['settings']): Map<string, string> {
  const targets = new Map<string, string>()
  for (const id of settings.keys()) {
    const path = [id]
    let next = settings.get(id)?.mergedInto
    for (; next && !path.includes(next); next = settings.get(next)?.mergedInto) path.push(next)
    targets.set(id, (next ? path.slice(path.indexOf(next)).sort()[0] : path.at(-1)) ?? id)
  }
  return targets
}

function addOnce(list: string[], ...values: (string | undefined)[]): void {
  for (const value of values) if (value && !list.includes(value)) list.push(value)
}

function addRepository(group: Group, { remote, folder, alias, upstream }: Repository): void {
  if (!group.repositories.some((one) => one.remote === remote && one.folder === folder))
    group.repositories.push({ ...(folder && { folder }), ...(remote && { remote }) })
  addOnce(group.remotes, remote, alias)
  addOnce(group.upstreams, upstream)
}

interface Home {
  group: Group
  /** The ids under which the folder was known before more was found out about it. */
  earlier: string[]
  /** Its ids without what `joinedIndirectly` names, if any of that applies. */
  direct?: { id: string; earlier: string[] }
}

export const projectIdFor = (account: GroupInput['account'], key: readonly string[]): string =>
  toBase32(hash('sha256', JSON.stringify(['vivim project', account, ...key]), 'buffer').subarray(0, 16))

export function group(input: GroupInput): Groups {
  const homeFolders = homesOf(input)
  const placed = withPlacedSessions(input, homeFolders)
  const { account, origins, repositories, settings, choices } = placed
  const ids = new Map<string, string>()
  function idOf(...key: string[]): string {
    const seed = JSON.stringify(key)
    return ids.getOrInsertComputed(seed, () => projectIdFor(account, key))
  }
  const targets = mergeTargets(settings)
  const merged = Map.groupBy(targets.keys(), (id) => targets.get(id))
  const repositoryOf = matchFolders(repositories)
  const projects = new Map<string, Group>()

  function groupOf(given: string, foundName?: string): Group {
    const id = targets.get(given) ?? given
    const own = settings.get(id)
    const isPrivate = merged.get(id)?.some((one) => settings.get(one)?.rule === 'private')
    const known = projects.get(id) ?? {
      id,
      name: own?.name ?? own?.foundName ?? null,
      repositories: [],
      folders: [],
      services: [],
      rule: isPrivate ? 'private' : (own?.rule ?? 'usual'),
      ...(own?.circle && { circle: own.circle, assistantsSearchCircle: own.assistantsSearchCircle ?? false }),
      ...(own?.circle && own.offersSummary && { offersSummary: true }),
      members: [],
      remotes: [],
      upstreams: [],
    }
    if (id === given) known.name = own?.name ?? nameFrom(foundName) ?? known.name
    projects.set(id, known)
    return known
  }

  /** The nearest private folder above one that is in no repository. A folder that is private itself or was merged stays apart. */
  function privateParent(folder: string): string | undefined {
    const isPrivate = (path: string): boolean => projects.get(targets.get(idOf('folder', path)) ?? '')?.rule === 'private'
    if (settings.get(idOf('folder', folder))?.mergedInto) return undefined
    const nearest = withParents(folder).find((path) => !isHomeFolder(path) && isPrivate(path))
    return nearest === folder ? undefined : nearest
  }

  /**
   * A folder is known by its remote, or else its main folder, or else itself. A project that the user has changed keeps its
   * folders when they become a repository or gain a remote, so that its rule cannot get lost.
   */
  function identifyAt(folder: string, { folder: main, remote, alias }: Repository = {}) {
    const seen = repositories.get(folder)
    const isPlain = !(main || remote) || seen?.wasPlain || (seen && !isRepository(seen))
    const parent = isPlain ? privateParent(folder) : undefined
    if (parent) return { id: idOf('folder', parent), name: folderName(parent), earlier: [idOf('folder', folder)] }
    const above = main ?? (remote ? undefined : chatsFolderOf(folder))
    const keys = [
      ['folder', folder],
      ...(above && above !== folder ? [['folder', above]] : []),
      ...[alias, remote].flatMap((address) => (address ? [['remote', address]] : [])),
    ]
    const ids = keys.map((key) => idOf(...key))
    const changed = ids.findIndex((id) => settings.has(id))
    const at = changed < 0 ? ids.length - 1 : changed
    return { id: ids[at] ?? '', name: folderName(keys[at]?.[1] ?? ''), earlier: ids.slice(0, at) }
  }

  const sessionFolders = new Set([...origins.values()].flatMap(({ folder }) => folder ?? []))

  /** A folder in the user's home stays in the project that it had under an earlier home, unless the user has changed its own. */
  function identify(folder: string, repository: Repository = {}): ReturnType<typeof identifyAt> {
    const own = identifyAt(folder, repository)
    const root = repository.folder ?? folder
    if (settings.has(own.id) || !homeFolders.isOwn(root)) return own
    const same = homeFolders.pathsOf(root).flatMap((path) => {
      const there = path === root ? repository : repositoryOf(path)
      const isKnown = path === root || sessionFolders.has(path) || there !== undefined
      if (there?.remote && there.remote !== repository.remote) return []
      return { ...identifyAt(path, repository.folder ? { ...repository, folder: path } : (there ?? repository)), isKnown }
    })
    const { id, name } = same.find((one) => settings.has(one.id)) ?? same.find(({ isKnown }) => isKnown) ?? own
    return id === own.id ? own : { id, name, earlier: [...own.earlier, own.id] }
  }

  const spellings = Map.groupBy(sessionFolders, spellingKey)

  /**
   * The spelling whose project a folder joins: one that the user has changed, or else one that was found to be a repository, or else
   * the first in order. A folder that is one of those itself stays where it is.
   */
  function mainSpelling(folder: string): string {
    const all = spellings.get(spellingKey(folder)) ?? []
    if (all.length < 2) return folder
    const ordered = [folder, ...all.sort()]
    const isChanged = (one: string): boolean => settings.has(identify(one, repositoryOf(one)).id)
    return (repositoryOf(folder) ? folder : (ordered.find(isChanged) ?? ordered.find(repositoryOf))) ?? all[0] ?? folder
  }

  function place({ source, id, name, folder }: Origin, own: Repository | undefined): Home {
    if (folder === undefined) {
      const group = groupOf(idOf('service', source, id), name)
      if (!group.services.some((one) => one.source === source && one.id === id)) group.services.push({ source, id })
      return { group, earlier: [] }
    }
    const spelled = own ? folder : mainSpelling(folder)
    const repository = own ?? repositoryOf(spelled)
    const known = identify(spelled, repository)
    if (spelled !== folder) known.earlier.push(idOf('folder', folder))
    const group = groupOf(known.id, known.name)
    if (repository) addRepository(group, repository)
    else addOnce(group.folders, known.earlier.length > 0 ? (chatsFolderOf(folder) ?? folder) : folder)
    const direct = spelled === folder ? repository?.direct : {}
    return { group, earlier: known.earlier, ...(direct && { direct: identify(folder, direct) }) }
  }

  for (const id of settings.keys()) groupOf(id)
  const homes = new Map<string, Home>()
  const homeOf = new Map<number, Home>()
  for (const [local, origin] of origins) {
    const own = repositories.get(origin.conversation)
    const key = own ? origin.conversation : (origin.folder ?? `${origin.source}\0${origin.id}\0${origin.name}`)
    const home = homes.getOrInsertComputed(key, () => place(origin, own))
    homeOf.set(local, home)
  }
  const hidden = new Set<number>()
  for (const [local, { project, private: isPrivate }] of choices) {
    if (project) homeOf.set(local, { group: groupOf(project), earlier: [] })
    if (isPrivate) hidden.add(local)
  }
  for (const [local, { group }] of homeOf) {
    group.members.push(local)
    if (group.rule === 'private') hidden.add(local)
  }

  const find = (id: string): Group | undefined => projects.get(targets.get(id) ?? id)
  for (const [local] of memoriesWithoutRule(input)) hidden.add(local)
  for (const [local, { source, serviceProjects }] of input.memories ?? [])
    if (serviceProjects.some((id) => find(idOf('service', source, id))?.rule === 'private')) hidden.add(local)
  const projectOf = (folder: string, repository: Repository | undefined): Group | undefined =>
    find(identify(folder, repository).id)
  const withId = (id: string): number[] => [
    ...(find(id)?.members ?? []),
    ...[...homeOf].flatMap(([local, { earlier }]) => (earlier.includes(id) ? local : [])),
  ]
  const privateIds = [...settings.keys()].filter((id) => find(id)?.rule === 'private').sort()
  const places = {
    projects: [...projects.values()],
    privateIds,
    homes: homeFolders,
    repositories,
    onBranch: input.onBranch,
    repositoryOf,
    projectOf,
  }
  const { reasons, questions } = followWork(placed, places, hidden, idOf)
  for (const local of reasons.keys()) hidden.add(local)
  const closed = new Set(hidden)
  const ofTokens = new Set(input.uploaders?.values().map((uploader) => uploader.import))
  for (const { id, name, members: all } of input.downloads) {
    const members = all.filter((local) => !hidden.has(local) && choices.get(local)?.private === undefined)
    // A token has a switch instead of a question, because the user may want it to stay closed.
    if (members.length > 0 && !ofTokens.has(id))
      questions.push({ id, reason: 'download', place: name, project: undefined, members })
    for (const local of members) closed.add(local)
  }
  return {
    input,
    privateIds,
    closed,
    projects,
    questions,
    private: hidden,
    find,
    of(local): Membership {
      const { group, earlier = [] } = homeOf.get(local) ?? {}
      const token = input.links.get(local)?.upload?.token
      const uploader = token && input.uploaders?.get(token)
      const aliases = group ? [...earlier, ...(merged.get(group.id) ?? []).filter((id) => id !== group.id)] : []
      return {
        projectId: group?.id ?? null,
        projectName: group?.name ?? null,
        ...(aliases.length > 0 && { projectAliases: aliases }),
        private: hidden.has(local),
        ...(closed.has(local) && !hidden.has(local) && { awaitsAnswer: true }),
        ...(uploader && { uploadedBy: { id: token, name: uploader.name } }),
        ...(reasons.has(local) && { privateBy: reasons.get(local) }),
      }
    },
    withId,
    joinedIndirectly(id) {
      const all = withId(id)
      const joined = all.filter((local) => {
        const { direct } = homeOf.get(local) ?? {}
        return direct && !direct.earlier.includes(id) && (targets.get(direct.id) ?? direct.id) !== (targets.get(id) ?? id)
      })
      return joined.length < all.length ? joined : []
    },
    ofFolder(folder, repository) {
      const known = isRepository(repository) ? repository : repositoryOf(folder)
      return projectOf(folder, known) ?? homes.get(folder)?.group
    },
  }
}
