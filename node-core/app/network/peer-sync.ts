/** Sync between a user's own nodes over libp2p: for nodes without a URL, and for URLs that stop working. */
import type { Duplex } from 'node:stream'
import { LRUCache } from 'lru-cache'
import { trustOnly } from '../../adapters/peer-http/authority.ts'
import { asSocket, streamPeer, withFallback } from '../../adapters/peer-http/streams.ts'
import { httpPeer, httpPeers } from '../../adapters/peer-http/transport.ts'
import { createAgent } from '../../adapters/web/connections.ts'
import type { Proxies } from '../../adapters/web/proxies.ts'
import { VivimError } from '../../contract/errors.ts'
import { parsePeerUrl } from '../../contract/peer-url.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { PeerHost } from '../../network/p2p/host.ts'
import { handleLimited } from '../../network/p2p/rpc.ts'
import type { PeerTarget } from '../../ports/p2p.ts'
import type { PeerAddress, Peers } from '../../ports/peer-transport.ts'

const PROTOCOL = '/vivim/sync/1.0.0'

/** The peer id stands in for the client address, so rate limits apply per peer. */
export function serveSync(host: Pick<PeerHost, 'use'>, accept: (socket: Duplex) => void): void {
  host.use((peer) =>
    handleLimited(peer, PROTOCOL, (stream, from) => accept(Object.assign(asSocket(stream), { remoteAddress: from }))),
  )
}

export function syncPeers(host: Pick<PeerHost, 'peer' | 'current'>, proxies: Proxies): Peers {
  const peer = () => (proxies.torOnly ? Promise.reject(new VivimError('network-off')) : host.peer())
  function overHttp(url: string, authority: Uint8Array | undefined): PeerAddress {
    const { protocol, hostname } = new URL(url)
    const dial = proxies.dialerFor(hostname)
    if (!dial) return httpPeers.at(url, authority)
    const route = async () => ({ addresses: [], dial, proxied: true })
    const { ca } = trustOnly(url, authority)
    return httpPeer(url, authority, createAgent(protocol === 'https:', { route, trust: () => ({ ca }) }))
  }
  const overStreams = (target: PeerTarget): PeerAddress => streamPeer(async () => (await peer()).open(target, PROTOCOL))
  return {
    at(url, authority, instance, others = () => []) {
      const target = parsePeerUrl(url)
      const primary = target ? overStreams(target) : overHttp(url, authority)
      if (!instance) return primary
      const byId = overStreams({ id: peerIdOf(instance) })
      const web = new LRUCache<string, PeerAddress>({ max: 8, memoMethod: (origin) => overHttp(origin, undefined) })
      return withFallback(primary, () => [
        ...others().flatMap((origin) => (origin === url ? [] : web.memo(origin))),
        ...(!target && host.current() ? [byId] : []),
      ])
    },
    async authorityAt(url, signal) {
      const target = parsePeerUrl(url)
      // Through a proxy, only onion addresses, I2P addresses and public authorities are trusted.
      if (!target) return proxies.dialerFor(new URL(url).hostname) ? undefined : await httpPeers.authorityAt(url, signal)
      // The peer id authenticates the node, so there is no certificate to confirm.
      await (await peer()).connect(target, signal)
      return undefined
    },
  }
}
