/** Finds the same folder under another home folder, as after a move, or a restore under another user name. Pure. */
import { posix } from 'node:path'
import { isHomeFolder, withParents } from './folders.ts'
import type { GroupInput } from './group-types.ts'

export interface Homes {
  /** The folder's path under each home folder, the oldest home first. Empty if it is in none. */
  pathsOf(folder: string): string[]
  /** Whether it is in the home folder of one of the account's computers. */
  isOwn(folder: string): boolean
}

/** Releases up to 0.6.0 recorded no home folder, so those of their sessions are recognised by their text. */
export function homesOf({ origins, repositories, folders }: GroupInput): Homes {
  const own = [...folders]
    .flatMap(([path, { home }]) => (home ? { path, home } : []))
    .sort((a, b) => a.home - b.home || (a.path < b.path ? -1 : 1))
    .map(({ path }) => path)
  // Such as `/var/home`.
  const parents = own.map((path) => posix.dirname(path)).filter((path) => /\/(?:home|Users)$/.test(path))
  const known = new Map<string, string | undefined>()
  function homeOf(folder: string): string | undefined {
    const isHome = (path: string): boolean => own.includes(path) || isHomeFolder(path) || parents.includes(posix.dirname(path))
    return known.getOrInsertComputed(folder, () => withParents(folder).find(isHome))
  }
  const seen = [...origins.values(), ...repositories.values()].flatMap(({ folder }) => homeOf(folder ?? '') ?? [])
  const plain = [...repositories.keys()].flatMap((folder) => homeOf(folder) ?? [])
  const all = [...[...new Set([...seen, ...plain])].filter((home) => !own.includes(home)).sort(), ...own]
  return {
    pathsOf(folder) {
      const home = homeOf(folder)
      return home ? all.map((other) => other + folder.slice(home.length)) : []
    },
    isOwn: (folder) => own.includes(homeOf(folder) ?? ''),
  }
}
