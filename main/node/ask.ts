/** Questions to the node over its port; knows no Electron. */
import type { FromNode, ToNode } from '../../node-core/contract/desktop.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { NodeProcess } from './node-process.ts'

export type NodeChannel = Pick<NodeProcess, 'address' | 'hear' | 'on' | 'post'>

/**
 * Asks the node, once it is ready, and waits for its answer or its end.
 * @param answerIn what a message of the node answers; undefined where it answers something else
 * @throws `VivimError`: why there is no node, `unavailable` where it ended before it answered
 */
export async function askNode<T>(
  node: NodeChannel,
  question: ToNode,
  answerIn: (message: FromNode) => T | undefined,
): Promise<T> {
  await node.address(new AbortController().signal)
  return await askRunningNode(node, question, answerIn)
}

/** The same of a node that is known to be ready, whether its windows are locked or not. */
export function askRunningNode<T>(
  node: Omit<NodeChannel, 'address'>,
  question: ToNode,
  answerIn: (message: FromNode) => T | undefined,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const end = (settle: () => void) => {
      endHear()
      endState()
      settle()
    }
    const endHear = node.hear((message) => {
      const answer = answerIn(message)
      if (answer !== undefined) end(() => resolve(answer))
    })
    const endState = node.on(({ state }) => {
      if (state !== 'ready') end(() => reject(new VivimError('unavailable')))
    })
    node.post(question)
  })
}
