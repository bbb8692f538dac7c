/** Resolves the user's edited version of a unit. */
import { rebaseEdits } from '../../text/rebase.ts'

interface Edit {
  readonly text: string
  readonly updated: number
  readonly edits?: { readonly original: string } | undefined
}

/**
 * Returns the edit of the current text, or else the newest edit rebased onto it. Undefined if nothing differs. `edits` are
 * the unit's edit notes, in any order.
 */
export function versionOf<Note extends Edit>(text: string, edits: readonly Note[]): { note: Note; text: string } | undefined {
  const newest = [...edits].sort((a, b) => b.updated - a.updated)
  const note = newest.find((one) => one.edits?.original === text) ?? newest[0]
  if (!note?.edits) return undefined
  const shown = note.edits.original === text ? note.text : rebaseEdits(note.edits.original, note.text, text)
  return shown === text ? undefined : { note, text: shown }
}

/** Gives an edited version the original's trailing whitespace. */
export const withTrailingSpaceOf = (original: string, version: string): string =>
  version.trimEnd() + original.slice(original.trimEnd().length)
