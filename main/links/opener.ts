/** Has the node open files of this machine; knows no Electron. */
import { errorOf } from '../../node-core/contract/errors.ts'
import type { ImportId } from '../../node-core/contract/ids.ts'
import { askNode, type NodeChannel } from '../node/ask.ts'
import type { NodeProcess } from '../node/node-process.ts'

/** Asks the node, once it is ready, and waits for its answer or its end; whatever became of it then, the list of imports shows it. */
export function createOpener(node: NodeChannel): (paths: readonly string[]) => Promise<ImportId> {
  let last = 0
  return async (paths) => {
    last += 1
    const request = last
    const answer = await askNode(node, { type: 'open', request, paths: [...paths] }, (message) =>
      message.type === 'opened' && message.request === request ? message.answer : undefined,
    )
    if ('import' in answer) return answer.import
    throw errorOf(answer)
  }
}

/**
 * Resolves once the node is there, however long that takes: a person may have to type a passphrase first, to unlock a keychain
 * or to have it tried again, and windows say what.
 */
export async function waitForNode(node: Pick<NodeProcess, 'address' | 'on'>): Promise<void> {
  for (;;) {
    try {
      await node.address(new AbortController().signal)
      return
    } catch {
      await new Promise<void>((resolve) => {
        const end = node.on(({ state }) => {
          if (state !== 'ready') return
          end()
          resolve()
        })
      })
    }
  }
}
