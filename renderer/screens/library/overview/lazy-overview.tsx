import { lazy, Suspense } from 'react'
import { useStatus } from '../../../queries/status.ts'

const Overview = lazy(() => import('./overview.tsx'))
/** A smaller library is seen at a glance in its list. */
const MIN_CONVERSATIONS = 10
/** Its usual height is kept free, so that what stands below it does not jump. */
const room = <div style={{ minBlockSize: '20rem' }} />

export function LibraryOverview() {
  const count = useStatus().data?.account.conversations ?? 0
  return count < MIN_CONVERSATIONS ? null : (
    <Suspense fallback={room}>
      <Overview />
    </Suspense>
  )
}
