/** Asks the node to import local files. */
import { errorOf } from '../../node-core/contract/errors.ts'
import type { ImportId } from '../../node-core/contract/ids.ts'
import { askNode, type NodeChannel } from '../node/ask.ts'
import type { NodeProcess } from '../node/node-process.ts'

/** Starts imports once the node is ready. Rejects if it exits first; the import list then shows the outcome. */
export function createOpener(node: NodeChannel): (paths: readonly string[], isPrivate?: boolean) => Promise<ImportId> {
  let last = 0
  return async (paths, isPrivate) => {
    last += 1
    const request = last
    const answer = await askNode(
      node,
      { type: 'open', request, paths: [...paths], ...(isPrivate && { private: true }) },
      (message) => (message.type === 'opened' && message.request === request ? message.answer : undefined),
    )
    if ('import' in answer) return answer.import
    throw errorOf(answer)
  }
}

/** Waits for the node with no timeout, because the user may first need to enter a passphrase, unlock a keychain or retry. */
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
