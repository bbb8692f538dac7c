import { type ReactNode, useLayoutEffect } from 'react'
import { useLocation } from 'wouter'
import { useFirstPage } from './first-page.ts'

/** A placeholder for the first page of a user with friends, so that the library is not loaded on the way to the feed. */
export default function NewsStart({ showLibrary, meanwhile }: { showLibrary(): void; meanwhile: ReactNode }): ReactNode {
  const [, go] = useLocation()
  const { wantsFeed, isLoading } = useFirstPage(true)
  useLayoutEffect(() => {
    if (wantsFeed) go('/feed', { replace: true })
    else if (!isLoading) showLibrary()
  }, [wantsFeed, isLoading, go, showLibrary])
  return meanwhile
}
