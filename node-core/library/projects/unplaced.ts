/** Finds the sessions that may have run in a private project, because it is not known where they ran. Pure. */
import type { Question } from '../../contract/api/library/projects.ts'
import { spellingKey } from './folders.ts'
import type { GroupInput } from './group-types.ts'
import { flattened } from './placing.ts'
import { type Places, privateRoots } from './private-folders.ts'
import { isConfirmed } from './records.ts'

type Unplaced = Pick<Question, 'reason' | 'source' | 'place'> & { local: number }

/** Leaves out those that the user has said are part of no project that is private now. */
export function unplacedSessions(input: GroupInput, places: Places): Unplaced[] {
  const { origins, links, sessions, repositories, folders, choices } = input
  const roots = privateRoots(places).flatMap(({ path }) => [path, ...places.homes.pathsOf(path)])
  const privateNames = [...new Set(roots)].map(flattened)
  // `code-shop-docs` fits the known `/code/shop-docs`, but also a subfolder of the private `/code/shop`.
  const isAmbiguous = (name: string): boolean => privateNames.some((start) => flattened(name).startsWith(`${start}-`))
  const confirmed = new Set([...repositories].flatMap(([folder, entry]) => (isConfirmed(entry) ? spellingKey(folder) : [])))
  const isUnreadable = (folder: string): boolean =>
    Boolean(folders.get(folder)?.wasUnreadable) &&
    !confirmed.has(spellingKey(folder)) &&
    !isConfirmed(places.repositoryOf(folder))

  return [...new Set([...sessions.keys(), ...origins.keys(), ...links.keys()])].flatMap((local): Unplaced[] => {
    if (places.privateIds.every((id) => choices.get(local)?.outside?.includes(id))) return []
    const { folder, conversation = '' } = origins.get(local) ?? {}
    const {
      folders: others = [],
      hashes = [],
      names = [],
      isUnknown,
      upload,
      source = sessions.get(local),
    } = links.get(local) ?? {}
    // An upload lists the folder that it started in among the others, or else says that it is unknown.
    const statesNothing = sessions.has(local) && !upload && !folder && hashes.length + names.length === 0
    if (isUnknown || statesNothing || names.some(isAmbiguous)) return [{ local, reason: 'unplaced', source }]
    const hasOwnEntry = (one: string): boolean => repositories.has(conversation) && `${one}/`.startsWith(`${folder}/`)
    const place = [folder ?? '', ...others].find((one) => isUnreadable(one) && !hasOwnEntry(one))
    return place ? [{ local, reason: 'unreadable', place }] : []
  })
}
