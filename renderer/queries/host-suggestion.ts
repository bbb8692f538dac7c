import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { webLinks } from '../../node-core/contract/api/social/web-links.ts'
import { useClient } from '../app/client-context.tsx'

export type Suggestion = ReturnType<typeof useSuggestion>

/**
 * Finds a link host that answers, other than those in `refused`. Nobody is contacted before `ask`, and nothing is stored or uploaded
 * until the user agrees to the host.
 */
export function useSuggestion(isNeeded: boolean, refused: readonly string[] = []) {
  const { call } = useClient()
  const [passed, setPassed] = useState<string[]>([])
  const [isAsked, setAsked] = useState(false)
  const enabled = isNeeded && isAsked
  const except = [...passed, ...refused]
  const { data, error, refetch } = useQuery({
    queryKey: ['snapshot', 'host-suggestion', except],
    meta: { shows: [] },
    queryFn: ({ signal }) => call(webLinks['web-links.suggest-host'], { except }, signal),
    enabled,
    // Each call contacts strangers, and the host must not change while the user reads its name.
    retry: false,
    staleTime: 'static',
    gcTime: 0,
  })
  const host = enabled ? data : undefined
  return {
    host,
    error,
    isAsked,
    ask: () => setAsked(true),
    next: () => void (host ? setPassed([...passed, host.url]) : refetch()),
  }
}
