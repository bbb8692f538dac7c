/** Passes a query to the search screen without putting it in the URL. */

let pending: string | undefined
const listeners = new Set<() => void>()

export function setPendingQuery(words: string): void {
  pending = words
  for (const listener of listeners) listener()
}

/** Returns and clears the pending query. */
export function takePendingQuery(): string | undefined {
  const taken = pending
  pending = undefined
  return taken
}

/** Subscribes to pending queries and returns an unsubscribe function. */
export function onPendingQuery(handed: () => void): () => void {
  listeners.add(handed)
  return () => void listeners.delete(handed)
}
