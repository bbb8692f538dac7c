/** Reaches the node behind a `vivim://pair/…` link. */
import type { PairingTarget } from '../../account/sync/nodes/handlers.ts'
import { parseNodeAddress } from '../../account/sync/nodes/known-nodes.ts'
import { openMailChannel } from '../../network/pairing/client.ts'
import type { Details } from '../../network/pairing/wire.ts'

export async function reachByMail(...call: Parameters<typeof openMailChannel>): Promise<PairingTarget & { details(): Details }> {
  const channel = await openMailChannel(...call)
  return { ...channel, address: () => ({ url: parseNodeAddress(channel.details().url).url }) }
}
