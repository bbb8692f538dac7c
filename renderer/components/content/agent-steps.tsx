// biome-ignore lint/style/noRestrictedImports: combines several requests.
import { useQuery } from '@tanstack/react-query'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { ConversationId, Cursor, MessageId } from '../../../node-core/contract/ids.ts'
import { branchStarts, subagentSteps, type TreeNode } from '../../../node-core/contract/library/subagent-steps.ts'
import { UnitList } from '../../../node-core/view/post.ts'
import type { Unit } from '../../../node-core/view/unit.ts'
import { useClient } from '../../app/client-context.tsx'
import type { Client } from '../../client.ts'

async function loadSteps({ call }: Client, unit: Unit, signal: AbortSignal): Promise<Unit[]> {
  const conversation = unit.id.slice(0, 26) as ConversationId
  const nodes: TreeNode[] = []
  let cursor: Cursor | undefined
  do {
    const page = await call(conversations['conversations.tree'], { conversation, cursor }, signal)
    nodes.push(...page.items)
    cursor = page.next ?? undefined
  } while (cursor)
  async function* branch(start: MessageId): AsyncIterable<Unit> {
    let cursor: Cursor | undefined
    do {
      const page = await call(
        conversations['conversations.units'],
        { conversation, leaf: start, start, cursor, limit: 200 },
        signal,
      )
      yield* page.items
      cursor = page.next ?? undefined
    } while (cursor)
  }
  const steps = await subagentSteps(unit, branchStarts(nodes).get(unit.message) ?? [], branch)
  return steps.filter(([head]) => !head?.hidden).flat()
}

/** The steps of the sub-agent that a call in the library started. They are loaded when the call is opened. */
export function AgentSteps({ unit }: { unit: Unit }) {
  const client = useClient()
  const { data } = useQuery({ queryKey: ['units', 'steps', unit.id], queryFn: ({ signal }) => loadSteps(client, unit, signal) })
  return data && <UnitList units={data} file={() => null} />
}
