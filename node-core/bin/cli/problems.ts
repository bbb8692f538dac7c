import type { ListedProblem } from '../../contract/api/problems.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { NodeClient } from '../client/client.ts'

/** The list of problems. A running node of an earlier release has only the warnings of its status. */
export async function listProblems(
  node: NodeClient,
  signal: AbortSignal,
  input: { all?: boolean } = {},
): Promise<ListedProblem[]> {
  const listed = await node.call('problems.list', input, signal).catch(ignoreErrors('not-found'))
  if (listed) return listed.items
  const { warnings } = await node.call('status.get', {}, signal)
  return warnings.map(({ code, text }) => ({ kind: code, subject: '', cause: '', since: null, text, action: '' }))
}
