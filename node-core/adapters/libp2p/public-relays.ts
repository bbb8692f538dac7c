/**
 * Keeps reservations on several relays of the IPFS network. libp2p's own search never returns to a relay that it lost, so
 * a node would get new addresses after every sleep, and its contacts would have to look for it.
 */
import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { RELAY_V2_HOP_CODEC } from '@libp2p/circuit-relay-v2'
import { LRUCache } from 'lru-cache'
import { backoff } from '../../contract/backoff.ts'
import { isPublic } from './address-policy.ts'
import { IPFS_DHT } from './ipfs.ts'
import { addressOf } from './known-peers.ts'
import type { Stack } from './stack.ts'

const WANTED = 3
const RETRY_DELAYS = { first: 1000, most: 30_000 }
const SEARCH_DELAYS = { first: 5000, most: 600_000 }
const SEARCH_TIMEOUT_MS = 30_000
/** How often the peer looks for the servers nearest to it, which change as servers come and go. It may be 30 s late. */
const ANNOUNCE_MS = 270_000
const REFUSAL_MS = 300_000

interface Deps {
  /** Reserves on `relay` with the listener named `slot`. */
  reserve(relay: string, slot: string): Promise<void>
  holds(slot: string): boolean
  /** Connects to new servers near the peer's id without a DHT walk. Returns false if that is not possible. */
  refreshNearest(): Promise<boolean>
  /** Each slot's relay from the last run. It is kept up to date. */
  readonly remembered: string[]
  readonly stopped: AbortSignal
}

export async function keepPublicRelays(
  stack: Stack,
  { reserve, holds, refreshNearest, remembered, stopped }: Deps,
): Promise<void> {
  const slots = Array.from({ length: WANTED }, (_, index) => ({ name: `public ${index}`, relay: remembered[index] ?? '' }))
  const refused = new LRUCache<string, true>({ max: 1024, ttl: REFUSAL_MS })
  const idOf = (relay: string): string => relay.slice(relay.lastIndexOf('/') + 1)
  let wake = (): void => {}
  for (const event of ['peer:identify', 'peer:disconnect'] as const)
    stack.addEventListener(event, () => wake(), { signal: stopped })

  /** Only DHT servers count as public, so a friend's helping node is never used unasked. */
  async function candidates(): Promise<string[]> {
    const found = new Map<string, string>()
    for (const connection of stack.getConnections()) {
      const { remotePeer, direct, direction } = connection
      const [id, address] = [`${remotePeer}`, addressOf(connection)]
      if (!direct || direction === 'inbound' || refused.has(id) || slots.some(({ relay }) => idOf(relay) === id)) continue
      if (!isPublic(address) && !address.startsWith('/dns')) continue
      const { protocols = [] } = (await stack.peerStore.get(remotePeer).catch(() => undefined)) ?? {}
      if (protocols.includes(RELAY_V2_HOP_CODEC) && protocols.includes(IPFS_DHT)) found.set(id, address)
    }
    return [...found.values()]
  }
  const tryRelay = (relay: string, slot: string): Promise<boolean> =>
    reserve(relay, slot).then(
      () => true,
      () => false,
    )
  async function fill(): Promise<void> {
    const isOpen = ({ name }: { name: string }): boolean => !holds(name)
    await Promise.all(slots.filter(isOpen).map(({ name, relay }) => relay && tryRelay(relay, name)))
    const relays = slots.some(isOpen) ? await candidates() : []
    // Slots that never had a relay come first, so that a lost relay can still come back.
    for (const slot of slots.filter(isOpen).sort((a, b) => a.relay.length - b.relay.length))
      for (let relay = relays.pop(); relay && !stopped.aborted; relay = relays.pop()) {
        if (await tryRelay(relay, slot.name)) {
          slot.relay = relay
          remembered.splice(0, WANTED, ...slots.map((one) => one.relay))
          break
        }
        refused.set(idOf(relay), true)
      }
  }
  /** Connects to the servers nearest to `key`, which makes them candidates. */
  async function search(key: Uint8Array): Promise<void> {
    const signal = AbortSignal.any([stopped, AbortSignal.timeout(SEARCH_TIMEOUT_MS)])
    try {
      for await (const _event of stack.services.ipfs?.getClosestPeers(key, { signal }) ?? []);
    } catch {
      // The next search tries again.
    }
  }
  /** A lookup of this peer ends at the servers nearest to it, so they must know its addresses. */
  async function announce(wasOffline: boolean): Promise<void> {
    if (wasOffline || !(await refreshNearest())) await search(stack.peerId.toMultihash().bytes)
  }

  let searches = 0
  let nextSearch = 0
  let announced = { relays: '', until: 0 }
  for (let failures = 1; !stopped.aborted; failures++) {
    const woken = new Promise<void>((resolve) => {
      wake = resolve
    })
    await fill()
    const held = slots.filter(({ name }) => holds(name)).length
    if (held > 0) failures = 0
    else announced.until = 0
    const relays = slots.map(({ name, relay }) => holds(name) && relay).join()
    const isAnnounced = relays === announced.relays && performance.now() < announced.until
    if (held === WANTED && isAnnounced) searches = 0
    else if (performance.now() >= nextSearch && stack.getPeers().length > 0) {
      nextSearch = performance.now() + backoff(SEARCH_DELAYS, ++searches)
      // The same key would lead to the same servers each time.
      if (held < WANTED) void search(randomBytes(32))
      if (!isAnnounced) {
        void announce(announced.until === 0)
        announced = { relays, until: performance.now() + ANNOUNCE_MS }
      }
    }
    await Promise.race([woken, delay(held > 0 ? RETRY_DELAYS.most : backoff(RETRY_DELAYS, failures), undefined, { ref: false })])
    // Bounds the work that other peers can cause by connecting.
    await delay(200, undefined, { ref: false })
  }
}
