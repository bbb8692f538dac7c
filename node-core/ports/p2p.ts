/** A libp2p peer. Peer ids and multiaddrs are strings. Implementation: `adapters/libp2p`. */
import type { KeyObject } from 'node:crypto'
import type { Duplex } from 'node:stream'
import type { BlobId } from '../contract/ids.ts'

export interface PeerOptions {
  /** Ed25519. The peer id is derived from it. */
  readonly key: KeyObject
  readonly listen: readonly string[]
  /** Addresses to advertise besides the listening ones. */
  readonly announce?: readonly string[]
  /** Whether public addresses may be used. Otherwise only this machine's subnets and `trusted` hosts are. */
  readonly internet?: boolean
  /** Addresses that the user configured. They may be dialled even if they are private. */
  readonly trusted?: readonly string[]
  readonly allowLoopback?: boolean
  /** Whether other people's addresses may lead into this machine's subnets. True by default. */
  dialsSubnets?(): boolean
  readonly mdns?: boolean
  /** UPnP and AutoNAT. */
  readonly portMapping?: boolean
  /** Joins the IPFS DHT as a client, and keeps reservations on three of its relays. */
  readonly ipfs?: { readonly bootstrap: readonly string[] } | undefined
  /** Peer ids that are treated like friends, because the user configured them. */
  readonly stayConnected?: readonly string[]
  /** Neither function may reject. */
  readonly knownPeers?: { load(): Promise<KnownPeers | undefined>; save(known: KnownPeers): Promise<void> }
  /** By default 200, or 2,048 on a relay without a quota. */
  readonly maxConnections?: number
  /** How often connections are pinged, or closed if idle. By default every 10 seconds. */
  readonly checkConnectionsMs?: number
  /** Serves as a circuit relay for the peers that it accepts. */
  readonly relayFor?: ((peer: string) => boolean | Promise<boolean>) | undefined
  /** Limits the relay's reservations, and the bytes and time of each connection through it. */
  readonly relayQuota?: { members: number; bytes: number; milliseconds: number }
  /** STUN URLs for hole punching. */
  stunServers?(): Promise<string[]>
  readonly records: RecordRules
}

/** What a peer keeps across restarts. Every address ends in a peer id. */
export interface KnownPeers {
  /** The public relays on which it held reservations. */
  readonly relays: readonly string[]
  /** Servers of the IPFS DHT that it was connected to. */
  readonly servers: readonly string[]
  readonly friends: readonly (readonly [id: string, lastAddress: string])[]
}

/** The rules for DHT records. */
export interface RecordRules {
  /** Throws if the record is invalid or too large. */
  check(name: string, value: Uint8Array): void
  /** Orders two valid records of one name. Positive if `a` is newer. */
  compare(a: Uint8Array, b: Uint8Array): number
}

export interface PeerTarget {
  readonly id: string
  /** Tried before the DHT is asked. They need not end in the peer id. */
  readonly addresses?: readonly string[]
  /** Nothing waits for the connection, so the DHT is asked rarely. */
  readonly background?: boolean
}

export interface PeerConnection {
  readonly id: string
  readonly path: 'lan' | 'direct' | 'relay'
  readonly transport: 'tcp' | 'quic' | 'websocket' | 'webrtc' | 'circuit'
  readonly address: string
  readonly since: number
  readonly latency: number | null
}

export interface Dht {
  /** The connected peers that serve it. They are all VIVIM nodes. */
  servers(): string[]
  /** Error: `record-invalid`. */
  put(name: string, value: Uint8Array, signal: AbortSignal): Promise<void>
  /** The newest valid record that was found before `signal` aborted. */
  get(name: string, signal: AbortSignal): Promise<Uint8Array | undefined>
  provide(blob: BlobId, signal: AbortSignal): Promise<void>
  providers(blob: BlobId, signal: AbortSignal): AsyncIterable<PeerTarget>
}

export interface Gossip {
  /** `accept` returns false for an invalid message, which is then not forwarded. One subscription per topic. */
  subscribe(topic: string, accept: (data: Uint8Array) => boolean, onJoin: () => void): () => void
  publish(topic: string, data: Uint8Array): Promise<void>
  subscribers(topic: string): string[]
}

export interface IceServer {
  readonly urls: readonly string[]
  readonly username?: string | undefined
  readonly credential?: string | undefined
}
/** Connects to a peer by WebRTC, while the caller carries the offer and the answer. An attempt ends after a minute. */
export interface SignalledWebRtc {
  offer(
    peer: string,
    servers: readonly IceServer[],
  ): Promise<{ sdp: string; accept(answer: string): void; connected: Promise<boolean> }>
  /** Returns the answer. Error: `peer-unreachable` for an unusable offer. */
  answer(peer: string, servers: readonly IceServer[], offer: string): Promise<string>
}

export interface Peer {
  readonly id: string
  /** Aborted when the peer stops. */
  readonly stopped: AbortSignal
  /** Transports whose native module did not load or could not open a socket. */
  readonly missingTransports: readonly string[]
  readonly dht: Dht
  readonly gossip: Gossip
  /** Absent if this system or the peer's settings allow no WebRTC. */
  readonly webRtc: SignalledWebRtc | undefined
  /** Each ends in the peer id. */
  addresses(): string[]
  /** The public addresses that need no relay. An IPv6 address counts once a connection has come in over IPv6. */
  publicAddresses(): string[]
  /** Whether a multiaddr starts with a public IP address. */
  isPublic(address: string): boolean
  /** Whether the last attempt to enter the IPFS network failed, and none of its servers is connected. */
  isIpfsUnreachable(): boolean
  /** Friends' connections are never closed to make room, and their relays serve as entry points to the IPFS network. */
  setFriends(friends: readonly PeerTarget[]): void
  /** The best connection to each connected peer. */
  connections(): PeerConnection[]
  isConnected(id: string): boolean
  /** Error: `peer-unreachable`. */
  connect(target: PeerTarget, signal?: AbortSignal): Promise<void>
  /** Connects and opens a stream with back-pressure, which resumes automatically when a limited relay ends the connection.
   * `signal` covers only the opening. Error: `peer-unreachable`. */
  open(target: PeerTarget, protocol: string, signal?: AbortSignal): Promise<Duplex>
  /** `from` is authenticated. `maxStreams` applies per connection and defaults to 32. */
  handle(protocol: string, handler: (stream: Duplex, from: string) => void, maxStreams?: number): Promise<void>
  /** Reserves a slot on a circuit relay, unless one is held. Errors: `peer-unreachable`, `forbidden`. */
  reserve(relay: string): Promise<void>
  onConnect(listener: (id: string) => void): void
  /** Called for each connection that closes. The peer may have another. */
  onDisconnect(listener: (id: string) => void): void
  onAddresses(listener: () => void): void
  stop(): Promise<void>
  /** Frees what native transports still hold, so that the process can exit. Call it after the last `stop`. */
  release(): Promise<void>
}

/** Error: `cannot-listen`. */
export type StartPeer = (options: PeerOptions) => Promise<Peer>
