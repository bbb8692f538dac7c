import { useIsHostedUser } from './hosting.ts'
import { useStatus } from './status.ts'

/** Where the user's programs reach the node. A hosted user is not told its listening address, and uses this page's. */
export function useNodeAddress(): string | undefined {
  const address = useStatus().data?.address ?? undefined
  return useIsHostedUser() ? location.origin : address
}
