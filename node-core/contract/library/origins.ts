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
}

export function originsOf(extra: JsonObject | undefined): Origins {
  const listed = (name: string): unknown[] => (Array.isArray(extra?.[name]) ? extra[name] : [])
  const folders = listed('workedIn').filter((folder) => typeof folder === 'string')
  const continued = extra?.['continuedFrom']
  const originals = listed('copyOf').flatMap((one) => original.safeParse(one).data ?? [])
  if (typeof continued === 'string') originals.push({ conversation: continued })
  return { folders: folders.slice(0, MAX_FOLDERS + 1), hasMoreFolders: folders.length > MAX_FOLDERS, originals }
}
