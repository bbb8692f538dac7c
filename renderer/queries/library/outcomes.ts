import { useQuery } from '@tanstack/react-query'
import { MAX_OUTCOMES, type Outcome, sessions } from '../../../node-core/contract/api/library/sessions.ts'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { useClient } from '../../app/client-context.tsx'
import type { Client } from '../../client.ts'

interface Batch {
  conversations: ConversationId[]
  found: Promise<Outcome[]>
}
/** The rows that appear together share one request. */
const COLLECTING_MS = 30
const collecting = new WeakMap<Client['call'], Batch>()

function batchFor(call: Client['call']): Batch {
  const open = collecting.get(call)
  if (open && open.conversations.length < MAX_OUTCOMES) return open
  const conversations: ConversationId[] = []
  async function load(): Promise<Outcome[]> {
    await new Promise((resolve) => setTimeout(resolve, COLLECTING_MS))
    if (collecting.get(call)?.conversations === conversations) collecting.delete(call)
    for (;;) {
      const { items, pending } = await call(sessions['conversations.outcomes'], { conversations })
      if (pending === 0) return items
    }
  }
  const batch = { conversations, found: load() }
  collecting.set(call, batch)
  return batch
}

export function useOutcome(id: ConversationId): Outcome | null | undefined {
  const { call } = useClient()
  return useQuery({
    queryKey: ['conversations', 'outcome', id],
    async queryFn() {
      const batch = batchFor(call)
      batch.conversations.push(id)
      return (await batch.found).find(({ conversation }) => conversation === id) ?? null
    },
  }).data
}
