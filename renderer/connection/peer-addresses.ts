/** Remembers where the node's peer can be dialled, for when HTTPS is unavailable. */
import { network } from '../../node-core/contract/api/network.ts'
import type { Call } from '../client.ts'
import type { Connection } from './connection.ts'

/** Per kind: direct or through a relay, and by transport, because a browser may allow only one of the two. */
const MAX_ADDRESSES = 4
const DIALABLE =
  /^\/ip[46]\/[^/]+\/udp\/\d+\/(webrtc-direct|quic-v1\/webtransport)(\/certhash\/[\w-]+)+\/p2p\/\w+(\/p2p-circuit\/p2p\/\w+)?$/
const kindOf = (address: string): number =>
  2 * Number(address.includes('/p2p-circuit')) + Number(address.includes('/webtransport/'))

export async function learnPeerAddresses(call: Call, connection: Connection): Promise<void> {
  const { state, addresses } = await call(network['network.status'], {})
  if (state !== 'running' && state !== 'off') return
  const known = connection.state.device?.peerAddresses ?? []
  // Earlier addresses stay as long as there is room: a relay may be down, or the listener on a temporary port.
  const all = state === 'off' ? [] : [...new Set([...addresses.filter((address) => DIALABLE.test(address)), ...known])]
  const peerAddresses = [0, 1, 2, 3].flatMap((kind) => all.filter((address) => kindOf(address) === kind).slice(0, MAX_ADDRESSES))
  if (peerAddresses.join() !== known.join()) await connection.change({ peerAddresses })
}
