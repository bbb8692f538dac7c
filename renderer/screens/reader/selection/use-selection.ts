import { useQueryClient } from '@tanstack/react-query'
import { useCallback, useRef, useState } from 'react'
import type { UnitId } from '../../../../node-core/contract/ids.ts'
import { useClient } from '../../../app/client-context.tsx'
import { loadUnits, type UnitPath } from '../../../queries/library/units.ts'
import type { SelectedUnit } from '../markdown-text.ts'
import { emptySelection, type Selection, toggled, withAll } from './selection.ts'

export interface SelectionState {
  readonly chosen: Selection
  has(unit: UnitId): boolean
  /** Toggles a unit. `range` extends from the last selected unit. */
  choose(one: SelectedUnit, range: boolean): void
  chooseAll(some: readonly SelectedUnit[]): void
  clear(): void
}

/** Unit selection. Ranges skip rows that are not `visible`. */
export function useSelection(path: UnitPath, visible: (index: number) => boolean): SelectionState {
  const client = useClient()
  const queries = useQueryClient()
  const [chosen, setChosen] = useState<Selection>(emptySelection)
  const anchor = useRef<number>(undefined)
  const latest = useRef({ path, visible })
  latest.current = { path, visible }

  const choose = useCallback(
    (one: SelectedUnit, range: boolean) => {
      const from = anchor.current
      anchor.current = one.index
      if (!range || from === undefined) return setChosen((before) => toggled(before, one))
      const first = Math.min(from, one.index)
      const last = Math.max(from, one.index)
      void loadUnits(queries, client, latest.current.path, first, last + 1).then((units) =>
        setChosen((before) =>
          withAll(
            before,
            units.map((unit, n) => ({ unit, index: first + n })).filter(({ index }) => latest.current.visible(index)),
          ),
        ),
      )
    },
    [queries, client],
  )
  const chooseAll = useCallback((some: readonly SelectedUnit[]) => {
    anchor.current = some.at(-1)?.index
    setChosen((before) => {
      const all = some.every(({ unit }) => before.has(unit.id))
      if (!all) return withAll(before, some)
      const next = new Map(before)
      for (const { unit } of some) next.delete(unit.id)
      return next
    })
  }, [])
  const clear = useCallback(() => {
    anchor.current = undefined
    setChosen(emptySelection)
  }, [])
  return { chosen, has: (unit) => chosen.has(unit), choose, chooseAll, clear }
}
