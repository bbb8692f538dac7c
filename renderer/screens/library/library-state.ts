/**
 * Library filters, order, query and active row, in memory per history entry. New entries inherit the latest state, so
 * opening a conversation preserves the list.
 */
import { useCallback, useEffect, useSyncExternalStore } from 'react'
import { useLocation } from 'wouter'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { entryKey } from '../../app/entry-state.ts'
import { recentMap } from '../../app/recent-map.ts'
import { type Filters, libraryDefaults } from '../../components/filters/filters.ts'
import type { Order } from '../../queries/library/conversations.ts'

export interface LibraryState {
  readonly filters: Filters
  readonly order: Order
  /** The title search query. */
  readonly words: string
  readonly active: ConversationId | undefined
}

const initial: LibraryState = { filters: libraryDefaults, order: 'updated', words: '', active: undefined }
const kept = recentMap<LibraryState>(50)
let latest = initial
const listeners = new Set<() => void>()

function keep(key: string, state: LibraryState): void {
  kept.set(key, state)
  latest = state
  for (const listener of listeners) listener()
}
const subscribe = (changed: () => void) => {
  listeners.add(changed)
  return () => listeners.delete(changed)
}

/** Sets the filters for the next visit to the library. */
export function presetLibrary(filters: Partial<Filters>): void {
  latest = { ...initial, filters: { ...libraryDefaults, ...filters } }
  // Without the Navigation API, entries are keyed by path.
  kept.delete('/')
}

export function useLibraryState(): [LibraryState, (some: Partial<LibraryState>) => void] {
  const [path] = useLocation()
  const state = useSyncExternalStore(subscribe, () => kept.get(entryKey()) ?? latest)
  // biome-ignore lint/correctness/useExhaustiveDependencies: the history entry changes with the path.
  useEffect(() => {
    keep(entryKey(), kept.get(entryKey()) ?? latest)
  }, [path])
  const change = useCallback((some: Partial<LibraryState>) => {
    const key = entryKey()
    keep(key, { ...(kept.get(key) ?? latest), ...some })
  }, [])
  return [state, change]
}
