/** Applies user edits to units. */
import {
  citationsAfterEdit,
  isWholeKind,
  versionOf as versionOfText,
  withTrailingSpaceOf,
} from '../../../../node-core/contract/library/unit-version.ts'
import type { Note } from '../../../queries/library/notes.ts'
import type { Unit } from '../../../queries/library/units.ts'

/** Any other unit can only be taken out. */
export const isEditable = ({ kind, text }: Unit): boolean => !isWholeKind(kind) && text !== ''

/** The user's edit of a unit, if any. */
export const versionOf = ({ text }: Unit, edits: readonly Note[]): { note: Note; text: string } | undefined =>
  versionOfText(text, edits)

/** The unit for display. If edited, it has the new text, and the citations of the passages that remain. */
export function unitForDisplay(unit: Unit, edits: readonly Note[]): Unit {
  const version = versionOf(unit, edits)
  if (!version) return unit
  // `code` holds the original. A block whose text has fences is drawn from its Markdown.
  const code = unit.code === unit.text && version.text !== '' ? version.text : undefined
  const kind = version.text === '' || (unit.kind === 'code' && code === undefined) ? 'prose' : unit.kind
  return {
    ...unit,
    kind,
    code,
    ...(unit.kind === 'reasoning' && { title: undefined }),
    language: kind === unit.kind ? unit.language : undefined,
    text: version.text,
    citations: citationsAfterEdit(unit.text, version.text, unit.citations),
  }
}

/** The unit for copying or saving: edited text with the original trailing blank lines. */
export function unitForExport(unit: Unit, edits: readonly Note[]): Unit {
  const version = versionOf(unit, edits)
  if (!version) return unit
  const shown = unitForDisplay(unit, edits)
  return shown.code === undefined ? { ...shown, text: withTrailingSpaceOf(unit.text, version.text) } : shown
}
