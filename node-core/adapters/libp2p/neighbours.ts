/** Dials the peers that mDNS finds on the local network. libp2p only reports them. */
import type { Libp2p, PeerDiscovery } from '@libp2p/interface'
import type { PeerTarget } from '../../ports/p2p.ts'
import type { AddressPolicy } from './address-policy.ts'

/** Only connections on the local network count, so that IPFS servers cannot turn dialling off. */
const ENOUGH_NEIGHBOURS = 64

export function dialNeighbours(
  mdns: PeerDiscovery,
  stack: Pick<Libp2p, 'getConnections'>,
  policy: AddressPolicy,
  connect: (target: PeerTarget) => Promise<unknown>,
): void {
  mdns.addEventListener('peer', ({ detail: { id, multiaddrs } }) => {
    const addresses = multiaddrs.map(String).filter(policy.isLocal)
    addresses.forEach(policy.addNeighbour)
    const neighbours = stack.getConnections().filter(({ remoteAddr }) => policy.isLocal(`${remoteAddr}`))
    if (addresses.length > 0 && neighbours.length < ENOUGH_NEIGHBOURS) connect({ id: `${id}`, addresses }).catch(() => {})
  })
}
