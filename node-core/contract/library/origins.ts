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
export type Original = z.output<typeof original>

export interface Origins {
  /** The folders other than `project.id`, as the session spells them. */
  folders: string[]
  hasMoreFolders: boolean
  originals: Original[]
  /** The ids of the snippets that it saved. */
  saved: string[]
  /** Set on a snippet that is open to the assistants that read coding sessions. */
  withSessions?: boolean
}

export function originsOf(extra: JsonObject | undefined): Origins {
  const listed = (name: string): unknown[] => (Array.isArray(extra?.[name]) ? extra[name] : [])
  const folders = listed('workedIn').filter((folder) => typeof folder === 'string')
  const continued = extra?.['continuedFrom']
  const originals = listed('copyOf').flatMap((one) => original.safeParse(one).data ?? [])
  if (typeof continued === 'string') originals.push({ conversation: continued })
  const saved = listed('savedSnippets').filter((id) => typeof id === 'string')
  return { folders: folders.slice(0, MAX_FOLDERS + 1), hasMoreFolders: folders.length > MAX_FOLDERS, originals, saved }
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
  if (all.folders.length + all.originals.length + all.saved.length === 0) return undefined
  const folders = fitting(all.folders)
  const hasMoreFolders = all.hasMoreFolders || folders.length < all.folders.length
  return { folders, hasMoreFolders, originals: fitting(all.originals), saved: fitting(all.saved) }
}
