import fc from 'fast-check'
import { expect, it } from 'vitest'
import type { ConversationId, MessageId, UnitId } from '../../../node-core/contract/ids.ts'
import { isTicked, type Part, type Selection, withTicks } from './part-selection.ts'

const conversation = 'C' as ConversationId
const all: Part[] = [1, 2, 10].flatMap((n) =>
  [0, 1].map((unit) => ({ id: `C-${n}-${unit}` as UnitId, message: `C-${n}` as MessageId })),
)

it('changes only the toggled message part in a selection for sharing, and keeps the selection in message order', () => {
  const first = fc.oneof(fc.constant([conversation]), fc.subarray(all.map(({ id }) => id)))
  fc.assert(
    fc.property(first, fc.array(fc.constantFrom(...all)), (items, toggles) => {
      let selection: Selection = { items }
      const expected = new Set(all.filter((part) => isTicked(selection, part)))
      for (const part of toggles) {
        if (!expected.delete(part)) expected.add(part)
        const ticked = [...expected].filter(({ message }) => message === part.message).map(({ id }) => id)
        selection = withTicks(selection, all, part.message, ticked)
        expect(new Set(all.filter((one) => isTicked(selection, one)))).toEqual(expected)
        const messages = (selection.items ?? []).map((item) => Number(item.split('-')[1] ?? 0))
        expect(messages).toEqual(messages.toSorted((a, b) => a - b))
      }
    }),
  )
})

it('leaves a whole message out of a share when all of its selectable parts are deselected', () => {
  expect(withTicks({ items: [conversation] }, all, 'C-2' as MessageId, [])).toEqual({ items: ['C'], omit: ['C-2'] })
})
