/** What the peer remembers across restarts, so that it depends on no bootstrap peer and keeps its addresses. */
import type { Connection } from '@libp2p/interface'
import { LRUCache } from 'lru-cache'
import type { KnownPeers, PeerOptions, PeerTarget } from '../../ports/p2p.ts'

const SAVE_MS = 10_000
const MAX_SERVERS = 48
const MAX_LAST_ADDRESSES = 512

export interface PeerMemory {
  /** The public relay of each slot, or an empty string. `keepPublicRelays` changes it in place. */
  readonly relays: string[]
  /** The address at which each peer was last dialled successfully. */
  readonly lastAddresses: LRUCache<string, string>
  isFriend(id: string): boolean
  setFriends(friends: readonly PeerTarget[]): void
  /** Addresses that may lead into the IPFS network: own relays, friends' relays, and servers that worked. */
  entryPoints(): string[]
  /** Saves every change until `stopped` aborts. Resolves after the last save. */
  keepSaved(servers: () => Connection[], stopped: AbortSignal): Promise<void>
}

/** A connection's remote address, ending in the peer id. */
export const addressOf = ({ remoteAddr, remotePeer }: Connection): string =>
  `${remoteAddr}`.endsWith(`/p2p/${remotePeer}`) ? `${remoteAddr}` : `${remoteAddr}/p2p/${remotePeer}`

export async function loadPeerMemory(store: PeerOptions['knownPeers']): Promise<PeerMemory> {
  const loaded = await store?.load()
  const relays = [...(loaded?.relays ?? [])]
  const servers = new LRUCache<string, true>({ max: MAX_SERVERS })
  const lastAddresses = new LRUCache<string, string>({ max: MAX_LAST_ADDRESSES })
  for (const address of loaded?.servers ?? []) servers.set(address, true)
  for (const [id, address] of loaded?.friends ?? []) lastAddresses.set(id, address)
  let friends = new Set(lastAddresses.keys())
  let friendsRelays: string[] = []

  const snapshot = (): KnownPeers => ({
    relays: [...relays],
    servers: [...servers.keys()].sort(),
    friends: [...lastAddresses.entries()].filter(([id]) => friends.has(id)).sort(),
  })

  return {
    relays,
    lastAddresses,
    isFriend: (id) => friends.has(id),
    setFriends(targets) {
      friends = new Set(targets.map(({ id }) => id))
      friendsRelays = targets
        .flatMap(({ addresses = [] }) => addresses)
        .flatMap((address) => /^(.+\/p2p\/\w+)\/p2p-circuit/.exec(address)?.[1] ?? [])
    },
    entryPoints: () => [...new Set([...relays.filter(Boolean), ...servers.keys(), ...friendsRelays])],
    async keepSaved(connectedServers, stopped) {
      let saved = JSON.stringify(snapshot())
      let saving = Promise.resolve()
      function save(): void {
        // The port of an incoming connection cannot be dialled.
        for (const connection of connectedServers())
          if (connection.direction === 'outbound') servers.set(addressOf(connection), true)
        const known = snapshot()
        if (JSON.stringify(known) === saved) return
        saved = JSON.stringify(known)
        saving = saving.then(() => store?.save(known))
      }
      const timer = setInterval(save, SAVE_MS).unref()
      await new Promise((resolve) => stopped.addEventListener('abort', () => resolve(save())))
      clearInterval(timer)
      await saving
    },
  }
}
