/** Decides whether a folder lies in a private project, or probably does. Pure. */
import { posix } from 'node:path'
import { folderName, isHomeFolder, normalFolder, repositoryNameByLayout, spellingKey, withParents } from './folders.ts'
import type { Group } from './group-types.ts'
import type { Homes } from './homes.ts'
import type { Repository } from './records.ts'
import { isAliased } from './remotes.ts'

export interface Match {
  project: Group
  /** Set if it is only probable: the folder or the remote to ask the user about. */
  doubt?: string
}
/** The grouping's facts about folders. */
export interface Places {
  projects: readonly Group[]
  /** The ids of the private projects, and of those that were merged into them. */
  privateIds: readonly string[]
  homes: Homes
  repositories: ReadonlyMap<string, Repository>
  /** Unplaced folders in which a session was on a branch other than the main one, as in a worktree. */
  onBranch: ReadonlySet<string>
  repositoryOf(folder: string): Repository | undefined
  projectOf(folder: string, repository: Repository | undefined): Group | undefined
}
interface Root {
  /** As the project knows it. */
  path: string
  key: string
  project: Group
}

const isPrivate = (project: Group | undefined): project is Group => project?.rule === 'private'
const pathIn = (remote: string): string => remote.slice(remote.indexOf('/'))
const worktreesFolder = /(?:^|[._-])(?:worktrees?|wt|trees)$/i

/** As `shop-fix`, `fix.shop` or `shop2` is named after `shop`. */
const isNamedAfter = (name: string, main: string): boolean =>
  (name.startsWith(main) && /^(?:[-_. +@]|\d+$)/.test(name.slice(main.length))) ||
  (name.endsWith(main) && /[-_. ]$/.test(name.slice(0, -main.length)))

export function privateRoots({ projects, repositories, repositoryOf, projectOf }: Places): Root[] {
  const roots = projects.filter(isPrivate).flatMap((project) => project.folders.map((path) => ({ path, at: path, project })))
  for (const [path, { folder, real }] of repositories) {
    const project = normalFolder(path) ? projectOf(path, repositoryOf(path)) : undefined
    if (!isPrivate(project)) continue
    roots.push({ path, at: path, project })
    if (real) roots.push({ path: folder ?? path, at: real, project })
  }
  return roots.map(({ at, ...root }) => ({ ...root, key: spellingKey(at) }))
}

/** `own` is a repository that holds for one session only. */
export function matchPrivateFolders(places: Places): (folder: string, own?: Repository) => Match | undefined {
  const { repositories, onBranch, repositoryOf, projectOf } = places
  const privateProjects = places.projects.filter(isPrivate)
  if (privateProjects.length === 0) return () => undefined
  const roots = Map.groupBy(privateRoots(places), ({ key }) => key)
  const remotes = privateProjects.flatMap((project) => project.remotes.map((remote) => ({ remote, project })))
  const mains = [...roots.values()].flat().filter(({ path }) => repositories.get(path)?.folder === path)

  /** The grouping has judged the folder's own spelling, so only another one counts here. */
  function bySpelling(folder: string): Group | undefined {
    for (const parent of withParents(folder)) {
      const root = roots
        .get(spellingKey(parent))
        ?.find(({ path }) => path !== parent && (parent === folder || !isHomeFolder(path)))
      if (root || repositories.get(parent)?.folder === parent) return root?.project
    }
    return undefined
  }

  /** Under another home, the same path may hold a repository with another remote. */
  const inOtherHomes = (folder: string, remote: string | undefined): (Group | undefined)[] =>
    places.homes
      .pathsOf(folder)
      .filter((path) => path !== folder && (!remote || remote === repositoryOf(path)?.remote))
      .map((path) => projectOf(path, repositoryOf(path)))

  function certain(folder: string, repository: Repository | undefined): Group | undefined {
    const { folder: main, real, remote, alias } = repository ?? repositories.get(folder) ?? {}
    return [
      projectOf(folder, repository),
      real && real !== (main ?? folder) ? projectOf(real, repositoryOf(real)) : undefined,
      remotes.find((one) => one.remote === remote || one.remote === alias)?.project,
      ...[...new Set([folder, main, real])].map((path) => (path ? bySpelling(path) : undefined)),
      ...inOtherHomes(folder, remote),
    ].find(isPrivate)
  }

  /** A folder that was never seen on a disk may be a worktree that was removed before its session was imported. */
  function removedWorktree(folder: string): Match | undefined {
    for (const path of withParents(folder)) {
      if (repositories.has(path)) break
      const { dir, base } = posix.parse(spellingKey(path))
      const isInWorktrees = worktreesFolder.test(folderName(dir)) || repositoryNameByLayout(path) === folderName(path)
      const main = mains.find(({ key }) => {
        const [isBeside, name] = [posix.dirname(key) === dir, folderName(key)]
        if (isBeside && onBranch.has(folder)) return true
        return (isBeside || isInWorktrees) && (base === name || isNamedAfter(base, name))
      })
      if (main) return { project: main.project, doubt: path }
    }
    return undefined
  }

  /** The alias of another computer cannot be resolved here. */
  function sameName(remote: string): Match | undefined {
    const found = remotes.find((one) => pathIn(one.remote) === pathIn(remote) && (isAliased(remote) || isAliased(one.remote)))
    return found && { project: found.project, doubt: remote }
  }

  function match(folder: string, repository: Repository | undefined): Match | undefined {
    const project = certain(folder, repository)
    if (project) return { project }
    return repository ? (repository.remote ? sameName(repository.remote) : undefined) : removedWorktree(folder)
  }
  const known = new Map<string, Match | undefined>()
  return (folder, own) => {
    if (own) return match(folder, own)
    return known.getOrInsertComputed(folder, () => match(folder, repositoryOf(folder)))
  }
}
