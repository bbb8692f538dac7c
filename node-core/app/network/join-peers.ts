/** The transport for joining an account, when this machine has no node and no node key yet. */
import { systemClock, systemRandom } from '../../adapters/clock.ts'
import { createProxies, type ProxySettings } from '../../adapters/web/proxies.ts'
import { parsePeerUrl } from '../../contract/peer-url.ts'
import { privateKeyOf } from '../../crypto/ed25519.ts'
import { cardRules } from '../../network/p2p/delivery-link.ts'
import type { Peer } from '../../ports/p2p.ts'
import type { Peers } from '../../ports/peer-transport.ts'
import { syncPeers } from './peer-sync.ts'

/** Starts a temporary peer, which listens nowhere, if a `p2p://` address is used. */
export function joinPeers(link: string, settings: ProxySettings = { torOnly: false }): Peers & AsyncDisposable {
  let started: Promise<Peer> | undefined
  const peer = (): Promise<Peer> => {
    const trusted = parsePeerUrl(link)?.addresses ?? []
    started ??= import('../../adapters/libp2p/peer.ts').then(({ startPeer }) =>
      startPeer({
        key: privateKeyOf(systemRandom(32)),
        listen: [],
        internet: true,
        trusted,
        records: cardRules(systemClock),
      }),
    )
    return started
  }
  return {
    ...syncPeers({ peer, current: () => undefined }, createProxies(settings)),
    [Symbol.asyncDispose]: async () => (await started)?.stop(),
  }
}
