/**
 * Decides which connections stay open and which are pinged. At its connection limit libp2p refuses everyone, friends too, and
 * its own pruner never goes below that limit. Its own monitor pings every connection.
 */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { type Connection, KEEP_ALIVE, type PeerId } from '@libp2p/interface'
import { LRUCache } from 'lru-cache'
import { VivimError } from '../../contract/errors.ts'
import { relayOf } from './announce.ts'
import { VIVIM_DHT } from './dht.ts'
import { IPFS_DHT } from './ipfs.ts'
import { dhtDistance, NEAREST_SERVERS } from './nearest-servers.ts'
import type { Stack } from './stack.ts'

const CHECK_MS = 10_000
const PING_TIMEOUT_MS = 8000
/** A stranger's connection is closed when this many checks in a row find it unused. */
const IDLE_CHECKS = 2
/** Connections are closed above this share of the limit, so that there is always room for a friend. */
const CROWDED = 0.75

/** `needed`: friends and relays. `known`: other VIVIM nodes, and peers that the node has talked to. */
type Role = 'stranger' | 'known' | 'needed'

export interface Connections {
  /** Notes that the node itself talks to this peer, as opposed to one of libp2p's services. */
  markKnown(id: string): void
  /** The connected peers that serve the VIVIM DHT. */
  nodes(): string[]
  /** The direct connections to servers of the IPFS DHT. */
  ipfsServers(): Connection[]
  /** The connected IPFS servers nearest to the peer's id, nearest first. */
  nearestServers(): PeerId[]
}
interface Options {
  readonly maxConnections: number
  isFriend(id: string): boolean
  readonly stopped: AbortSignal
  readonly checkMs?: number | undefined
}

async function pingOverStream(connection: Connection, signal: AbortSignal): Promise<void> {
  const stream = await connection.newStream('/ipfs/ping/1.0.0', { signal, runOnLimitedConnection: true })
  const sent = performance.now()
  try {
    stream.send(randomBytes(32))
    const [event] = await Promise.race([once(stream, 'message', { signal }), once(stream, 'close', { signal })])
    if (event.type === 'message') connection.rtt = Math.round(performance.now() - sent)
    await stream.close({ signal })
  } catch (error) {
    stream.abort(new VivimError('peer-stalled'))
    throw error
  }
}

/** Returns false, and ends the connection, if it is dead. A peer that refuses the ping has answered too. */
async function ping(connection: Connection): Promise<boolean> {
  const signal = AbortSignal.timeout(PING_TIMEOUT_MS)
  // Yamux pings with one frame each way. QUIC and WebRTC have to open, negotiate and close a stream.
  const muxer: { ping?(options: { signal: AbortSignal }): Promise<number> } | undefined = Reflect.get(connection, 'muxer')
  try {
    if (muxer?.ping) connection.rtt = await muxer.ping({ signal })
    else await pingOverStream(connection, signal)
  } catch (cause) {
    const isClosed = cause instanceof Error && ['ConnectionClosedError', 'MuxerClosedError'].includes(cause.name)
    if (!signal.aborted && !isClosed) return true
    connection.abort(new VivimError('peer-unreachable', undefined, { cause }))
    return false
  }
  return true
}

