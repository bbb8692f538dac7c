/** Wires the libp2p peer into a node. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import { changeSettings } from '../../config/change-settings.ts'
import type { network } from '../../contract/api/network.ts'
import { browserProtocol } from '../../contract/http/framed-http.ts'
import type { TransportHost } from '../../network/delivery/index.ts'
import type { Mail } from '../../network/mail/index.ts'
import { type BlobTransfer, createBlobTransfer } from '../../network/p2p/blob-transfer.ts'
import { linkDelivery } from '../../network/p2p/delivery-link.ts'
import { networkHandlers } from '../../network/p2p/handlers.ts'
import type { PeerHost } from '../../network/p2p/host.ts'
import { knownPeersStore } from '../../network/p2p/known-peers.ts'
import { handleLimited } from '../../network/p2p/rpc.ts'
import { modeOf, type PeerSettings } from '../../network/p2p/settings.ts'
import { createRelayClient } from '../../network/relay/client.ts'
import { createCleanupStack } from '../cleanup.ts'
import { openRelayServices } from './relay.ts'

export interface P2p extends Feature<typeof network> {
  readonly transfer: BlobTransfer
  /** Stores the settings, and restarts the peer with them. */
  applySettings(changes: Partial<PeerSettings>): Promise<void>
}

interface P2pDeps {
  delivery: Pick<
    TransportHost,
    | 'addTransport'
    | 'addressesChanged'
    | 'card'
    | 'contact'
    | 'contacts'
    | 'isHome'
    | 'mode'
    | 'noteTime'
    | 'onCard'
    | 'publicUrl'
    | 'receive'
    | 'retryNow'
    | 'setMode'
  >
  host: PeerHost
  mail: Pick<Mail, 'isReady' | 'review'>
}

export function createP2p(
  context: ContextWith<
    'accounts' | 'after' | 'blobs' | 'clock' | 'config' | 'failed' | 'host' | 'instance' | 'random' | 'scheduler' | 'storage'
  >,
  { delivery, host, mail }: P2pDeps,
): P2p {
  const { config } = context
  const closing = createCleanupStack(context.failed('closing the relay'))
  if (modeOf(config) === 'manual' && delivery.mode() === 'off') delivery.setMode('lan')
  linkDelivery(context, host, delivery)
  const relays = createRelayClient(context, host, delivery)
  // A hosted user's contact could otherwise use this node to probe the operator's network.
  const isPersonal = (): boolean =>
    config.databaseUrl === undefined && context.accounts().every(({ did }) => did === context.host.first)
  const knownPeers = knownPeersStore(context)
  host.configure(() => ({ dialsSubnets: isPersonal, knownPeers }))

  const saveSettings = (changes: Partial<PeerSettings>): Promise<void> => changeSettings(config.dataDirectory, changes)
  async function applySettings(changes: Partial<PeerSettings>): Promise<void> {
    await saveSettings(changes)
    const restarted = host.reconfigure(changes)
    if (changes.network) delivery.setMode(changes.network)
    await Promise.all([restarted, mail.review()])
    delivery.addressesChanged()
  }
  return {
    applySettings,
    transfer: createBlobTransfer(context, host, delivery),
    handlers: networkHandlers({
      host,
      delivery,
      owner: context.host.first,
      relays: relays.status,
      hasMailbox: mail.isReady,
      saveSettings,
      applySettings,
    }),
    async start({ acceptBrowser }) {
      host.use((peer) => handleLimited(peer, browserProtocol, acceptBrowser))
      if (config.roles.includes('relay')) host.use(await openRelayServices(context, closing))
      void host.start()
    },
    startSync: host.allowDialling,
    async stop() {
      await host.stop()
      await closing.close()
    },
  }
}
