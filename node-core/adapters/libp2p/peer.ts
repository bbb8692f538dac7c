/** The peer port on js-libp2p. Import this module lazily: it is large. */
import { addAbortListener, setMaxListeners } from 'node:events'
import { setTimeout as delay, setImmediate } from 'node:timers/promises'
import type { Connection, Listener, Stream } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { VivimError } from '../../contract/errors.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import type { Peer, PeerConnection, PeerOptions, PeerTarget } from '../../ports/p2p.ts'
import { type AddressPolicy, createAddressPolicy, isPublic } from './address-policy.ts'
import { manageConnections } from './connections.ts'
import { createDht } from './dht.ts'
import { createDialer } from './dialer.ts'
import { toDuplex } from './duplex.ts'
import { createGossip } from './gossip.ts'
import { stayInIpfs } from './ipfs.ts'
import { loadPeerMemory } from './known-peers.ts'
import { keepAddressesMapped } from './mapped-addresses.ts'
import { refreshNearestServers } from './nearest-servers.ts'
import { dialNeighbours } from './neighbours.ts'
import { keepPublicRelays } from './public-relays.ts'
import { acceptResumable, openResumable, RESUMABLE_PROTOCOL } from './resumable.ts'
import { createStack, maxConnectionsOf } from './stack.ts'

/** A stuck connection must not keep the node from closing its store. */
const STOP_TIMEOUT_MS = 10_000
const NEGOTIATION_TIMEOUT_MS = 10_000
const LIMITED_OPEN_MS = 15_000

/** No event tells of a new network interface. */
const ADDRESSES_KEPT_MS = 1000

