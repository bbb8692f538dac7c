import { useEffect, useState } from 'react'
import { flushSync } from 'react-dom'

/** Only the rows near the screen exist, but printing and “Select all” need every one. Returns whether to render them, and a way to ask for it. */
export function useAllRows(): readonly [boolean, () => void] {
  const [isWanted, setWanted] = useState(false)
  useEffect(() => {
    const abort = new AbortController()
    const { signal } = abort
    window.addEventListener('beforeprint', () => flushSync(() => setWanted(true)), { signal })
    window.addEventListener('afterprint', () => setWanted(false), { signal })
    document.addEventListener('selectionchange', () => getSelection()?.isCollapsed && setWanted(false), { signal })
    return () => abort.abort()
  }, [])
  return [isWanted, () => flushSync(() => setWanted(true))]
}
