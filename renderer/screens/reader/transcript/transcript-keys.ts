import type { RowActions } from '../actions.ts'
import { targetOf } from '../selection/selection.ts'
import type { SelectionState } from '../selection/use-selection.ts'
import type { TranscriptKeys } from '../use-keys.ts'
import { numberOf } from './rows.ts'
import type { Reading } from './use-reading.ts'

type Step = Parameters<TranscriptKeys['move']>[0]

function rowAfter({ rows, total, topNow, jump: { current } }: Reading, step: Step): number | undefined {
  if (step === 'first') return rows.shown(0, 1)
  if (step === 'last') return rows.shown(total - 1, -1)
  return current === undefined ? rows.shown(topNow(), 1) : rows.shown(current + step, step)
}

/** The keys that work in every transcript. */
export const movingKeys = (reading: Reading, leave: () => void): TranscriptKeys => ({
  underWay: reading.jump.underWay,
  leave,
  move(step) {
    const to = rowAfter(reading, step)
    if (to !== undefined) void reading.jump.go(to, { focus: true, align: typeof step === 'number' ? 'nearest' : 'start' })
  },
})

/** The keys of a conversation in the library. */
export function transcriptKeys(options: {
  reading: Reading
  choosing: SelectionState
  actions: RowActions
  leave: () => void
}): TranscriptKeys {
  const { reading, choosing, actions } = options
  const { units, topNow: top } = reading
  const { current } = reading.jump
  const moving = movingKeys(reading, options.leave)
  return {
    ...moving,
    move: (step, extend) => {
      const to = rowAfter(reading, step)
      if (to === undefined) return
      if (extend) {
        if (choosing.chosen.size === 0) actions.choose(current ?? top(), false)
        actions.choose(to, true)
      }
      moving.move(step, extend)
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
