/**
 * Finds the folders of sessions that record only a hash or a name. Neither can be decoded, so they are compared with the folders that
 * are known from other sessions. Pure.
 */
import { hash } from 'node:crypto'
import { folderName, normalFolder } from './folders.ts'
import type { GroupInput } from './group-types.ts'
import type { Homes } from './homes.ts'
import type { Links } from './links.ts'

/** A path as one folder's name. Agents differ in how they replace its other characters, so each run of those counts as one. */
export const flattened = (path: string): string =>
  path
    .toLowerCase()
    .replace(/[^a-z\d]+/g, '-')
    .replace(/^-|-$/g, '')

/** The hashes of a folder as its system may have spelled it. */
function hashesOf(folder: string): string[] {
  const windows = folder.replaceAll('/', '\\')
  const spellings = /^\/(?!\/)/.test(folder)
    ? [folder, folder.normalize('NFD')]
    : [windows, windows.toLowerCase(), windows.charAt(0).toLowerCase() + windows.slice(1)]
  return [...new Set(spellings)].map((spelling) => hash('sha256', spelling))
}

function byHashAndName({ origins, links, repositories }: GroupInput, homes: Homes): Map<string, string[]> {
  const known = new Set([
    ...origins.values().flatMap(({ folder }) => (folder ? [folder] : [])),
    ...links.values().flatMap(({ folders, upload }) => (upload ? [] : folders)),
    ...repositories.keys().filter(normalFolder),
  ])
  const found = new Map<string, string[]>()
  for (const folder of new Set([...known].flatMap((one) => [one, ...homes.pathsOf(one)])))
    for (const key of [...hashesOf(folder), flattened(folder)]) found.getOrInsert(key, []).push(folder)
  return found
}

/** The input with the folders that were found. A session joins a project only if it has none, and one folder fits. */
export function withPlacedSessions(input: GroupInput, homes: Homes): GroupInput {
  const keysOf = ({ hashes, names }: Links): string[] => [...hashes, ...names.map(flattened)]
  const wanted = [...input.links].filter(([, link]) => keysOf(link).length > 0)
  if (wanted.length === 0) return input
  const known = byHashAndName(input, homes)
  const [origins, links] = [new Map(input.origins), new Map(input.links)]
  for (const [local, link] of wanted) {
    const found = keysOf(link).map((key) => known.get(key) ?? [])
    const isUnknown = link.isUnknown || found.some(({ length }) => length === 0)
    links.set(local, { ...link, isUnknown, folders: [...link.folders, ...found.flat()] })
    const [folder, other] = new Set(found.flat())
    if (folder && !other && !origins.has(local))
      origins.set(local, { conversation: link.conversation, source: link.source, id: folder, name: folderName(folder), folder })
  }
  return { ...input, origins, links }
}
