/** Preloads code once the current screen has its data. */
import { type Query, useQueryClient } from '@tanstack/react-query'
import { useEffect, useState } from 'react'

/** Matches queries that have no data yet. */
const pending = { predicate: ({ state }: Query) => state.status === 'pending' }
const isDeferred = (): boolean => document.querySelector('[data-deferred]') !== null

/**
 * Calls `begin` after `moment` ms without pending queries, so preloading never delays the first data. It tries again only
 * after a failure. It watches the queries without rendering, because its callers hold whole screens.
 */
export function usePreload(begin: () => Promise<unknown>, moment: number): void {
  const queries = useQueryClient()
  // biome-ignore lint/correctness/useExhaustiveDependencies: `begin` always loads the same code.
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined
    let frame = 0
    let wasIdle = false
    function cancel(): void {
      clearTimeout(timer)
      cancelAnimationFrame(frame)
    }
    // Waits two frames so the data has been painted, and longer while a placeholder stands in for it.
    function start(): void {
      const wasDeferred = isDeferred()
      frame = requestAnimationFrame(() => {
        // Load errors surface when the code is actually used.
        frame = requestAnimationFrame(() => (wasDeferred || isDeferred() ? start() : void begin().then(unsubscribe, () => {})))
      })
    }
    function check(): void {
      const isIdle = queries.isFetching(pending) === 0
      if (isIdle === wasIdle) return
      wasIdle = isIdle
      if (isIdle) timer = setTimeout(start, moment)
      else cancel()
    }
    check()
    const unsubscribe = queries.getQueryCache().subscribe(({ type }) => {
      if (type === 'updated' || type === 'removed') check()
    })
    return () => {
      unsubscribe()
      cancel()
    }
  }, [queries, moment])
}

/** Becomes true once the screen has shown its data. */
export function useSettled(): boolean {
  const [isSettled, setSettled] = useState(false)
  usePreload(async () => setSettled(true), 0)
  return isSettled
}
