import { useEffect } from 'react'
import { positions, visits } from '../../../node-core/contract/api/library/bookmarks.ts'
import { useRead } from '../api.ts'
import { useWrite } from '../write.ts'

export const recentlyRead = { limit: 5 }
/** The conversations that were read last. */
export const useRecentlyRead = () => useRead(positions['positions.list'], recentlyRead)

/** What has arrived since the last visit. Loading it counts as a visit. */
export function useNews() {
  // A session that may only read leaves no visit.
  const { run: record } = useWrite(visits['visits.record'], { background: true })
  const news = useRead(visits['visits.news'], {})
  const { dataUpdatedAt } = news
  useEffect(() => {
    if (dataUpdatedAt) void record({})
  }, [record, dataUpdatedAt])
  return news
}
