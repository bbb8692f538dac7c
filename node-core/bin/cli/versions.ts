/** Applies the user's edits to units for display. */
import type { ConversationId, MessageId, UnitId } from '../../contract/ids.ts'
import { isWholeKind, versionOf, withTrailingSpaceOf } from '../../contract/library/unit-version.ts'
import type { NodeClient, OutputOf } from '../client/client.ts'
import { collectPages } from './pagination.ts'
import type { ApplyEdits } from './reader.ts'

type Note = OutputOf<'notes.list'>['items'][number]

export const withoutEdits: ApplyEdits = (unit) => ({ unit, edited: false })

/** Fetches the edits of all units in `target`. */
export async function loadEdits(
  node: NodeClient,
  target: ConversationId | MessageId | UnitId,
  signal: AbortSignal,
): Promise<ApplyEdits> {
  const { items } = await collectPages(Number.POSITIVE_INFINITY, (page) => node.call('notes.list', { target, ...page }, signal))
  const edits = new Map<string | null, Note[]>()
  for (const note of items) if (note.edits) edits.getOrInsert(note.target, []).push(note)
  return (unit) => {
    const version = versionOf(unit.text, edits.get(unit.id) ?? [])
    if (!version) return { unit, edited: false }
    const kind = isWholeKind(unit.kind) ? 'prose' : unit.kind
    return { unit: { ...unit, kind, text: withTrailingSpaceOf(unit.text, version.text) }, edited: true }
  }
}