/** Gossip streams stay open for as long as their connection, so they show no use. */
const isInUse = ({ streams }: Connection): boolean => streams.some(({ protocol }) => !/^\/(mesh|flood)sub\//.test(protocol))

function close(connection: Connection): void {
  connection.close({ signal: AbortSignal.timeout(1000) }).catch((error: Error) => connection.abort(error))
}

export function manageConnections(stack: Stack, { maxConnections, isFriend, stopped, checkMs = CHECK_MS }: Options): Connections {
  const known = new LRUCache<string, true>({ max: 4096 })
  const dhts = new Map<string, { vivim: boolean; ipfs: boolean; distance: number }>()
  const idleChecks = new WeakMap<Connection, number>()
  const pinging = new WeakSet<Connection>()
  const open = (): Connection[] => stack.getConnections().filter(({ status }) => status === 'open')

  const ipfsServers = (): Connection[] => open().filter(({ direct, remotePeer }) => direct && dhts.get(`${remotePeer}`)?.ipfs)

  /**
   * A friend's lookup ends at these servers, so they must keep our addresses. kad-dht's own list of them never drops a server
   * that has left, and loses its keep-alive tags permanently when the machine is offline for a minute.
   */
  function nearestServers(): Set<Connection> {
    const distanceOf = ({ remotePeer }: Connection): number => dhts.get(`${remotePeer}`)?.distance ?? 0
    const dialled = stack.services.ipfs ? ipfsServers().filter(({ direction }) => direction === 'outbound') : []
    return new Set(dialled.sort((a, b) => distanceOf(a) - distanceOf(b)).slice(0, NEAREST_SERVERS))
  }

  function byRole(): Partial<Record<Role, Connection[]>> {
    const connections = open()
    const routes = [...stack.services.internals.transports.getAddrs(), ...connections.map(({ remoteAddr }) => remoteAddr)]
    const relays = new Set(routes.map((address) => relayOf(`${address}`)))
    return Object.groupBy(connections, ({ remotePeer }): Role => {
      const id = `${remotePeer}`
      if (isFriend(id) || relays.has(id) || stack.services.relay?.reservations.has(remotePeer)) return 'needed'
      return known.has(id) || dhts.get(id)?.vivim ? 'known' : 'stranger'
    })
  }

  /** Strangers go first, and within a role the unused and then the oldest. */
  function makeRoom(): void {
    const excess = open().length - Math.floor(maxConnections * CROWDED)
    if (excess <= 0) return
    const { stranger = [], known = [] } = byRole()
    const order = (a: Connection, b: Connection): number =>
      Number(isInUse(a)) - Number(isInUse(b)) || a.timeline.open - b.timeline.open
    for (const connection of [...stranger.sort(order), ...known.sort(order)].slice(0, excess))
      connection.abort(new VivimError('too-many-requests'))
  }

  async function closeIfIdle(connection: Connection): Promise<void> {
    const checks = isInUse(connection) ? 0 : (idleChecks.get(connection) ?? 0) + 1
    idleChecks.set(connection, checks)
    if (checks === 0 || checks % IDLE_CHECKS !== 0) return
    // libp2p would dial a peer with this tag again at once.
    const record = await stack.peerStore.get(connection.remotePeer).catch(() => undefined)
    if (![...(record?.tags.keys() ?? [])].some((tag) => tag.startsWith(KEEP_ALIVE))) close(connection)
  }

  async function pingAll(connections: Connection[]): Promise<boolean> {
    const answers = connections
      .filter((connection) => !pinging.has(connection))
      .map((connection) => {
        pinging.add(connection)
        return ping(connection).finally(() => pinging.delete(connection))
      })
    return (await Promise.all(answers)).every(Boolean)
  }

  async function check(): Promise<void> {
    const { stranger = [], known = [], needed = [] } = byRole()
    const nearest = nearestServers()
    await Promise.all(stranger.filter((connection) => !nearest.has(connection)).map(closeIfIdle))
    // After sleep or a change of network all connections are dead, and lookups would wait on those to strangers.
    if (!(await pingAll([...needed, ...known]))) await pingAll(byRole().stranger ?? [])
  }

  const on = { signal: stopped }
  stack.addEventListener('connection:open', makeRoom, on)
  stack.addEventListener('peer:disconnect', ({ detail }) => void dhts.delete(`${detail}`), on)
  stack.addEventListener(
    'peer:identify',
    ({ detail: { peerId, protocols, connection } }) => {
      // An update may leave the protocols out.
      if (protocols.length > 0 && connection.status === 'open')
        dhts.set(`${peerId}`, {
          vivim: protocols.includes(VIVIM_DHT),
          ipfs: protocols.includes(IPFS_DHT),
          distance: dhtDistance(peerId, stack.peerId),
        })
    },
    on,
  )
  const timer = setInterval(() => void check(), checkMs).unref()
  stopped.addEventListener('abort', () => clearInterval(timer))

  return {
    markKnown: (id) => void known.set(id, true),
    nodes: () => [...dhts].flatMap(([id, { vivim }]) => (vivim ? [id] : [])),
    ipfsServers,
    nearestServers: () => [...nearestServers()].map(({ remotePeer }) => remotePeer),
  }
}
