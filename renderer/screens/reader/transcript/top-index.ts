/** A store for the first visible unit's index, so scrolling re-renders only subscribers. */
import { startTransition, useEffect, useState, useSyncExternalStore } from 'react'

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

const restMs = 150

/** The index once scrolling has rested, for what need not render in the frames of a scroll. */
export function useRestedTopIndex(top: TopIndex): number {
  const [index, setIndex] = useState(top.index)
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    const changed = () => {
      clearTimeout(timer)
      timer = setTimeout(() => startTransition(() => setIndex(top.index)), restMs)
    }
    changed()
    const unsubscribe = top.subscribe(changed)
    return () => {
      unsubscribe()
      clearTimeout(timer)
    }
  }, [top])
  return index
}
