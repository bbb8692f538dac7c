/** Who can connect to this node. Every screen and command takes its answer from here. */
import type { NetworkStatus } from '../../contract/api/network.ts'
import type { PeerHost } from './host.ts'
import { modeOf } from './settings.ts'

export function reachabilityOf(host: PeerHost): NetworkStatus['reachability'] {
  const peer = host.current()
  if (!peer?.addresses().length) return 'none'
  if (modeOf(host.settings()) === 'lan') return 'lan'
  if (peer.publicAddresses().length > 0) return 'public'
  return peer.addresses().some((address) => address.includes('/p2p-circuit')) ? 'relay' : 'lan'
}

export function reachOf(host: PeerHost, publicUrl: string | undefined): NetworkStatus['reach'] {
  const reachability = reachabilityOf(host)
  return publicUrl || reachability === 'public' || reachability === 'relay' ? 'internet' : reachability
}
