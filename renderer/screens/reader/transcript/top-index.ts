/** A store for the first visible unit's index, so scrolling re-renders only subscribers. */
import { useSyncExternalStore } from 'react'

export interface TopIndex {
  readonly index: number
  set(index: number): void
  subscribe(changed: () => void): () => void
}

export function createTopIndex(): TopIndex {
  const listeners = new Set<() => void>()
  let now = 0
  return {
    get index() {
      return now
    },
    set(index) {
      if (index === now) return
      now = index
      for (const listener of listeners) listener()
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
  }
}

/** Selects a value from the index and re-renders only when it changes. */
export const useTopIndex = <T>(top: TopIndex, choose: (index: number) => T): T =>
  useSyncExternalStore(top.subscribe, () => choose(top.index))
