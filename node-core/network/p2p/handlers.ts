/** Handlers for `contract/api/network.ts`. */
import { type NetworkStatus, type network, type RelayStatus, TOR_ONLY_REFUSAL } from '../../contract/api/network.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import { peerUrlOf } from '../../contract/peer-url.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { TransportHost } from '../delivery/index.ts'
import { shortAddresses } from './delivery-link.ts'
import { diagnose } from './diagnosis.ts'
import type { PeerHost } from './host.ts'
import { reachabilityOf, reachOf } from './reach.ts'
import { activeRelays, modeOf, type PeerSettings } from './settings.ts'

interface NetworkDeps {
  readonly host: PeerHost
  readonly delivery: Pick<TransportHost, 'contacts' | 'publicUrl'>
  /** The account that may change settings for the whole node. */
  readonly owner: Did
  relays(): RelayStatus[]
  /** Whether the account is connected to a mailbox on a chatmail relay. */
  hasMailbox(account: Did): boolean
  saveSettings(changes: Partial<PeerSettings>): Promise<void>
  applySettings(changes: Partial<PeerSettings>): Promise<void>
}

export function networkHandlers({
  host,
  delivery,
  owner,
  relays,
  hasMailbox,
  saveSettings,
  applySettings,
}: NetworkDeps): Handlers<typeof network> {
  let torOnlyAtNextStart = host.settings().torOnly

  async function status(): Promise<NetworkStatus> {
    const peer = await host.settled()
    const settings = host.settings()
    const mode = modeOf(settings)
    const connections = peer?.connections() ?? []
    const failure = host.failure()
    const facts = {
      mode,
      state: host.state(),
      reachability: reachabilityOf(host),
      peers: connections.length,
      relays: relays(),
    }
    return {
      ...facts,
      chosen: settings.network !== undefined || mode === 'manual' || settings.torOnly,
      peerId: host.id,
      addresses: peer?.addresses() ?? [],
      peerUrl: peer
        ? peerUrlOf(host.id, [...shortAddresses(host), ...activeRelays(settings).map((relay) => `${relay}/p2p-circuit`)])
        : null,
      reach: hasMailbox(owner) ? 'internet' : reachOf(host, delivery.publicUrl()),
      ipfs: settings.ipfs,
      publicStun: settings.publicStun,
      portMapping: settings.portMapping,
      helpFriends: settings.helpFriends,
      listed: settings.listed,
      torOnly: settings.torOnly,
      torOnlyAtNextStart,
      diagnosis: diagnose({
        ...facts,
        torOnly: settings.torOnly,
        ipfs: settings.ipfs,
        hasMailbox: hasMailbox(owner),
        ipfsUnreachable: peer?.isIpfsUnreachable() ?? false,
        relayedPeers: connections.filter(({ path }) => path === 'relay').length,
        missingTransports: peer?.missingTransports ?? [],
        failure: isVivimError(failure) ? failure.message : 'The peer could not start.',
      }),
    }
  }

  return {
    'network.status': status,
    async 'network.peers'(_, { account, caller }) {
      const contacts = Map.groupBy(await delivery.contacts(account), ({ instance }) => peerIdOf(instance))
      const relayIds = new Set(host.settings().relays.map((address) => targetOf(address).id))
      const peers = (host.current()?.connections() ?? []).map((connection) => ({
        ...connection,
        isRelay: relayIds.has(connection.id),
        contacts: contacts.get(connection.id)?.map((contact) => contact.account) ?? [],
      }))
      const seesAll = caller === 'local' || account === owner
      return { items: peers.filter((peer) => seesAll || peer.isRelay || peer.contacts.length > 0), next: null }
    },
    async 'network.configure'({ mode, relays, torOnly, ...switches }, { account, caller }) {
      if (caller !== 'local' && account !== owner)
        throw new VivimError('forbidden', 'Only the node’s owner can change its network.')
      if (host.settings().torOnly && mode && mode !== 'off') throw new VivimError('bad-request', TOR_ONLY_REFUSAL)
      if (torOnly !== undefined) {
        // Connections that are already open would stay outside Tor, so the change waits for a restart.
        await saveSettings({ torOnly })
        torOnlyAtNextStart = torOnly
      }
      const changes: Partial<PeerSettings> = {
        ...(mode === undefined ? {} : { network: mode }),
        ...(relays === undefined ? {} : { relays: [...new Set(relays)] }),
        ...Object.fromEntries(Object.entries(switches).filter(([, value]) => value !== undefined)),
      }
      if (Object.keys(changes).length === 0) return await status()
      await applySettings(changes)
      return await status()
    },
  }
}
