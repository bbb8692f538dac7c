/** Checks that a peer node's device is authorized. */
import { VivimError } from '../../contract/errors.ts'
import { type OutboundDeps, pullUntil } from './outbound.ts'

/** A device's state in the local log: `stands` (authorized), `revoked`, or undefined (unknown). */
export type HostAuthorization = 'authorized' | 'revoked' | undefined

/**
 * Call before sending any events to a peer. If its device is unknown, first pulls events to find its grant.
 * Errors: `node-revoked`, peer and storage errors.
 */
export async function checkHost(
  parts: OutboundDeps,
  authorization: () => Promise<HostAuthorization>,
  signal: AbortSignal,
): Promise<void> {
  if (!(await authorization())) await pullUntil(parts, async () => !!(await authorization()), signal)
  if ((await authorization()) !== 'authorized') throw new VivimError('node-revoked')
}
