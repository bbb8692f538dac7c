/** Reads which branch a folder has checked out, from git's files. It runs no git. */
import { posix } from 'node:path'
import { isNetworkPath, normalFolder, withParents } from './folders.ts'
import { diskFiles } from './git-files.ts'

const read = (path: string): Promise<string | undefined> => diskFiles.read(path).catch(() => '')

/** Undefined outside a repository, and without a branch. */
export async function currentBranch(path: string): Promise<string | undefined> {
  const start = normalFolder(path)
  for (const folder of start && !isNetworkPath(start) ? withParents(start) : []) {
    // In a worktree, `.git` is a file that names the folder.
    const pointer = /^gitdir: (.+)/.exec((await read(`${folder}/.git`)) ?? '')?.[1]?.trim()
    const git = pointer ? (normalFolder(pointer) ?? posix.join(folder, pointer)) : `${folder}/.git`
    const head = isNetworkPath(git) ? '' : await read(`${git}/HEAD`)
    if (head !== undefined) return /^ref: refs\/heads\/(\S+)/.exec(head)?.[1]
  }
  return undefined
}
