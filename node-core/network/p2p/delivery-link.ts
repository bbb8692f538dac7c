/** Plugs the peer into delivery: envelopes over streams, addresses on contact cards, and cards in the DHT. */

import { setTimeout } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import { did } from '../../contract/api/fields.ts'
import { HOUR } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import { instanceOfPeer, peerIdOf } from '../../crypto/peer-id.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Peer, PeerTarget, RecordRules } from '../../ports/p2p.ts'
import { type Contact, compareCards, type TransportHost, verifyCard } from '../delivery/index.ts'
import type { PeerHost } from './host.ts'
import { reachabilityOf } from './reach.ts'
import { bytes, callRpc, defineRpc, ENVELOPE_FRAME_BYTES, serveRpc } from './rpc.ts'
import { activeRelays } from './settings.ts'
import { within } from './within.ts'

const deliver = defineRpc('deliver', bytes, bytes.nullable(), ENVELOPE_FRAME_BYTES)
/** For anyone who knows the DID, like the card in the DHT. */
const getCard = defineRpc('card', did, bytes.nullable(), 36 << 10)

const DHT_TIMEOUT_MS = 10_000
/** How long after a failed dial messages go straight to the mailbox, so that a backlog does not pay for one dial each. */
const OFFLINE_MS = 3000
/** A dial to a closed laptop takes up to half a minute to fail, so a message that can go by mail waits less, and seldom. */
const BEFORE_MAIL = { waitMs: 1500, againMs: 60_000 }
const REPUBLISH_MS = HOUR
const RECONNECT_MS = 300_000
const NEW_CONTACT_MS = 15_000
const REDIAL_MS = [3000, 30_000]
const MAX_CARD_ADDRESSES = 8
const MAX_CONTACTS_DIALLED = 48
/** While it has no more VIVIM nodes connected than this, a node stores its cards again whenever one connects. */
const FEW_PEERS = 3

/** A DHT record is the contact card of the account that it is named after. */
export const cardRules = (clock: Clock): RecordRules => ({
  check(name, value) {
    if (verifyCard(value, clock.now()).account !== name) throw new VivimError('record-invalid', 'It belongs to another account.')
  },
  compare: (a, b) => compareCards(verifyCard(a, clock.now()), verifyCard(b, clock.now())),
})

export const targetOfContact = ({ instance, peers, relays }: Pick<Contact, 'instance' | 'peers' | 'relays'>): PeerTarget => {
  const id = peerIdOf(instance)
  // A node that helps its friends lists itself as a relay.
  return { id, addresses: [...peers, ...relays.map((relay) => (relay.endsWith(id) ? relay : `${relay}/p2p-circuit`))] }
}

