/** Passes a query to the search screen without putting it in the URL. */

interface Pending {
  words: string
  /** The name of the subject that the words stand for. */
  name: string | undefined
}
let pending: Pending | undefined
const listeners = new Set<() => void>()

export function setPendingQuery(words: string, name?: string): void {
  pending = { words, name }
  for (const listener of listeners) listener()
}

/** Returns and clears the pending query. */
export function takePendingQuery(): Pending | undefined {
  const taken = pending
  pending = undefined
  return taken
}

/** Subscribes to pending queries and returns an unsubscribe function. */
export function onPendingQuery(handed: () => void): () => void {
  listeners.add(handed)
  return () => void listeners.delete(handed)
}
