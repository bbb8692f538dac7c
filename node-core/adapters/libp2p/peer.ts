/** The peer port on js-libp2p. Import this module lazily: it is large. */
import { addAbortListener, setMaxListeners } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import type { Connection, Listener } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { VivimError } from '../../contract/errors.ts'
import type { Peer, PeerConnection, PeerOptions, PeerTarget } from '../../ports/p2p.ts'
import { type AddressPolicy, createAddressPolicy, isPublic } from './address-policy.ts'
import { createDht } from './dht.ts'
import { createDialer } from './dialer.ts'
import { toDuplex } from './duplex.ts'
import { createGossip } from './gossip.ts'
import { createStack } from './stack.ts'

/** A stuck connection must not keep the node from closing its store. */
const STOP_TIMEOUT_MS = 10_000
const NEGOTIATION_TIMEOUT_MS = 10_000
/** Discovered peers are not dialled once this many are connected. */
const ENOUGH_PEERS = 64

export async function startPeer(options: PeerOptions): Promise<Peer> {
  const policy = createAddressPolicy(options)
  const { stack, missing, hasWebRtc } = await createStack(options, policy)
  const { transports } = stack.services.internals
  const stopping = new AbortController()
  const stopped = stopping.signal
  setMaxListeners(0, stopped)
  const dialer = createDialer(stack, policy, { hasWebRtc, stopped, ipfs: options.ipfs === true })
  const relayListeners = new Map<string, Listener | undefined>()

  // mDNS only reports peers, so they are dialled here.
  stack.services.mdns?.addEventListener('peer', ({ detail: { id, multiaddrs } }) => {
    const addresses = multiaddrs.map(String).filter(policy.isLocal)
    if (addresses.length > 0 && stack.getPeers().length < ENOUGH_PEERS) dialer.connect({ id: `${id}`, addresses }).catch(() => {})
  })
  await stack.start()
  if (options.listen.length > 0 && transports.getAddrs().length === 0) {
    await stack.stop()
    throw new VivimError('cannot-listen', `${options.listen.join(', ')}: in use or not available on this machine.`)
  }

  /** Several callers can share a dial, so `signal` ends only this caller's wait. */
  async function connect(target: PeerTarget, signal: AbortSignal = stopped): Promise<Connection> {
    const aborted = Promise.withResolvers<never>()
    using _listener = addAbortListener(signal, () => aborted.reject(new VivimError('peer-unreachable')))
    return await Promise.race([dialer.connect(target), aborted.promise])
  }
  const addresses = (): string[] => stack.getMultiaddrs().map(String)
  const on = { signal: stopped }

  return {
    id: `${stack.peerId}`,
    stopped,
    missingTransports: missing,
    dht: createDht(stack.services.dht, options.records),
    gossip: createGossip(stack.services.pubsub),
    addresses,
    hasPublicAddress: () => addresses().some((one) => (isPublic(one) || one.startsWith('/dns')) && !one.includes('/p2p-circuit')),
    connections: () =>
      stack
        .getPeers()
        .flatMap((id) => dialer.best(`${id}`) ?? [])
        .map((one) => describe(one, policy)),
    isConnected: (id) => dialer.best(id) !== undefined,
    connect: async (target, signal) => void (await connect(target, signal)),
    async open(target, protocol, signal = stopped) {
      const connection = await connect(target, signal)
      const timeout = AbortSignal.timeout(NEGOTIATION_TIMEOUT_MS)
      try {
        const limits = { runOnLimitedConnection: true, maxOutboundStreams: 1024 }
        return toDuplex(await connection.newStream(protocol, { ...limits, signal: AbortSignal.any([signal, timeout]) }))
      } catch (cause) {
        const error = new VivimError('peer-unreachable', undefined, { cause })
        // A connection can look open after sleep or a network change. Dropping it makes the next attempt dial again.
        if (timeout.aborted) connection.abort(error)
        throw error
      }
    },
    handle: (protocol, handler, maxInboundStreams = 32) =>
      stack.handle(protocol, (stream, { remotePeer }) => handler(toDuplex(stream), `${remotePeer}`), {
        maxInboundStreams,
        maxOutboundStreams: 1024,
        runOnLimitedConnection: true,
      }),
    async reserve(relay) {
      await connect({ id: relay.slice(relay.lastIndexOf('/') + 1), addresses: [relay] })
      const circuit = multiaddr(`${relay}/p2p-circuit`)
      // libp2p neither restores a lost reservation nor frees a failed listener, so one listener per relay is reused.
      let listening = relayListeners.get(relay)?.listen(circuit)
      if (!listening) {
        const before = new Set(transports.getListeners())
        listening = transports.listen([circuit])
        relayListeners.set(
          relay,
          transports.getListeners().find((listener) => !before.has(listener)),
        )
      }
      const cause = await listening.catch((error: unknown) => error)
      if (!relayListeners.get(relay)?.getAddrs().length)
        throw new VivimError('forbidden', 'The relay gave no reservation.', { cause })
    },
    onConnect: (listener) => stack.addEventListener('peer:identify', ({ detail }) => listener(`${detail.peerId}`), on),
    onDisconnect: (listener) => stack.addEventListener('connection:close', ({ detail }) => listener(`${detail.remotePeer}`), on),
    onAddresses: (listener) => stack.addEventListener('self:peer:update', listener, on),
    async stop() {
      stopping.abort()
      await Promise.race([stack.stop(), delay(STOP_TIMEOUT_MS, undefined, { ref: false })])
    },
  }
}

const TRANSPORTS = [
  [/\/webrtc(-direct)?(\/|$)/, 'webrtc'],
  [/\/quic-v1/, 'quic'],
  [/\/wss?(\/|$)/, 'websocket'],
] as const

function describe({ remotePeer, remoteAddr, direct, timeline, rtt }: Connection, policy: AddressPolicy): PeerConnection {
  const address = `${remoteAddr}`
  const isLan = policy.isLocal(address) && !address.includes('/p2p-circuit')
  return {
    id: `${remotePeer}`,
    address,
    path: !direct ? 'relay' : isLan ? 'lan' : 'direct',
    transport: direct ? (TRANSPORTS.find(([pattern]) => pattern.test(address))?.[1] ?? 'tcp') : 'circuit',
    since: timeline.open,
    latency: rtt ?? null,
  }
}
