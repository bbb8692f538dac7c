import type { LoadedUnits } from '../../../queries/library/units.ts'
import type { RowActions } from '../actions.ts'
import { targetOf } from '../selection/selection.ts'
import type { SelectionState } from '../selection/use-selection.ts'
import type { TranscriptKeys } from '../use-keys.ts'
import { numberOf, type Rows } from './rows.ts'
import type { useJump } from './use-jump.ts'

/** Builds the keyboard handlers. `top` returns the first visible unit's index. */
export function transcriptKeys(options: {
  units: LoadedUnits
  rows: Rows
  total: number
  choosing: SelectionState
  jump: ReturnType<typeof useJump>
  actions: RowActions
  top: () => number
  leave: () => void
}): TranscriptKeys {
  const { units, rows, total, choosing, jump, actions, top } = options
  const { current } = jump
  const next = (step: Parameters<TranscriptKeys['move']>[0]) => {
    if (step === 'first') return rows.shown(0, 1)
    if (step === 'last') return rows.shown(total - 1, -1)
    return current === undefined ? rows.shown(top(), 1) : rows.shown(current + step, step)
  }
  return {
    underWay: jump.underWay,
    leave: options.leave,
    move: (step, extend) => {
      const to = next(step)
      if (to === undefined) return
      if (extend) {
        if (choosing.chosen.size === 0) actions.choose(current ?? top(), false)
        actions.choose(to, true)
      }
      void jump.go(to, { focus: true, align: typeof step === 'number' ? 'nearest' : 'start' })
    },
    choose: () => {
      if (current !== undefined) actions.choose(current, false)
    },
    branch: (step) => {
      const index = current ?? top()
      const unit = units.at(index)
      const start = unit ? index - numberOf(unit) : -1
      const siblings = units.at(start)?.siblings
      if (!siblings) return false
      const to = step === 1 ? siblings.next : siblings.previous
      if (to) actions.switchTo(start, to)
      return true
    },
    note: () => {
      const unit = units.at(current ?? -1)
      if (unit) actions.write(targetOf(choosing.chosen) ?? unit.id)
    },
    tag: () => {
      const unit = units.at(current ?? -1)
      if (unit) actions.tag(unit.id)
    },
    edit: () => {
      const unit = units.at(current ?? -1)
      if (unit) actions.edit(unit)
    },
    clear: () => {
      const some = choosing.chosen.size > 0
      if (some) choosing.clear()
      return some
    },
  }
}
