import { useEffect } from 'react'
import { positions, visits } from '../../../node-core/contract/api/library/bookmarks.ts'
import { useClient } from '../../app/client-context.tsx'
import { useRead } from '../api.ts'

export const recentlyRead = { limit: 5 }
/** The conversations that were read last. */
export const useRecentlyRead = () => useRead(positions['positions.list'], recentlyRead)

/** What has arrived since the last visit. Loading it counts as a visit. */
export function useNews() {
  const { call } = useClient()
  const news = useRead(visits['visits.news'], {})
  const { dataUpdatedAt } = news
  useEffect(() => {
    // A session that may only read leaves no visit.
    if (dataUpdatedAt) call(visits['visits.record'], {}).catch(() => {})
  }, [call, dataUpdatedAt])
  return news
}
