/** Request and response over the node's message port. */
import type { FromNode, ToNode } from '../../node-core/contract/desktop/desktop.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { NodeProcess } from './node-process.ts'

export type NodeChannel = Pick<NodeProcess, 'address' | 'onMessage' | 'on' | 'post'>

/**
 * Waits until the node is ready, sends a request and returns the reply.
 * @param answerIn extracts the reply, or returns undefined for an unrelated message
 * @throws `VivimError`: the startup error, or `unavailable` if the node exits before replying
 */
export async function askNode<T>(
  node: NodeChannel,
  question: ToNode,
  answerIn: (message: FromNode) => T | undefined,
): Promise<T> {
  await node.address(new AbortController().signal)
  return await askRunningNode(node, question, answerIn)
}

/** Like {@link askNode}, for a node known to be ready. Works while the windows are locked. */
export function askRunningNode<T>(
  node: Omit<NodeChannel, 'address'>,
  question: ToNode,
  answerIn: (message: FromNode) => T | undefined,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const end = (settle: () => void) => {
      unsubscribe()
      endState()
      settle()
    }
    const unsubscribe = node.onMessage((message) => {
      const answer = answerIn(message)
      if (answer !== undefined) end(() => resolve(answer))
    })
    const endState = node.on(({ state }) => {
      if (state !== 'ready') end(() => reject(new VivimError('unavailable')))
    })
    node.post(question)
  })
}
