/** Follows the rule of `applies.ts`. It stands apart because the first screen need not load the contract of shares. */
import { shares } from '../../node-core/contract/api/social/shares.ts'
import { useLatch } from '../components/hooks/use-latch.ts'
import { useRead } from './api.ts'
import { useProfile } from './social.ts'

/** The profile is public, or has followers. */
export function useFollowersApply(): boolean {
  const count = useProfile().data?.profile?.followers
  const address = useRead(shares['shares.web-address'], { use: 'profile' }, { enabled: count === 0, fresh: true }).data
  return useLatch(Boolean(count) || (address !== undefined && address.state !== 'none'))
}
