/**
 * Connects to peers. libp2p tries addresses one after another, six seconds each, and most of a laptop's addresses are
 * unreachable from elsewhere. This dialer races them, and then replaces a relayed path with a direct one.
 */
import { addAbortListener } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import type { Connection } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { LRUCache } from 'lru-cache'
import { VivimError } from '../../contract/errors.ts'
import type { PeerTarget } from '../../ports/p2p.ts'
import type { AddressPolicy } from './address-policy.ts'
import { relayOf } from './announce.ts'
import { createLookups } from './lookup.ts'
import type { Stack } from './stack.ts'

const DIAL_TIMEOUT_MS = 10_000
const LOOKUP_TIMEOUT_MS = 5000
/** Lookups in the IPFS DHT take many more hops. */
const IPFS_LOOKUP_TIMEOUT_MS = 20_000
const UPGRADE_TIMEOUT_MS = 20_000
const UPGRADE_RETRY_MS = 120_000
const CLOSE_WAIT_MS = 100
const STAGGER_MS = 300
const MAX_DIRECT_ADDRESSES = 12
const MAX_RELAYED_ADDRESSES = 6
/** For one attempt to connect, over all answers of the DHT. */
const MAX_TRIED_ADDRESSES = 48
const MAX_PENDING_DIALS = 128

export interface Dialer {
  best(id: string): Connection | undefined
  /** Error: `peer-unreachable`. */
  connect(target: PeerTarget): Promise<Connection>
  /** Like `connect`, but never asks the DHT. */
  connectAt(target: PeerTarget): Promise<Connection>
}
interface Options {
  readonly hasWebRtc: boolean
  /** The address at which each peer was last reached. The dialer tries it, and keeps it up to date. */
  readonly lastAddresses: LRUCache<string, string>
  readonly stopped: AbortSignal
}

