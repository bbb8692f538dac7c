import { expect, it, vi } from 'vitest'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { loadOutcome } from './outcomes.ts'

const [short, long, gone] = ['short', 'long', 'gone'] as [ConversationId, ConversationId, ConversationId]
const outcomeOf = (conversation: ConversationId) => ({ conversation, outcome: [`Fixed ${conversation}`] })

it('gives a session’s outcome while others of its request are still being read', async () => {
  const second = Promise.withResolvers<object>()
  const call = vi
    .fn()
    .mockResolvedValueOnce({ items: [outcomeOf(short)], pending: 1 })
    .mockReturnValueOnce(second.promise)
  const [first, ...later] = [short, long, gone].map((id) => loadOutcome(call, id))
  expect(await first).toEqual(outcomeOf(short))
  second.resolve({ items: [outcomeOf(short), outcomeOf(long)], pending: 0 })
  expect(await Promise.all(later)).toEqual([outcomeOf(long), null])
  expect(call).toHaveBeenCalledTimes(2)
})
