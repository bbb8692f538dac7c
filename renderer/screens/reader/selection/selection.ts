/** Unit selection state. */
import type { UnitId } from '../../../../node-core/contract/ids.ts'
import type { Target } from '../../../queries/library/notes.ts'
import type { SelectedUnit } from '../markdown-text.ts'

export type Selection = ReadonlyMap<UnitId, SelectedUnit>
export const emptySelection: Selection = new Map()

/** Toggles a unit in the selection. */
export function toggled(selection: Selection, one: SelectedUnit): Selection {
  const next = new Map(selection)
  if (!next.delete(one.unit.id)) next.set(one.unit.id, one)
  return next
}

export const withAll = (selection: Selection, more: readonly SelectedUnit[]): Selection =>
  new Map([...selection, ...more.map((one) => [one.unit.id, one] as const)])

/** The target for a note: the selected unit, or the first one's message if there are several. */
export function targetOf(selection: Selection): Target | undefined {
  const [first, second] = [...selection.values()].sort((a, b) => a.index - b.index)
  return second ? first?.unit.message : first?.unit.id
}
