import { useQueryClient } from '@tanstack/react-query'
import { type ReactNode, useLayoutEffect } from 'react'
import { useLocation } from 'wouter'
import { prefetchHome } from '../../screens/library/home/prefetch.ts'
import { useClient } from '../client-context.tsx'
import { useFirstPage } from './first-page.ts'

/** A placeholder for the first page of a user with friends, so that the library is not loaded on the way to the feed. */
export default function NewsStart({ showLibrary, meanwhile }: { showLibrary(): void; meanwhile: ReactNode }): ReactNode {
  const [, go] = useLocation()
  const queries = useQueryClient()
  const client = useClient()
  const { wantsFeed, isLoading } = useFirstPage(true)
  useLayoutEffect(() => {
    if (wantsFeed) go('/feed', { replace: true })
    else if (!isLoading) {
      // The node answers while the library's code loads.
      prefetchHome(queries, client)
      showLibrary()
    }
  }, [wantsFeed, isLoading, go, showLibrary, queries, client])
  return meanwhile
}
