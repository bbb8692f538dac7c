/** Where a session worked, and which conversation it is a copy of. An import records both in the conversation's `extra`. */
import { z } from 'zod'
import { type JsonObject, sources } from '../content.ts'

/** `extra.workedIn` is cut after one more than this, so a longer list is known to be incomplete. */
export const MAX_FOLDERS = 256

const original = z.union([
  z.object({ conversation: z.string() }),
  // No key: the copy does not say which session of that program it was made from.
  z.object({ source: z.enum(sources), key: z.string().optional() }),
])
const clues = z.array(z.string().max(1000)).max(8).exactOptional()
const startedIn = z.object({ hashes: clues, names: clues, isUnknown: z.boolean().exactOptional() })

const uploaded = z.object({ remote: z.string().max(2000).exactOptional() })

export type Original = z.output<typeof original>

/** What a program records of a session's folders, besides `project.id` and its steps. With none of them, they are unknown. */
export interface StatedFolders {
  /** The folder that it started in, if its reader gave no project. */
  start?: string | undefined
  branch?: string | undefined
  paths?: readonly (string | undefined)[]
  /** The SHA-256 of a path, in hexadecimal. */
  hashes?: readonly (string | undefined)[]
  /** A path with hyphens for its separators and spaces, such as `home-ada-ferry-desk`. It cannot be decoded. */
  names?: readonly (string | undefined)[]
}

export interface Origins {
  /** As in {@link StatedFolders}. Only a session without `project.id` has them. */
  hashes?: string[]
  names?: string[]
  /** It is a session, and nothing says where it started. `folders` may still name some that it worked in. */
  isUnknown?: boolean
  /** The folders other than `project.id`, as the session spells them. */
  folders: string[]
  hasMoreFolders: boolean
  originals: Original[]
  /** The ids of the snippets that it saved. */
  saved: string[]
  /** Set on a snippet that is open to the assistants that read coding sessions. */
  withSessions?: boolean
  /** The git remote that a token stated for its upload. */
  remote?: string
}

export function originsOf(extra: JsonObject | undefined): Origins {
  const listed = (name: string): unknown[] => (Array.isArray(extra?.[name]) ? extra[name] : [])
  const folders = listed('workedIn').filter((folder) => typeof folder === 'string')
  const continued = extra?.['continuedFrom']
  const originals = listed('copyOf').flatMap((one) => original.safeParse(one).data ?? [])
  if (typeof continued === 'string') originals.push({ conversation: continued })
  const saved = listed('savedSnippets').filter((id) => typeof id === 'string')
  return {
    folders: folders.slice(0, MAX_FOLDERS + 1),
    hasMoreFolders: folders.length > MAX_FOLDERS,
    originals,
    saved,
    ...startedIn.safeParse(extra?.['startedIn'] ?? {}).data,
    ...uploaded.safeParse(extra?.['uploaded']).data,
  }
}

const MAX_FIELD_CHARACTERS = 20_000

/** The longest start of a list that is small enough for a conversation's head. */
function fitting<Item>(items: readonly Item[]): Item[] {
  let size = 0
  return items.filter((item) => {
    size += JSON.stringify(item).length
    return size <= MAX_FIELD_CHARACTERS
  })
}

/** The origins as a stored field, so that Private is decided without reading any content. Undefined if there are none. */
export function originsField(extra: JsonObject | undefined): Origins | undefined {
  const all = originsOf(extra)
  if (all.folders.length + all.originals.length + all.saved.length === 0 && !extra?.['startedIn'] && !extra?.['uploaded'])
    return undefined
  const folders = fitting(all.folders)
  const hasMoreFolders = all.hasMoreFolders || folders.length < all.folders.length
  return { ...all, folders, hasMoreFolders, originals: fitting(all.originals), saved: fitting(all.saved) }
}
