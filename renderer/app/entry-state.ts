/**
 * State per history entry, so Back restores a screen. It lives in memory, not in the URL or `history.state`, so searches and
 * filters never reach the browser profile.
 */
import { useCallback, useRef, useState } from 'react'
import { recentMap } from './recent-map.ts'

/** Enough for a full browser history with several values per entry. */
const MAX_STATES = 400
let statesByEntry = recentMap<unknown>(MAX_STATES)

/** Forgets the state of all history entries, as a reload does. */
export function forgetEntryStates(): void {
  statesByEntry = recentMap(MAX_STATES)
}

/** The history entry of the page. The entry of a dialog, or of a tab that was returned to, names the one that it continues. */
export const pageEntry = (): string | undefined => history.state?.page ?? window.navigation?.currentEntry?.key

/** Like `pageEntry`, but a browser without the Navigation API keeps one state for each path. */
export const entryKey = (): string => pageEntry() ?? location.pathname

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
