import { lazy, Suspense } from 'react'
import { computers } from '../../../node-core/contract/api/computers.ts'
import { delivery } from '../../../node-core/contract/api/social/delivery.ts'
import { useRead } from '../../queries/social.ts'

const HomeAway = lazy(() => import('./home-away.tsx'))

/** Asks which computer should send while the home node is away. */
export default function DeliveryWarnings() {
  const { home, revoked } = useRead(delivery['delivery.status'], {}).data ?? {}
  const isElsewhere = !!home?.device && !home.here
  const other = useRead(computers['computers.home'], {}, { enabled: isElsewhere }).data
  return <Suspense>{!revoked && isElsewhere && other?.state === 'away' && <HomeAway name={other.name ?? ''} />}</Suspense>
}
