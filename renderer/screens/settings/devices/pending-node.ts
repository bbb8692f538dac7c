/** Passes a deep link's pairing details to the add-node form without putting them in the URL. */
export interface PendingNode {
  readonly url: string
  readonly code: string
}

let node: PendingNode | undefined
const listeners = new Set<() => void>()

/** For the next screen. The current one is not told. */
export function keepPendingNode(next: PendingNode): void {
  node = next
}

export function setPendingNode(next: PendingNode): void {
  node = next
  for (const listener of [...listeners]) listener()
}

/** Returns and clears the pending node. */
export function takePendingNode(): PendingNode | undefined {
  const taken = node
  node = undefined
  return taken
}

/** Subscribes to pending nodes and returns an unsubscribe function. */
export function onPendingNode(handed: () => void): () => void {
  listeners.add(handed)
  return () => void listeners.delete(handed)
}
