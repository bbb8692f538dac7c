import { isLoopbackUrl } from '../../node-core/contract/loopback-url.ts'
import { useIsHostedUser } from '../queries/hosting.ts'
import { useHost } from './host-context.tsx'

/** Whether the node runs on the computer that shows this window, so that both see the same folders. */
export function useIsOwnComputer(): boolean {
  const isHosted = useIsHostedUser()
  return useHost().offers('files.choose') || (isLoopbackUrl(location.origin) && !isHosted)
}