/** A short list of the peer's addresses without its id, the most useful first: one per host, and one per public relay. */
export function shortAddresses(host: PeerHost): string[] {
  const peer = host.current()
  if (!peer) return []
  const verified = new Set(peer.publicAddresses())
  const configured = activeRelays(host.settings()).map((relay) => targetOf(relay).id)
  const isRelayed = (address: string): boolean => address.includes('/p2p-circuit')
  const relayOf = (address: string): string => /\/p2p\/(\w+)\/p2p-circuit/.exec(address)?.[1] ?? ''
  const rankOf = (address: string): number =>
    (verified.has(address) ? 0 : isRelayed(address) ? (peer.isPublic(address) ? 4 : 8) : 12) +
    (/\/tcp\/\d+\/p2p\//.test(address) ? 0 : 2) +
    Number(!address.startsWith('/ip4/'))
  const all = peer
    .addresses()
    .filter((address) => !configured.includes(relayOf(address)) && !address.includes('/p2p-circuit/webrtc'))
    .sort((a, b) => rankOf(a) - rankOf(b) || a.localeCompare(b))
  return [...Map.groupBy(all, (address) => relayOf(address) || address.split('/')[2]).values()]
    .flatMap((group) => group.slice(0, 1))
    .map((address) => address.replace(`/p2p/${host.id}`, ''))
    .slice(0, MAX_CARD_ADDRESSES)
}

export function linkDelivery(
  { scheduler }: ContextWith<'scheduler'>,
  host: PeerHost,
  delivery: Pick<
    TransportHost,
    'addTransport' | 'addressesChanged' | 'card' | 'contacts' | 'isHome' | 'onCard' | 'receive' | 'retryNow'
  >,
): void {
  const cards = new Map<Did, Contact>()
  const offline = new LRUCache<string, true>({ max: 1024, ttl: OFFLINE_MS })
  let onCard = (): void => {}
  delivery.onCard((card) => {
    cards.set(card.account, card)
    onCard()
  })
  const slow = new LRUCache<string, true>({ max: 1024, ttl: BEFORE_MAIL.againMs })
  /** The dial continues after the wait. Once it connects, messages take the direct path again. */
  async function connectsSoon(peer: Peer, target: PeerTarget): Promise<boolean> {
    if (!peer.isConnected(target.id) && !slow.has(target.id))
      await Promise.race([peer.connect(target).catch(() => {}), setTimeout(BEFORE_MAIL.waitMs, undefined, { ref: false })])
    if (!peer.isConnected(target.id) && !slow.has(target.id)) slow.set(target.id, true)
    return peer.isConnected(target.id)
  }
  delivery.addTransport({
    name: 'libp2p',
    async addresses() {
      await host.settled()
      return { peers: shortAddresses(host), relays: activeRelays(host.settings()) }
    },
    reaches: (to) => host.state() !== 'off' && (to.peers.length > 0 || to.relays.length > 0 || to.urls.length === 0),
    isRelayed({ instance }) {
      const id = peerIdOf(instance)
      const connections = (host.current()?.connections() ?? []).filter((connection) => connection.id === id)
      return connections.length > 0 && connections.every(({ path }) => path === 'relay')
    },
    async send(to, envelope, signal, { hasMailbox }) {
      const peer = await host.peer()
      const target = targetOfContact(to)
      if (hasMailbox && to.mail && !(await connectsSoon(peer, target))) throw new VivimError('peer-unreachable')
      if (offline.has(target.id) && !peer.isConnected(target.id)) throw new VivimError('peer-unreachable')
      try {
        return (await callRpc(peer, target, deliver, envelope, signal)) ?? undefined
      } catch (error) {
        if (to.relays.length > 0 && !peer.isConnected(target.id)) offline.set(target.id, true)
        throw error
      }
    },
    async resolve(account, signal, home) {
      const peer = await host.settled()
      if (!peer) return undefined
      const fromHome =
        home && (await callRpc(peer, targetOfContact({ ...home, relays: [] }), getCard, account, signal).catch(() => null))
      return fromHome ?? (await peer.dht.get(account, within(peer, DHT_TIMEOUT_MS, signal)))
    },
  })

  host.use(async (peer) => {
    await serveRpc(peer, deliver, async (envelope) => (await delivery.receive(envelope)) ?? null)
    await serveRpc(peer, getCard, async (account) =>
      (await delivery.isHome(account)) ? (await delivery.card(account)).bytes : null,
    )
    const tasks = scheduler.scope('announcing this node to peers', peer.stopped)
    const publish = tasks.repeat('publish', { everyMs: REPUBLISH_MS, gapMs: 1000 }, async () => {
      for (const account of cards.keys())
        if (await delivery.isHome(account))
          await peer.dht.put(account, (await delivery.card(account)).bytes, within(peer, DHT_TIMEOUT_MS))
    })
    const nodes = new LRUCache<string, true>({ max: 4096 })
    async function findFriends(): Promise<PeerTarget[]> {
      const contacts = (await Promise.all([...cards.keys()].map((account) => delivery.contacts(account)))).flat()
      const friends = contacts.map(targetOfContact)
      peer.setFriends(friends)
      return friends
    }
    // A node without a relay can be reached only over connections that it opened.
    const reconnect = tasks.repeat('reconnect', { everyMs: RECONNECT_MS }, async () => {
      const dialled = (await findFriends()).filter(({ addresses }) => addresses?.length).slice(0, MAX_CONTACTS_DIALLED)
      await Promise.allSettled(dialled.map((target) => peer.connect({ ...target, background: true })))
    })
    // Its contacts cannot dial it after they restart, so it tries them again soon.
    peer.onDisconnect((id) => {
      if (!nodes.has(id) || reachabilityOf(host) !== 'lan' || peer.isConnected(id)) return
      for (const wait of REDIAL_MS) tasks.later(`redial ${wait}`, wait, async () => reconnect())
    })
    onCard = () => {
      publish()
      reconnect()
    }
    peer.onConnect((id) => {
      const servers = peer.dht.servers()
      if (!servers.includes(id)) return
      // A node that connects for the first time often becomes a contact moments later.
      if (!nodes.has(id)) tasks.later('friends', NEW_CONTACT_MS, async () => void (await findFriends()))
      nodes.set(id, true)
      const instance = instanceOfPeer(id)
      if (instance) delivery.retryNow(instance)
      if (servers.length <= FEW_PEERS) publish()
    })
    // libp2p reports no change of network interfaces, so the addresses are also polled.
    let announced: string | undefined
    peer.onAddresses(
      tasks.repeat('addresses', { everyMs: 30_000 }, async () => {
        const current = [...shortAddresses(host), ...peer.publicAddresses()].join()
        if (current === announced) return
        announced = current
        delivery.addressesChanged()
        delivery.retryNow()
      }),
    )
  })
}
