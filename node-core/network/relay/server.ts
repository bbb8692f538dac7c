/** The services that a relay offers besides the circuit relay and the DHT. */

import type { ContextWith } from '../../base/feature.ts'
import { HOUR } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { Peer } from '../../ports/p2p.ts'
import { verifyCard } from '../delivery/index.ts'
import { callRpc, serveRpc } from '../p2p/index.ts'
import { collect, deposit, lookUp, notify, register, relayInfo } from './protocol.ts'
import type { RelayStore } from './store.ts'

type RelayContext = ContextWith<'config' | 'clock' | 'scheduler'>

/** Members may hold a reservation and a mailbox. Anyone may reach a member. */
export const isMember = ({ relayAllow }: RelayContext['config'], peer: string): boolean =>
  relayAllow.length === 0 || relayAllow.includes(peer)

export async function serveRelay(
  peer: Peer,
  store: RelayStore,
  { config, clock, scheduler }: RelayContext,
  serves: (peer: string) => boolean | Promise<boolean> = (id) => isMember(config, id),
): Promise<void> {
  await serveRpc(peer, relayInfo, () => ({ stunPort: config.stunPort ?? null, time: clock.now() }))
  await serveRpc(peer, register, async ({ cards }, from) => {
    if (!(await serves(from))) throw new VivimError('forbidden')
    const contacts = config.relayDirectory ? cards.map((card) => verifyCard(card, clock.now())) : []
    // Every contact holds a copy of a card, but only its home node may list it.
    if (contacts.some(({ instance }) => peerIdOf(instance) !== from)) throw new VivimError('forbidden')
    await store.register(from, contacts)
    return null
  })
  await serveRpc(peer, deposit, async ({ to, message }, from) => {
    if (!(await serves(to))) throw new VivimError('not-found')
    await store.deposit(to, from, message)
    // Members also poll, so a lost notification only causes a delay.
    if (peer.isConnected(to)) callRpc(peer, { id: to }, notify, null).catch(() => {})
    return null
  })
  await serveRpc(peer, collect, ({ after, done }, from) => store.collect(from, after, done))
  await serveRpc(peer, lookUp, async (account) => (config.relayDirectory ? ((await store.lookUp(account)) ?? null) : null))
  scheduler.scope('expiring mailboxes', peer.stopped).repeat('sweep', { everyMs: HOUR }, store.sweep)
}
