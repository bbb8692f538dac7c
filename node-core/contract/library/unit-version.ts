/** Resolves the user's edited version of a unit. */
import { rebaseEdits } from '../../text/rebase.ts'

/** How much of the original text an edit stores, in UTF-16 code units. Limited because every change repeats it. */
export const MAX_ORIGINAL_LENGTH = 20_000
/** How much of a unit an edit can replace: as much as a note holds. */
export const MAX_EDITABLE_LENGTH = 100_000
const ABRIDGED_LENGTH = MAX_ORIGINAL_LENGTH - 20

const cut = (text: string, length: number): string => text.slice(0, length).replace(/[\ud800-\udbff]$/, '')
export const editablePart = (text: string): string => cut(text, MAX_EDITABLE_LENGTH)

/** What an edit of `text` stores as its original. A long text is abridged, and followed by its length. */
export const originalOf = (text: string): string =>
  text.length > MAX_ORIGINAL_LENGTH ? `${cut(text, ABRIDGED_LENGTH)}\n… (${text.length})` : text

/** Applies the edit of `original` to the unit's current `text`. */
export function applyEdit(original: string, edited: string, text: string): string {
  if (original === text) return edited
  const length = /\n… \((\d+)\)$/.exec(original.slice(ABRIDGED_LENGTH - 1))?.[1]
  if (length === undefined) return rebaseEdits(original, edited, text)
  // Without the whole original, later changes to the unit cannot be told from what the user took out.
  return Number(length) > MAX_EDITABLE_LENGTH ? edited + text.slice(editablePart(text).length) : edited
}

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
  const note = newest.find((one) => one.edits?.original === originalOf(text)) ?? newest[0]
  if (!note?.edits) return undefined
  // A passage that was taken out stays out, whatever an import has added to it.
  if (note.text.trim() === '') return { note, text: '' }
  const shown = applyEdit(note.edits.original, note.text, text)
  return shown === text ? undefined : { note, text: shown }
}

const wholeKinds = ['tool-call', 'tool-result', 'artifact', 'attachment', 'unknown'] as const
/** Steps, documents and files hold more than their text, so they can only be taken out whole. `kind` is a unit's, or a part's type. */
export const isWholeKind = (kind: string): boolean => wholeKinds.some((one) => one === kind)
export const isEditablePart = <Part extends { type: string }>(
  part: Part,
): part is Exclude<Part, { type: (typeof wholeKinds)[number] }> => !isWholeKind(part.type)

/** Gives an edited version the original's trailing whitespace. */
export const withTrailingSpaceOf = (original: string, version: string): string =>
  version.trimEnd() + original.slice(original.trimEnd().length)

/** This many characters at the end of a cited passage identify it in an edited version. */
const PASSAGE_END = 40

/** The citations whose passage still ends as it did, at their places in `version`. A deleted passage takes its source along. */
export function citationsAfterEdit<Citation extends { start?: number | undefined; end?: number | undefined }>(
  original: string,
  version: string,
  citations: readonly Citation[] = [],
): Citation[] {
  return citations.flatMap((citation) => {
    const { start = 0, end } = citation
    if (end === undefined) return citation
    const passage = original.slice(start, end)
    // A citation without a passage follows the words before it.
    const ending =
      version.includes(passage) && passage ? passage : original.slice(Math.max(passage ? start : 0, end - PASSAGE_END), end)
    // A provider's marker can occur several times.
    const earlier = original.slice(0, end).split(ending).length - 2
    const pieces = version.split(ending)
    if (!ending || earlier < 0 || earlier >= pieces.length - 1) return []
    const moved = pieces.slice(0, earlier + 1).join(ending).length
    return { ...citation, start: moved + (passage ? 0 : ending.length), end: moved + ending.length }
  })
}
