/** Finds a sub-agent's own steps. Importers store them as a folded branch below the call that started it. */
import type { z } from 'zod'
import type { conversations, unit } from '../api/library/conversations.ts'
import type { MessageId } from '../ids.ts'
import type { Output } from '../method.ts'

type Unit = z.output<typeof unit>
export type TreeNode = Output<(typeof conversations)['conversations.tree']>['items'][number]
/** Reads the units from a message to the end of its branch. */
export type BranchReader = (start: MessageId) => AsyncIterable<Unit>

/** The messages at which a sub-agent's branch could start, by their parent. */
export const branchStarts = (nodes: readonly TreeNode[]): Map<MessageId | null, TreeNode[]> =>
  Map.groupBy(
    nodes.filter(({ folded, role }) => folded && role !== 'tool'),
    ({ parent }) => parent,
  )

/** The messages after the prompt. Undefined unless the whole branch is folded and `input` holds its prompt. */
async function stepsIn(branch: AsyncIterable<Unit>, input: string): Promise<Unit[][] | undefined> {
  const messages: Unit[][] = []
  for await (const one of branch) {
    if (one.first && !one.folded) return undefined
    if (one.first) messages.push([])
    messages.at(-1)?.push(one)
  }
  const start = messages.findIndex((units) => {
    const prompt = units.map(({ role, part, text }) => (role === 'user' && part === 0 ? text : '')).join('')
    return prompt !== '' && input.includes(JSON.stringify(prompt))
  })
  return start < 0 ? undefined : messages.slice(start + 1).filter(([head]) => head?.role === 'assistant' || head?.role === 'tool')
}

/** The units of each message of the sub-agent that `call` started. Empty if no branch, or more than one, has its prompt. */
export async function subagentSteps(call: Unit, starts: readonly TreeNode[], read: BranchReader): Promise<Unit[][]> {
  const input = typeof call.data === 'string' ? call.data : JSON.stringify(call.data ?? null)
  const found: Unit[][][] = []
  for (const { id } of starts) {
    const steps = await stepsIn(read(id), input)
    if (steps) found.push(steps)
  }
  return (found.length === 1 && found[0]) || []
}
