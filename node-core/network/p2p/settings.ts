/** Turns the node's settings into options for the peer. */

import type { FeatureContext } from '../../base/feature.ts'
import type { NetworkStatus } from '../../contract/api/network.ts'
import type { Did } from '../../contract/ids.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import { publicKeyOf } from '../../crypto/ed25519.ts'
import type { PeerOptions } from '../../ports/p2p.ts'

export type PeerSettings = Pick<
  FeatureContext['config'],
  | 'network'
  | 'roles'
  | 'p2pListen'
  | 'p2pAnnounce'
  | 'bootstrap'
  | 'relays'
  | 'stunServers'
  | 'publicStun'
  | 'portMapping'
  | 'helpFriends'
  | 'declinedHelpers'
  | 'ipfs'
  | 'ipfsBootstrap'
  | 'listed'
  | 'torOnly'
  | 'allowLoopbackPeers'
>

const RELAY_PORT = 4748
const IPFS_BOOTSTRAP = [
  // The defaults of kubo 0.40. The last of them needs no DNS.
  '/dnsaddr/bootstrap.libp2p.io/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN',
  '/dnsaddr/bootstrap.libp2p.io/p2p/QmQCU2EcMqAqQPR2i9bChDtGNJchTbq5TbXJJ16u19uLTa',
  '/dnsaddr/bootstrap.libp2p.io/p2p/QmbLHAnMoJPWSCR5Zhtx6BHJX9KiKNN6tpvbUcqanj75Nb',
  '/dnsaddr/bootstrap.libp2p.io/p2p/QmcZf59bWwK5XFi76CZX8cbJ4BhTzzA3gU1ZjYZcYW3dwt',
  '/dnsaddr/va1.bootstrap.libp2p.io/p2p/12D3KooWKnDdG3iXw9eTFijk3EWSunZcFi54Zka4wmtqtt6rPxc8',
  '/ip4/104.131.131.82/tcp/4001/p2p/QmaCpDMGvV2BGHeYERUEnRQAwe3N8SzbUtfsmvsqQLuvuJ',
]

/** Two of js-libp2p's default STUN servers. */
const PUBLIC_STUN = ['stun.cloudflare.com:3478', 'stun.l.google.com:19302']

/** libp2p cannot run through Tor, so Tor-only mode overrides every other setting. */
export const modeOf = ({ network, p2pListen, roles, torOnly }: PeerSettings): NetworkStatus['mode'] =>
  torOnly ? 'off' : (network ?? (p2pListen.length > 0 || roles.includes('relay') ? 'manual' : 'off'))

const usesInternet = (settings: PeerSettings): boolean => ['internet', 'manual'].includes(modeOf(settings))
const usesIpfs = (settings: PeerSettings): boolean => settings.ipfs && usesInternet(settings)

export const activeRelays = (settings: PeerSettings): readonly string[] => (usesInternet(settings) ? settings.relays : [])

/** The configured STUN servers, or else the public ones if the user chose them. */
export const stunServersOf = (settings: PeerSettings): readonly string[] =>
  settings.stunServers.length === 0 && settings.publicStun && usesInternet(settings) ? PUBLIC_STUN : settings.stunServers

/** A relay already serves its members, so it makes no separate offer. */
export const isHelping = (settings: PeerSettings): boolean =>
  settings.helpFriends && usesInternet(settings) && !settings.roles.includes('relay')

export const ipfsBootstrapOf = (settings: PeerSettings): readonly string[] =>
  !usesIpfs(settings) ? [] : settings.ipfsBootstrap.length > 0 ? settings.ipfsBootstrap : IPFS_BOOTSTRAP

/** A node's ports derive from its key, so invite links outlive restarts and nodes on one machine rarely collide. */
function defaultListen({ roles }: PeerSettings, instance: Did): string[] {
  const port = roles.includes('relay') ? RELAY_PORT : 20_000 + 2 * (Buffer.from(publicKeyOf(instance)).readUInt16BE() % 6000)
  const sockets = [`tcp/${port}`, `udp/${port}/quic-v1`, `tcp/${port + 1}/ws`]
  // The native webrtc-direct listener cannot reliably close a second socket, so it gets one.
  const webRtc = `/ip4/0.0.0.0/udp/${port + 1}/webrtc-direct`
  return [...sockets.flatMap((socket) => [`/ip4/0.0.0.0/${socket}`, `/ip6/::/${socket}`]), webRtc]
}

export function peerOptionsOf(settings: PeerSettings, instance: Did): Omit<PeerOptions, 'key' | 'records'> {
  const mode = modeOf(settings)
  const configured = [...settings.bootstrap, ...settings.relays]
  return {
    listen: settings.p2pListen.length > 0 ? settings.p2pListen : defaultListen(settings, instance),
    announce: settings.p2pAnnounce,
    internet: usesInternet(settings),
    trusted: usesInternet(settings) ? [...configured, ...ipfsBootstrapOf(settings)] : [],
    stayConnected: configured.map((address) => targetOf(address).id),
    allowLoopback: settings.allowLoopbackPeers,
    mdns: mode === 'lan' || mode === 'internet',
    portMapping: mode === 'internet' && settings.portMapping,
    ipfs: usesIpfs(settings) ? { bootstrap: ipfsBootstrapOf(settings) } : undefined,
  }
}