/** TCP first, because it has the highest throughput. */
const rankOf = (address: string): number =>
  (address.includes('/p2p-circuit') ? 4 : 0) + (/\/tcp\/\d+\/p2p\//.test(address) ? 0 : 1)

/** Each relay's first address, then each one's second, and so on. */
const spreadOverRelays = (addresses: string[]): string[] =>
  [...Map.groupBy(addresses, relayOf).values()]
    .flatMap((group) => group.map((address, turn) => ({ address, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ address }) => address)

export function createDialer(stack: Stack, policy: AddressPolicy, { hasWebRtc, lastAddresses, stopped }: Options): Dialer {
  const { internals, dht, ipfs } = stack.services
  const { transports } = internals
  const lookups = createLookups(
    [{ dht, timeoutMs: LOOKUP_TIMEOUT_MS }, ...(ipfs ? [{ dht: ipfs, timeoutMs: IPFS_LOOKUP_TIMEOUT_MS }] : [])],
    stopped,
  )
  const pending = new Map<string, Promise<Connection>>()
  const upgrades = new LRUCache<string, true>({ max: 256, ttl: UPGRADE_RETRY_MS })
  const within = (milliseconds: number): AbortSignal => AbortSignal.any([stopped, AbortSignal.timeout(milliseconds)])

  const best = (id: string): Connection | undefined =>
    stack
      .getConnections(peerIdFromString(id))
      .filter(({ status }) => status === 'open')
      .sort((a, b) => Number(b.direct) - Number(a.direct) || b.timeline.open - a.timeline.open)[0]

  // At its limit, a go-libp2p relay stops reading. libp2p would then wait to send its backlog before it closes the connection.
  stack.addEventListener('connection:open', ({ detail: connection }) => {
    lookups.reset(`${connection.remotePeer}`)
    if (!connection.limits) return
    const transport: EventTarget | undefined = Reflect.get(connection, 'maConn')
    transport?.addEventListener('remoteCloseWrite', () =>
      setTimeout(() => connection.abort(new VivimError('peer-unreachable')), CLOSE_WAIT_MS).unref(),
    )
  })

  async function dial(id: string, address: string, signal: AbortSignal): Promise<Connection> {
    // TCP ties the socket to its dial's signal for life, so a timeout must stop applying once the dial is over.
    const dialling = new AbortController()
    using _listener = addAbortListener(signal, () => dialling.abort())
    const connection = await (address.startsWith('/dnsaddr/') ? stack : transports).dial(multiaddr(address), {
      signal: dialling.signal,
    })
    if (connection.remotePeer.equals(id)) return connection
    const error = new VivimError('other-node')
    connection.abort(error)
    throw error
  }

  /** Skips the addresses in `tried`, and adds those that it dials. */
  async function race(id: string, given: readonly string[], tried = new Set<string>()): Promise<Connection> {
    const complete = given.slice(0, 64).map((address) => (address.endsWith(`/p2p/${id}`) ? address : `${address}/p2p/${id}`))
    const permitted = (await Promise.all([...new Set(complete)].map(policy.pin))).flat()
    const sorted = permitted
      .filter((address) => !address.includes('/webrtc/') && !tried.has(address))
      .sort((a, b) => rankOf(a) - rankOf(b))
    const { direct = [], relayed = [] } = Object.groupBy(sorted, (one) => (one.includes('/p2p-circuit') ? 'relayed' : 'direct'))
    const addresses = [
      ...direct.slice(0, MAX_DIRECT_ADDRESSES),
      ...spreadOverRelays(relayed).slice(0, MAX_RELAYED_ADDRESSES),
    ].slice(0, MAX_TRIED_ADDRESSES - tried.size)
    for (const address of addresses) tried.add(address)
    const losers = new Set<AbortController>()
    let previous: Promise<unknown> = Promise.resolve()
    const attempts = addresses.map((address, index) => {
      const attempt = new AbortController()
      losers.add(attempt)
      const result = Promise.race([previous, delay(index * STAGGER_MS, undefined, { ref: false })]).then(async () => {
        attempt.signal.throwIfAborted()
        const existing = best(id)
        const connection = existing ?? (await dial(id, address, AbortSignal.any([attempt.signal, within(DIAL_TIMEOUT_MS)])))
        if (!existing) lastAddresses.set(id, address)
        losers.delete(attempt)
        return connection
      })
      previous = result.catch(() => {})
      return result
    })
    try {
      return await Promise.any(attempts)
    } finally {
      for (const attempt of losers) attempt.abort()
    }
  }

  async function find(target: PeerTarget): Promise<Connection> {
    const { id, addresses = [] } = target
    const stored = await stack.peerStore.get(peerIdFromString(id)).catch(() => undefined)
    const last = lastAddresses.get(id)
    const tried = new Set<string>()
    try {
      return await race(
        id,
        [...(last ? [last] : []), ...addresses, ...(stored?.addresses.map((one) => `${one.multiaddr}`) ?? [])],
        tried,
      )
    } catch (error) {
      if (stack.getPeers().length === 0) throw error
      return await lookups.find(target, (found) => race(id, found, tried))
    }
  }

  /** Punches a hole with WebRTC, signalled over the relay. On failure the relayed connection stays in use. */
  function upgrade(relayed: Connection): void {
    const id = `${relayed.remotePeer}`
    const [relay] = `${relayed.remoteAddr}`.split('/p2p-circuit')
    if (upgrades.has(id)) return
    upgrades.set(id, true)
    dial(id, `${relay}/p2p-circuit/webrtc/p2p/${id}`, within(UPGRADE_TIMEOUT_MS)).then(
      () => upgrades.delete(id),
      () => {},
    )
  }

  function dialOnce(id: string, start: () => Promise<Connection>): Promise<Connection> {
    const known = pending.get(id)
    if (known) return known
    if (pending.size >= MAX_PENDING_DIALS) throw new VivimError('too-many-requests')
    const attempt = start()
      .catch((error: unknown) => best(id) ?? Promise.reject(error))
      .finally(() => pending.delete(id))
    pending.set(id, attempt)
    return attempt
  }

  return {
    best,
    connectAt: async ({ id, addresses = [] }) => best(id) ?? (await dialOnce(id, () => race(id, addresses))),
    async connect(target) {
      try {
        stopped.throwIfAborted()
        if (stack.peerId.equals(target.id)) throw new VivimError('bad-request', 'That is this node.')
        const connection = best(target.id) ?? (await dialOnce(target.id, () => find(target)))
        if (!connection.direct && hasWebRtc) upgrade(connection)
        return connection
      } catch (cause) {
        throw new VivimError('peer-unreachable', undefined, { cause })
      }
    },
  }
}
