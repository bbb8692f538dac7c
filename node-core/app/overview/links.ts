/** The lines of the Network page's picture. Invariant: it only reads, and gives out no friend's times or addresses. */
import type { ContextWith } from '../../base/feature.ts'
import type { Api } from '../../contract/api/index.ts'
import { type Link, type Links, MAX_PICTURED } from '../../contract/api/overview.ts'
import type { Did } from '../../contract/ids.ts'
import { type Call, decoded, type Handlers } from '../../contract/method.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { ActorId, Paths } from '../../network/delivery/index.ts'
import { following } from '../../social/people/collections.ts'
import type { Sync } from '../sync.ts'

export interface LinkDeps {
  readonly handlers: Pick<Handlers<Api>, 'computers.list' | 'devices.list' | 'network.peers'>
  readonly delivery: { readonly paths: Paths; waitingFor(account: Did): Promise<Map<ActorId, 'here' | 'mailbox'>> }
  readonly sync: Pick<Sync, 'connectionTo'>
  /** When each of the account's phones and browsers last made a request. */
  lastRequests(account: Did): readonly { readonly device: Did; readonly time: number }[]
  /** Never asks the person's node. */
  storedName(account: Did, id: string): Promise<string>
}

/** A phone counts as connected for this long after its last request. */
const CONNECTED_MS = 60_000

type Line = Omit<Link, 'name'>
/** Ranks lines with a waiting delivery first, and open connections second. */
const rankOf = ({ waiting, connected, path }: Line): number => (waiting ? 0 : connected ? 1 : path ? 2 : 3)
const pictured = <T extends Line>(all: readonly T[]): T[] => all.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, MAX_PICTURED)
/** Entries are shown by name, so that they stay in place when their state changes. */
const byName = (a: Link, b: Link): number => a.name.localeCompare(b.name)

export async function readLinks(
  { clock, records }: ContextWith<'clock' | 'records'>,
  { handlers, delivery, sync, lastRequests, storedName }: LinkDeps,
  call: Call<Api['overview.links']>,
): Promise<Links> {
  const { account } = call
  const peers = decoded(await handlers['network.peers']({}, call)).items
  /** A relayed connection often stays open beside the direct one that replaced it. */
  function pathOver(connections: typeof peers): Line['path'] {
    if (connections.length === 0) return null
    return connections.every(({ path }) => path === 'relay') ? 'relay' : 'direct'
  }

  async function devices(): Promise<Links['devices']> {
    const { items } = decoded(await handlers['devices.list']({}, call))
    const others = items.filter(({ state, current }) => state === 'active' && !current)
    const computers = others.length > 0 ? decoded(await handlers['computers.list']({}, call)).items : []
    const recent = lastRequests(account).filter(({ time }) => time > clock.now() - CONNECTED_MS)
    return others.map(({ did: id, name, kind }) => {
      const { instance, lastHeard, upToDate } = computers.find((computer) => computer.id === id) ?? {}
      const isComputer = kind === 'desktop' || kind === 'server'
      const connected = isComputer ? sync.connectionTo(account, id).state === 'up' : recent.some(({ device }) => device === id)
      const overPeer = instance ? pathOver(peers.filter((peer) => peer.id === peerIdOf(instance))) : null
      const path = connected ? (overPeer ?? 'direct') : lastHeard ? 'mail' : null
      return { id, name, kind, connected, path, waiting: !connected && upToDate === false ? 'mailbox' : null }
    })
  }

  async function friends(): Promise<(Line & { id: string })[]> {
    const own = records(account)
    const ids = await own.cached([following], 'followed ids', async () => (await own.all(following)).map(({ key }) => key))
    const waiting = await delivery.waitingFor(account)
    const byContact = Map.groupBy(
      peers.flatMap((peer) => peer.contacts.map((contact) => ({ ...peer, contact }))),
      ({ contact }): string => contact,
    )
    return ids.map((id) => {
      const current = pathOver(byContact.get(id) ?? [])
      const path = current ?? delivery.paths.lastTo(account, id) ?? null
      return { id, connected: current !== null, path, waiting: waiting.get(id) ?? null }
    })
  }

  const [allDevices, allFriends] = [await devices(), await friends()]
  const named = pictured(allFriends).map(async (friend) => ({ ...friend, name: await storedName(account, friend.id) }))
  return {
    devices: pictured(allDevices).sort(byName),
    friends: (await Promise.all(named)).sort(byName),
    more: { devices: Math.max(0, allDevices.length - MAX_PICTURED), friends: Math.max(0, allFriends.length - MAX_PICTURED) },
  }
}
