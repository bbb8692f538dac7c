/** Places in a conversation that stay usable after it changes. Pure. */
import { type MessageId, splitMessageId, splitUnitId, type UnitId, unitIdOf } from '../../../contract/ids.ts'
import { leafOf } from './pages.ts'
import { move, pathOf } from './paths.ts'
import type { IndexedConversation } from './read.ts'
import { NONE } from './tree-index.ts'
import { idOfEntry } from './views.ts'

export interface Place {
  unit: UnitId
  /** Absent on the active path. */
  leaf?: MessageId
  /** The unit's index among the path's `total` units. */
  index: number
  total: number
}

const entryId = (message: MessageId): string => splitMessageId(message).message.toHex()

/** The unit at `wanted` on a path, or its last one. Undefined if it has none. Error: `not-found` for an unknown `leaf`. */
export function placeAt(tree: IndexedConversation, leaf: MessageId | undefined, wanted: number): Place | undefined {
  const path = pathOf(tree, leaf && entryId(leaf))
  const total = path.unitsBefore(path.length)
  const index = Math.min(wanted, total - 1)
  const { at, unit } = move(path, { at: 0, unit: 0 }, index)
  const entry = path.entry(at)
  if (!entry || index < 0) return undefined
  const isActive = leafOf(tree.id, path) === leafOf(tree.id, tree.index.path())
  return { unit: unitIdOf(idOfEntry(tree.id, entry.id), unit), index, total, ...(leaf && !isActive && { leaf }) }
}

/** The same message on whichever branch still has it. If it is gone, the place as far into the active path. */
export function nearestPlace(tree: IndexedConversation, place: Place): Place | undefined {
  const { message, index } = splitUnitId(place.unit)
  for (const leaf of [place.leaf, undefined, message]) {
    if (leaf && tree.index.find(entryId(leaf)) === NONE) continue
    const path = pathOf(tree, leaf && entryId(leaf))
    const at = path.indexOf(entryId(message))
    if (at >= 0) return placeAt(tree, leaf, Math.min(path.unitsBefore(at) + index, path.unitsBefore(at + 1) - 1))
  }
  return placeAt(tree, undefined, place.index)
}
