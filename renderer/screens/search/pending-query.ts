/** Passes a query to the search screen without putting it in the URL. */
let words: string | undefined
const listeners = new Set<() => void>()

export function setPendingQuery(next: string): void {
  words = next
  for (const listener of listeners) listener()
}

/** Returns and clears the pending query. */
export function takePendingQuery(): string | undefined {
  const taken = words
  words = undefined
  return taken
}

/** Subscribes to pending queries and returns an unsubscribe function. */
export function onPendingQuery(handed: () => void): () => void {
  listeners.add(handed)
  return () => void listeners.delete(handed)
}
