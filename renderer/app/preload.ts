/** Preloads code once the current screen has its data. */
import { type Query, useIsFetching, useQueryClient } from '@tanstack/react-query'
import { useEffect } from 'react'

/** Matches queries that have no data yet. */
const pending = { predicate: ({ state }: Query) => state.status === 'pending' }

/**
 * Calls `begin` after `moment` ms without pending queries, so preloading never delays the first data. May call it more than
 * once.
 */
export function usePreload(begin: () => Promise<unknown>, moment: number): void {
  const queries = useQueryClient()
  const waits = useIsFetching(pending) > 0
  // biome-ignore lint/correctness/useExhaustiveDependencies: `begin` always loads the same code.
  useEffect(() => {
    if (waits) return
    let timer: ReturnType<typeof setTimeout>
    let frame = 0
    const attempt = () => {
      // Wait two frames so the data has been painted.
      if (queries.isFetching(pending) === 0)
        frame = requestAnimationFrame(() => {
          // Load errors surface when the code is actually used.
          frame = requestAnimationFrame(() => void begin().catch(() => {}))
        })
      else timer = setTimeout(attempt, moment)
    }
    timer = setTimeout(attempt, moment)
    return () => {
      clearTimeout(timer)
      cancelAnimationFrame(frame)
    }
  }, [queries, waits, moment])
}
