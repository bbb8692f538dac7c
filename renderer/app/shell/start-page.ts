/** Whether the app may still choose its first page: it was opened at its root, and the user has done nothing yet. */
import { useEffect, useState } from 'react'
import type { Preferences } from '../preferences.ts'
import { usePreferenceManager } from '../preferences-context.tsx'

const isReload = (): boolean =>
  performance.getEntriesByType('navigation').some((entry) => 'type' in entry && entry.type === 'reload')

const choosesFirstPage = ({ hadFriends }: Preferences): boolean => hadFriends === true && !isReload()

export const mayStartAtFeed = (path: string, preferences: Preferences): boolean =>
  path === '/feed' || (path === '/' && choosesFirstPage(preferences))

/** Whether the library waits until the app knows if the feed has news. It is decided once, at the first render. */
export function useChoosesFirstPage(): boolean {
  const { current } = usePreferenceManager()
  return useState(() => choosesFirstPage(current))[0]
}

export function useIsStarting(path: string): readonly [isStarting: boolean, end: () => void] {
  const [isStarting, setStarting] = useState(() => path === '/' && !isReload())
  const [end] = useState(() => () => setStarting(false))
  // A new browser is sent on from an empty library to the introduction.
  if (isStarting && path !== '/' && path !== '/welcome') end()
  useEffect(() => {
    if (!isStarting) return
    const abort = new AbortController()
    for (const type of ['pointerdown', 'keydown', 'wheel']) addEventListener(type, end, { signal: abort.signal, passive: true })
    return () => abort.abort()
  }, [isStarting, end])
  return [isStarting, end]
}
