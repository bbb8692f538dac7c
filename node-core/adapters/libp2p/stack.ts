/** Assembles js-libp2p: transports, services and limits. Loading each part blocks the thread, so requests get a turn in between. */

import crypto from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { type CircuitRelayService, circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import { privateKeyFromRaw } from '@libp2p/crypto/keys'
import { dcutr } from '@libp2p/dcutr'
import type { GossipSub } from '@libp2p/gossipsub'
import { identify, identifyPush } from '@libp2p/identify'
import { type Connection, FaultTolerance, type Libp2p, type Listener, type PeerDiscovery, type Upgrader } from '@libp2p/interface'
import type { KadDHT } from '@libp2p/kad-dht'
import { mdns } from '@libp2p/mdns'
import { noise, pureJsCrypto } from '@libp2p/noise'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { type Ping, ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import { webSockets } from '@libp2p/websockets'
import { yamux } from '@libp2p/yamux'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { createLibp2p, type Libp2pOptions } from 'libp2p'
import type { PeerOptions } from '../../ports/p2p.ts'
import { type AddressPolicy, isLinkLocal, isLoopback } from './address-policy.ts'
import { chooseAnnounced } from './announce.ts'
import { autoNatService } from './autonat.ts'
import { BoundedDatastore } from './datastore.ts'
import { dhtService } from './dht.ts'
import { gossipService } from './gossip.ts'
import { ipfsService } from './ipfs.ts'
import { optionalTransport } from './optional-transport.ts'
import { supportsWebRtc } from './webrtc-support.ts'
import { withoutSlowLookups } from './webrtc-waits.ts'

/** The part of libp2p's transport manager that is needed to dial in parallel and to listen after startup. */
interface TransportManager {
  dial(address: Multiaddr, options: { signal: AbortSignal }): Promise<Connection>
  listen(addresses: Multiaddr[]): Promise<void>
  getListeners(): Listener[]
  getAddrs(): Multiaddr[]
}
export type Stack = Libp2p<{
  dht: KadDHT
  pubsub: GossipSub
  ipfs?: KadDHT
  webRtcLifetime?: { release(peer: string): Promise<void> }
  mdns?: PeerDiscovery
  relay?: CircuitRelayService
  internals: { transports: TransportManager; upgrader: Upgrader }
}>

/** Of a URL such as `stun:example.org:3478` or `stun:[::1]`. */
const hostOfStun = (url: string): string => url.replace(/^stun:\[?|\]?(:\d+)?$/g, '')

/** Loads QUIC and WebRTC. The peer works without them, because their native modules may not load on every system. */
async function nativeTransports({ key, listen, stunServers }: PeerOptions) {
  const transports: NonNullable<Libp2pOptions['transports']> = []
  const missing: string[] = []
  const services: Record<string, () => unknown> = {}
  let hasWebRtc = false
  // Both open sockets on every interface, which a peer confined to loopback must not do unasked.
  const confined = listen.length > 0 && listen.every(isLoopback)
  const wants = (name: string): boolean => !confined || listen.some((address) => address.includes(name))
  await setImmediate()
  if (wants('/quic-v1')) {
    try {
      const { quic } = await import('@chainsafe/libp2p-quic')
      transports.push(optionalTransport(quic(), () => missing.push('QUIC')))
    } catch {
      missing.push('QUIC')
    }
  }
  await setImmediate()
  if (wants('/webrtc-direct') && !(await supportsWebRtc())) missing.push('WebRTC')
  else if (wants('/webrtc-direct')) {
    try {
      await setImmediate()
      const { webRTC } = await import('@libp2p/webrtc')
      const { lastingWebRtcDirect } = await import('./webrtc-listener.ts')
      services['webRtcLifetime'] = (await import('./webrtc-lifetime.ts')).webRtcLifetime
      const { webRtcCertificate } = await import('../x509/webrtc-certificate.ts')
      await setImmediate()
      const certificate = webRtcCertificate(key)
      // Without an explicit list, both transports contact public STUN servers.
      transports.push(lastingWebRtcDirect({ certificate, rtcConfiguration: { iceServers: [] } }))
      const rtcConfiguration = async () => ({
        iceServers: (await withoutSlowLookups((await stunServers?.()) ?? [], hostOfStun)).map((urls) => ({ urls })),
      })
      hasWebRtc = !confined
      if (hasWebRtc) transports.push(webRTC({ rtcConfiguration }))
    } catch {
      missing.push('WebRTC')
    }
  }
  return { transports, services, missing, hasWebRtc }
}

export const maxConnectionsOf = ({ maxConnections, relayFor, relayQuota }: PeerOptions): number =>
  maxConnections ?? (relayFor && !relayQuota ? 2048 : 200)

/** Returns a stack that is not started yet. `mapped` gives the addresses on the home router. */
export async function createStack(
  options: PeerOptions,
  policy: AddressPolicy,
  mapped: () => readonly string[],
): Promise<{ stack: Stack; missing: string[]; hasWebRtc: boolean }> {
  const { relayFor, listen } = options
  const { transports, services, missing, hasWebRtc } = await nativeTransports(options)
  await setImmediate()
  const announcesLoopback = options.allowLoopback === true || listen.some(isLoopback)

  /** libp2p withholds public listening addresses until AutoNAT confirms them, which takes more peers than a small network has. */
  function announceFilter(confirmed: Multiaddr[]): Multiaddr[] {
    const own = `/p2p/${stack.peerId}`
    const listening = [...stack.services.internals.transports.getAddrs(), ...mapped().map((one) => multiaddr(one))].map((one) =>
      `${one}`.endsWith(own) ? one : one.encapsulate(own),
    )
    return chooseAnnounced(
      [...confirmed, ...listening].filter((one) => !isLinkLocal(`${one}`) && (announcesLoopback || !isLoopback(`${one}`))),
    )
  }

  /** libp2p never reuses a connection through a public relay, so its services would open one after another. */
  const isSecondCircuit = (address: string): boolean =>
    address.includes('/p2p-circuit') && stack.getPeers().some((peer) => address.endsWith(`/p2p/${peer}`))

  const { relayQuota: quota } = options
  const reservations = quota
    ? { maxReservations: quota.members, defaultDataLimit: BigInt(quota.bytes), defaultDurationLimit: quota.milliseconds }
    : { maxReservations: 1024, applyDefaultLimit: false }

  // From the seed alone, libp2p would compute the public key in JavaScript, which is slow the first time.
  const { d: seed = '', x: publicKey = '' } = options.key.export({ format: 'jwk' })
  const privateKey = privateKeyFromRaw(
    new Uint8Array([...Buffer.from(seed, 'base64url'), ...Buffer.from(publicKey, 'base64url')]),
  )

  // libp2p's types cannot express optional services.
  const stack = (await createLibp2p({
    start: false,
    privateKey,
    nodeInfo: { userAgent: 'vivim' },
    datastore: new BoundedDatastore(peerIdFromPrivateKey(privateKey)),
    addresses: {
      listen: [...listen],
      appendAnnounce: [...(options.announce ?? [])],
      announceFilter,
    },
    transportManager: { faultTolerance: FaultTolerance.NO_FATAL },
    transports: [tcp(), webSockets(), circuitRelayTransport({ reservationCompletionTimeout: 10_000 }), ...transports],
    // Electron's BoringSSL lacks the cipher that Noise uses for frames of 1,200 bytes and more.
    connectionEncrypters: [noise(crypto.getCiphers().includes('chacha20-poly1305') ? {} : { crypto: pureJsCrypto })],
    // A larger window would overflow the read buffer of a paused stream.
    // All resumable streams reopen at once on a new connection, and more than `maxEarlyStreams` would end it.
    // The keep-alive only has to beat TCP's idle timeout of two minutes, since friends and relays are pinged more often.
    streamMuxers: [yamux({ keepAliveInterval: 90_000, maxEarlyStreams: 128, streamOptions: { maxStreamWindowSize: 1 << 20 } })],
    peerStore: { maxAddresses: 64 },
    connectionManager: {
      maxConnections: maxConnectionsOf(options),
      // Counted per IP address and second. Many peers can share a NAT or a relay.
      inboundConnectionThreshold: 64,
      maxIncomingPendingConnections: 64,
    },
    // `manageConnections` pings the connections that matter.
    connectionMonitor: { enabled: false },
    connectionGater: {
      denyDialMultiaddr: (address) => !policy.mayDial(`${address}`) || isSecondCircuit(`${address}`),
      denyInboundConnection: ({ remoteAddr }) => !policy.mayAccept(`${remoteAddr}`),
      denyInboundRelayReservation: async (peer) => !(await relayFor?.(`${peer}`)),
    },
    services: {
      internals: ({ transportManager, upgrader }: { transportManager: TransportManager; upgrader: Upgrader }) => ({
        transports: transportManager,
        upgrader,
      }),
      ...services,
      identify: identify(),
      identifyPush: identifyPush(),
      ping: ping(),
      dcutr: dcutr(),
      dht: dhtService(options.records),
      pubsub: gossipService(),
      ...(options.mdns ? { mdns: mdns({ serviceTag: '_vivim._udp.local' }) } : {}),
      ...(options.portMapping || relayFor ? { autoNat: autoNatService } : {}),
      ...(options.ipfs ? { ipfs: ipfsService } : {}),
      ...(relayFor ? { relay: circuitRelayServer({ reservations }) } : {}),
    },
  } as Libp2pOptions<{ ping: Ping }>)) as unknown as Stack
  return { stack, missing, hasWebRtc }
}
