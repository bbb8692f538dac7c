/**
 * State per history entry, so Back restores a screen. It lives in memory, not in the URL or `history.state`, so searches and
 * filters never reach the browser profile.
 */
import { useCallback, useRef, useState } from 'react'
import { recentMap } from './recent-map.ts'

/** Enough for a full browser history with several values per entry. */
const statesByEntry = recentMap<unknown>(400)

/** The key of the current history entry. */
export const entryKey = (): string => window.navigation?.currentEntry?.key ?? location.pathname

/** Like `useState`, but restored on returning to this history entry. `name` must be unique per screen. */
export function useEntryState<T>(name: string, initial: T): [T, (next: T) => void] {
  const key = useRef(`${entryKey()} ${name}`).current
  const [value, setValue] = useState<T>(() => (statesByEntry.has(key) ? (statesByEntry.get(key) as T) : initial))
  const change = useCallback(
    (next: T) => {
      statesByEntry.set(key, next)
      setValue(next)
    },
    [key],
  )
  return [value, change]
}