export async function startPeer(options: PeerOptions): Promise<Peer> {
  const memory = await loadPeerMemory(options.knownPeers)
  const policy = createAddressPolicy(options)
  let mapped: string[] = []
  const { stack, missing, hasWebRtc } = await createStack(options, policy, () => mapped)
  const { transports, upgrader } = stack.services.internals
  const stopping = new AbortController()
  const stopped = stopping.signal
  setMaxListeners(0, stopped)
  const dialer = createDialer(stack, policy, { hasWebRtc, stopped, lastAddresses: memory.lastAddresses })
  const connections = manageConnections(stack, {
    maxConnections: maxConnectionsOf(options),
    isFriend: (id) => memory.isFriend(id) || options.stayConnected?.includes(id) === true,
    checkMs: options.checkConnectionsMs,
    stopped,
  })
  const log = stack.logger.forComponent('vivim:webrtc')
  const webRtc = hasWebRtc
    ? (await import('./signalled-webrtc.ts')).createSignalledWebRtc({ upgrader, log, mayDial: policy.mayDial, stopped })
    : undefined
  const relayListeners = new Map<string, Listener | undefined>()

  if (stack.services.mdns) dialNeighbours(stack.services.mdns, stack, policy, dialer.connect)
  const handlers = new Map<string, Parameters<Peer['handle']>[1]>()
  const handle: Peer['handle'] = (protocol, handler, maxInboundStreams = 32) =>
    stack.handle(
      protocol,
      (stream, { remotePeer }) => {
        connections.markKnown(`${remotePeer}`)
        handler(toDuplex(stream), `${remotePeer}`)
      },
      {
        maxInboundStreams,
        maxOutboundStreams: 1024,
        runOnLimitedConnection: true,
      },
    )
  await handle(RESUMABLE_PROTOCOL, acceptResumable(handlers, stopped), 128)
  await setImmediate()
  await stack.start()
  if (options.listen.length > 0 && transports.getAddrs().length === 0) {
    stopping.abort()
    await stack.stop()
    throw new VivimError('cannot-listen', `${options.listen.join(', ')}: in use or not available on this machine.`)
  }

  /** Several callers can share a dial, so `signal` ends only this caller's wait. */
  async function connect(target: PeerTarget, signal: AbortSignal = stopped): Promise<Connection> {
    connections.markKnown(target.id)
    const aborted = Promise.withResolvers<never>()
    using _listener = addAbortListener(signal, () => aborted.reject(new VivimError('peer-unreachable')))
    return await Promise.race([dialer.connect(target), aborted.promise])
  }
  const on = { signal: stopped }

  // Every signed message needs the addresses, and libp2p asks the system for its interfaces once for each listener.
  let known: { addresses: string[]; until: number } | undefined
  function addresses(): string[] {
    if (!known || known.until < performance.now())
      known = { addresses: stack.getMultiaddrs().map(String), until: performance.now() + ADDRESSES_KEPT_MS }
    return [...known.addresses]
  }
  function forgetAddresses(): void {
    known = undefined
  }
  for (const event of ['transport:listening', 'transport:close', 'connection:close'] as const)
    stack.addEventListener(event, forgetAddresses, on)

  async function openStream(target: PeerTarget, protocol: string, signal: AbortSignal) {
    for (const deadline = performance.now() + LIMITED_OPEN_MS; ;) {
      const connection = await connect(target, signal)
      // Older nodes have no resumable streams, and get the plain protocol.
      const protocols = connection.limits ? [...new Set([RESUMABLE_PROTOCOL, protocol])] : [protocol]
      try {
        return { connection, stream: await newStream(connection, protocols, signal) }
      } catch (error) {
        // Other streams may have just used up the relay's limit.
        if (!connection.limits || connection.status === 'open' || performance.now() > deadline) throw error
      }
    }
  }

  async function reserve(relay: string, slot: string): Promise<void> {
    // A public relay that has moved is replaced, not looked up.
    await (slot === relay ? connect : dialer.connectAt)(targetOf(relay))
    const circuit = multiaddr(`${relay}/p2p-circuit`)
    // libp2p neither restores a lost reservation nor frees a failed listener, so each slot's listener is reused.
    let listening = relayListeners.get(slot)?.listen(circuit)
    if (!listening) {
      const before = new Set(transports.getListeners())
      listening = transports.listen([circuit])
      relayListeners.set(
        slot,
        transports.getListeners().find((listener) => !before.has(listener)),
      )
    }
    const cause = await listening.catch((error: unknown) => error)
    forgetAddresses()
    if (!holds(slot)) throw new VivimError('forbidden', 'The relay gave no reservation.', { cause })
  }
  const holds = (slot: string): boolean => Boolean(relayListeners.get(slot)?.getAddrs().length)

  let ipfsAnswered = true
  if (options.ipfs) {
    const refreshNearest = () => refreshNearestServers(stack, connections.nearestServers())
    void keepPublicRelays(stack, { reserve, holds, refreshNearest, remembered: memory.relays, stopped })
    void stayInIpfs({
      bootstrap: options.ipfs.bootstrap,
      others: memory.entryPoints,
      connect: dialer.connectAt,
      countServers: () => connections.ipfsServers().length,
      onAttempt(answered) {
        ipfsAnswered = answered
      },
      stopped,
    })
  }
  const saved = memory.keepSaved(connections.ipfsServers, stopped)

  const addressListeners: (() => void)[] = []
  const addressesChanged = (): void => {
    forgetAddresses()
    for (const listener of addressListeners) listener()
  }
  stack.addEventListener('self:peer:update', addressesChanged, on)
  function setMapped(addresses: string[]): void {
    mapped = addresses
    addressesChanged()
  }
  const mapping = options.portMapping && keepAddressesMapped(transports.getAddrs().map(String), setMapped, stopped)

  // Home routers block incoming IPv6 by default, so a global address proves nothing until someone has come in through it.
  let acceptsIpv6 = false
  stack.addEventListener('connection:open', ({ detail: { direction, remoteAddr } }) => {
    const from = `${remoteAddr}`
    if (direction === 'inbound' && /^\/ip6\/[^/]+\/tcp\//.test(from) && !from.includes('/p2p-circuit'))
      acceptsIpv6 ||= isPublic(from) && !policy.isLocal(from)
  })
  const isVerified = (address: string): boolean =>
    !address.startsWith('/ip6/') || acceptsIpv6 || options.announce?.some((one) => address.startsWith(one)) === true
  const isOnInternet = (address: string): boolean => isPublic(address) || address.startsWith('/dns')

  return {
    id: `${stack.peerId}`,
    stopped,
    missingTransports: missing,
    dht: createDht(stack.services.dht, options.records, connections.nodes),
    webRtc,
    gossip: createGossip(stack.services.pubsub),
    addresses,
    publicAddresses: () => addresses().filter((one) => isOnInternet(one) && isVerified(one) && !one.includes('/p2p-circuit')),
    isPublic,
    isIpfsUnreachable: () => !ipfsAnswered && connections.ipfsServers().length === 0,
    setFriends: memory.setFriends,
    connections: () =>
      stack
        .getPeers()
        .flatMap((id) => dialer.best(`${id}`) ?? [])
        .map((one) => describe(one, policy, webRtc?.isRelayed(`${one.remoteAddr}`))),
    isConnected: (id) => dialer.best(id) !== undefined,
    connect: async (target, signal) => void (await connect(target, signal)),
    async open(target, protocol, signal = stopped) {
      const { connection, stream } = await openStream(target, protocol, signal)
      if (stream.protocol === protocol) return toDuplex(stream)
      // The relay that worked is tried again, even if the caller did not know it.
      const again = { id: target.id, addresses: [`${connection.remoteAddr}`, ...(target.addresses ?? [])] }
      const reopen = async () => toDuplex((await openStream(again, RESUMABLE_PROTOCOL, stopped)).stream)
      return openResumable(protocol, toDuplex(stream), reopen)
    },
    handle(protocol, handler, maxStreams) {
      handlers.set(protocol, handler)
      return handle(protocol, handler, maxStreams)
    },
    reserve: (relay) => reserve(relay, relay),
    onConnect: (listener) => stack.addEventListener('peer:identify', ({ detail }) => listener(`${detail.peerId}`), on),
    onDisconnect: (listener) => stack.addEventListener('connection:close', ({ detail }) => listener(`${detail.remotePeer}`), on),
    onAddresses: (listener) => void addressListeners.push(listener),
    release: async () => await stack.services.webRtcLifetime?.release(`${stack.peerId}`),
    async stop() {
      stopping.abort()
      await Promise.race([Promise.all([stack.stop(), mapping, saved]), delay(STOP_TIMEOUT_MS, undefined, { ref: false })])
    },
  }
}

async function newStream(connection: Connection, protocols: string[], signal: AbortSignal): Promise<Stream> {
  const timeout = AbortSignal.timeout(NEGOTIATION_TIMEOUT_MS)
  try {
    const limits = { runOnLimitedConnection: true, maxOutboundStreams: 1024 }
    return await connection.newStream(protocols, { ...limits, signal: AbortSignal.any([signal, timeout]) })
  } catch (cause) {
    const error = new VivimError('peer-unreachable', undefined, { cause })
    // A connection can look open after sleep or a network change. Dropping it makes the next attempt dial again.
    if (timeout.aborted || (cause instanceof Error && cause.name === 'ConnectionClosedError')) connection.abort(error)
    throw error
  }
}

const TRANSPORTS = [
  [/\/webrtc(-direct)?(\/|$)/, 'webrtc'],
  [/\/quic-v1/, 'quic'],
  [/\/wss?(\/|$)/, 'websocket'],
] as const

function describe(
  { remotePeer, remoteAddr, direct, timeline, rtt }: Connection,
  policy: AddressPolicy,
  viaTurn?: boolean,
): PeerConnection {
  const address = `${remoteAddr}`
  const isLan = policy.isLocal(address) && !address.includes('/p2p-circuit')
  return {
    id: `${remotePeer}`,
    address,
    path: !direct || viaTurn ? 'relay' : isLan ? 'lan' : 'direct',
    transport: direct ? (TRANSPORTS.find(([pattern]) => pattern.test(address))?.[1] ?? 'tcp') : 'circuit',
    since: timeline.open,
    latency: rtt ?? null,
  }
}
