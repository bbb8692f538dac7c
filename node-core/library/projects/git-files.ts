/**
 * Finds a folder's repository by reading the files of git and jj. It runs no git, because a repository's configuration can name programs.
 * The folder is a stranger's text, so every read is small, no pointer is followed twice, and a lookup has a time limit.
 */
import { constants } from 'node:fs'
import { open, opendir, realpath } from 'node:fs/promises'
import { posix } from 'node:path'
import { isNetworkPath, normalFolder, withParents } from './folders.ts'
import { type ConfigFiles, remotesOf, writtenRemoteOf } from './git-config.ts'
import type { Repository } from './records.ts'

const MAX_FILE_BYTES = 256 * 1024
const MAX_WORKTREES = 100
const LOOKUP_MS = 2000
/** A read that hangs keeps one of Node's four file threads. */
const MAX_HANGING = 2

export interface Found {
  repository: Repository
  /** The worktrees that the repository lists. Some may be deleted already. */
  worktrees: string[]
  /** Set if no repository was found because the folder no longer exists. */
  isGone?: boolean
  /** Set for a jj workspace. Its `direct` does not hold for the main folder. */
  isWorkspace?: boolean
}
/** Undefined if the folder may not be read, or did not answer in time. */
export type FindRepository = (folder: string) => Promise<Found | undefined>

export interface GitFiles extends ConfigFiles {
  /** The path with its links resolved. Undefined if it does not exist. */
  real(path: string): Promise<string | undefined>
}

/** Any other failure, such as macOS refusing Documents, says nothing about what is there. */
function ifAbsent(error: NodeJS.ErrnoException): undefined {
  if (!['ENOENT', 'ENOTDIR', 'EISDIR', 'ELOOP', 'ENAMETOOLONG', 'EINVAL'].includes(error.code ?? '')) throw error
  return undefined
}

async function readStart(path: string): Promise<string | undefined> {
  // Without O_NONBLOCK, opening a pipe waits for a writer.
  await using file = await open(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0))
  const stats = await file.stat()
  if (!stats.isFile()) return undefined
  const { buffer, bytesRead } = await file.read(Buffer.alloc(Math.min(stats.size, MAX_FILE_BYTES)))
  return buffer.toString('utf8', 0, stats.size > bytesRead ? buffer.lastIndexOf('\n') + 1 : bytesRead)
}

/** `read` and `real` fail if the system refuses them. */
export const diskFiles: GitFiles = {
  read: (path) => readStart(path).catch(ifAbsent),
  real: (path) => realpath(path).then(normalFolder, ifAbsent),
  async list(folder) {
    const names: string[] = []
    try {
      for await (const { name } of await opendir(folder)) if (names.push(name) === MAX_WORKTREES) break
    } catch {
      // Most repositories have no worktrees.
    }
    return names
  },
}

interface Store {
  /** The folder that holds the repository's `config`. */
  git: string
  main: string
}

interface FinderDeps {
  files: GitFiles
  home: string
  after(milliseconds: number, run: () => void): () => void
}

export function createRepositoryFinder({ files, home, after }: FinderDeps): FindRepository {
  const homeFolder = normalFolder(home) ?? ''
  const homeAndAbove = new Set(['/', ...withParents(homeFolder)])
  /** The folders whose lookups have not returned. */
  const hanging = new Set<string>()
  const mountOf = (folder: string): string => folder.split('/', 3).join('/')

  /** The path in a file of one line, which may be relative to `base`. */
  async function pointer(file: string, base: string, prefix = ''): Promise<string | undefined> {
    const line = (await files.read(file))?.split('\n', 1)[0]?.trim()
    if (!line?.startsWith(prefix)) return undefined
    const path = line.slice(prefix.length).trim()
    const target = normalFolder(path) ?? normalFolder(`${base}/${path}`)
    return target && !isNetworkPath(target) ? target : undefined
  }

  async function gitAt(folder: string): Promise<Store | undefined> {
    const own = (await pointer(`${folder}/.git`, folder, 'gitdir:')) ?? `${folder}/.git`
    // A pruned worktree has no `commondir` any more, but its path still names the repository.
    const shared = (await pointer(`${own}/commondir`, own)) ?? /^(.+)\/worktrees\/[^/]+$/.exec(own)?.[1]
    const git = shared ?? own
    if ((await files.read(`${git}/HEAD`)) === undefined) return undefined
    return { git, main: shared?.replace(/\/\.(?:git|bare)$/, '') ?? folder }
  }

  /** In a workspace, `.jj/repo` is a file that names the main folder's. */
  async function jjAt(folder: string): Promise<Store | undefined> {
    const repo = (await pointer(`${folder}/.jj/repo`, `${folder}/.jj`)) ?? `${folder}/.jj/repo`
    const git = await pointer(`${repo}/store/git_target`, `${repo}/store`)
    return git ? { git, main: /^(.+)\/\.git$/.exec(git)?.[1] ?? posix.dirname(posix.dirname(repo)) } : undefined
  }

  /** A refused settings file, such as `~/.ssh/config`, fails the lookup only if no remote is found without it. */
  async function remotesAt(git: string): Promise<Repository> {
    const refusals: unknown[] = []
    const read: GitFiles['read'] = (path) => files.read(path).catch((error: unknown) => void refusals.push(error))
    const found = await remotesOf({ ...files, read }, git, homeFolder)
    if (refusals.length > 0 && !found.remote) throw refusals[0]
    return found
  }

  async function repositoryAt(folder: string): Promise<Found | undefined> {
    const byGit = await gitAt(folder)
    const { git, main } = byGit ?? (await jjAt(folder)) ?? {}
    if (!git || !main || homeAndAbove.has(main)) return undefined
    const worktrees: string[] = []
    for (const name of await files.list(`${git}/worktrees`)) {
      const link = await pointer(`${git}/worktrees/${name}/gitdir`, `${git}/worktrees/${name}`)
      if (link && !homeAndAbove.has(posix.dirname(link))) worktrees.push(posix.dirname(link))
    }
    const real = (await files.real(main)) ?? main
    const repository = { folder: main, real, ...(await remotesAt(git)) }
    const outer = byGit ? undefined : (await nearest(posix.dirname(folder))).repository
    const own = outer ? (outer.direct ?? outer) : { folder: main, remote: await writtenRemoteOf(files, git) }
    if (byGit && own.remote === repository.remote && !repository.alias) return { repository, worktrees }
    const direct = { ...(own.folder && { folder: own.folder }), ...(own.remote && { remote: own.remote }) }
    return { repository: { ...repository, direct }, worktrees, isWorkspace: !byGit && main !== folder }
  }

  async function nearest(folder: string): Promise<Found> {
    for (const parent of withParents(folder)) {
      if (homeAndAbove.has(parent)) break
      const found = await repositoryAt(parent)
      if (found) return found
    }
    const real = homeAndAbove.has(folder) ? folder : await files.real(folder)
    return { repository: real ? { real } : {}, worktrees: [], isGone: !real }
  }

  return async (folder) => {
    if (isNetworkPath(folder) || hanging.size >= MAX_HANGING || hanging.has(mountOf(folder))) return undefined
    const late = Promise.withResolvers<undefined>()
    const lookup = nearest(folder).catch(() => undefined)
    const cancel = after(LOOKUP_MS, () => {
      hanging.add(mountOf(folder))
      void lookup.then(() => hanging.delete(mountOf(folder)))
      late.resolve(undefined)
    })
    return await Promise.race([lookup, late.promise]).finally(cancel)
  }
}
