/** The device that another node is: whether it is one to talk to. */
import { VivimError } from '../../contract/errors.ts'
import { type OutboundDeps, takeUntil } from './outbound.ts'

/** How a device stands by what is held here; undefined for one that is not known. */
export type HostStanding = 'stands' | 'revoked' | undefined

/**
 * Before anything is given to another node. What let its device in may be news that it has itself: that is taken in first. Errors:
 * `node-revoked`, the peer's, the store's.
 */
export async function checkHost(parts: OutboundDeps, standing: () => Promise<HostStanding>, signal: AbortSignal): Promise<void> {
  if (!(await standing())) await takeUntil(parts, async () => !!(await standing()), signal)
  if ((await standing()) !== 'stands') throw new VivimError('node-revoked')
}
