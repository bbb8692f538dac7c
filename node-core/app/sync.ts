/** Wires up sync with the user's other nodes and devices. */

import { listDevices } from '../account/devices/listing.ts'
import { repeatRevocations } from '../account/devices/repeat-revocations.ts'
import { rootKeyOf } from '../account/identity/accounts.ts'
import { createAcknowledged } from '../account/sync/acknowledged.ts'
import { createClocks } from '../account/sync/clocks.ts'
import { createConnections } from '../account/sync/connections.ts'
import { createBackfiller } from '../account/sync/fill.ts'
import { syncHandlers } from '../account/sync/handlers.ts'
import type { HostAuthorization } from '../account/sync/host.ts'
import { syncChannel } from '../account/sync/live.ts'
import { createNodeLinks } from '../account/sync/node-links.ts'
import { type NodeDeps, nodeHandlers } from '../account/sync/nodes/handlers.ts'
import { createPartialLog } from '../account/sync/partial-log.ts'
import { createReplication } from '../account/sync/replication.ts'
import { createStalledDevices } from '../account/sync/stalled-devices.ts'
import { streamHandlers } from '../account/sync/stream.ts'
import type { Proxies } from '../adapters/web/proxies.ts'
import type { OpenAccount } from '../base/accounts.ts'
import type { Listeners } from '../base/feature.ts'
import type { Did } from '../contract/ids.ts'
import { everything } from '../contract/owner-scope.ts'
import { awaitedFiles } from '../library/conversations/files/awaited-files.ts'
import { createScopes } from '../library/conversations/scopes.ts'
import { readAuthorityEvents } from '../log/stored-authority.ts'
import type { PeerHost } from '../network/p2p/index.ts'
import type { Blobs } from '../ports/blobs.ts'
import type { ReplicationChannel } from '../ports/live.ts'
import type { MailNetwork } from '../ports/mail.ts'
import type { LibraryFeature } from './library.ts'
import { serveSync, syncPeers } from './network/peer-sync.ts'
import type { StoreWith } from './storage/store.ts'

interface SyncDeps {
  blobs: Blobs
  library: Pick<LibraryFeature, 'remake'>
  host: Pick<PeerHost, 'peer' | 'current' | 'use'>
  proxies: Proxies
  mail: MailNetwork
}
export type Sync = ReturnType<typeof createSync>

export function createSync(
  store: StoreWith<
    | 'accept'
    | 'accountAt'
    | 'accountDeps'
    | 'accountOf'
    | 'after'
    | 'append'
    | 'clock'
    | 'config'
    | 'failed'
    | 'keychain'
    | 'keysOf'
    | 'logger'
    | 'random'
    | 'reader'
    | 'wakeups'
    | 'workPolicy'
    | 'write'
    | 'writer'
  >,
  { blobs, library: { remake }, host, proxies, mail }: SyncDeps,
) {
  const { reader, writer, keysOf, accountOf, random, clock, write, accept, after, wakeups } = store
  const files = awaitedFiles({ reader, keysOf, writer })
  const backfiller = createBackfiller({ reader, keysOf, blobs, files, random, writer })
  const acknowledged = createAcknowledged({ reader, clock, write })
  const clocks = createClocks({
    reader,
    clock,
    async redate(account, latest) {
      const count = await writer.redate(account, latest)
      if (count === 0) return 0
      store.logger.info({ account, count }, 're-signed events with future timestamps')
      remake(account).catch(store.failed('rebuilding after timestamp repair'))
      return count
    },
    async onAhead(account, now) {
      const root = await rootKeyOf(store, store.accountAt(account))
      if (root) await repeatRevocations(store, store.accountAt(account), root, now)
    },
  })
  const forkListeners: ((account: number, by: Did) => void)[] = []
  const channels: ReplicationChannel[] = []
  const authorizationOf = async (account: number, device: Did): Promise<HostAuthorization> => {
    const authorityEvents = await readAuthorityEvents(reader, account, keysOf(account).sealer)
    const found = listDevices(store.accountAt(account).did, authorityEvents).devices.get(device)
    return found && (found.revoked ? 'revoked' : 'authorized')
  }
  const peers = syncPeers(host, proxies)
  const following = createReplication({
    reader,
    keysOf,
    clock,
    clocks,
    random,
    write,
    accept,
    backfiller,
    after,
    changed: wakeups.next,
    workPolicy: store.workPolicy,
    peers,
    channels,
    onForked: (account, by) => {
      for (const listener of forkListeners) listener(account, by)
    },
    authorizationOf,
    onSynced: acknowledged.note,
    onError: store.failed('replicating'),
  })
  const scopes = createScopes({ reader, keysOf })
  const stalled = createStalledDevices()
  const connections = createConnections(clock, following.followed)
  let onlySyncs = false
  const nodeLinks = createNodeLinks({
    didOf: (account) => store.accountAt(account).did,
    onlySyncs: () => onlySyncs,
    onHello: (account, ...greeting) => connections.greeted(accountOf(account).id, ...greeting),
  })
  channels.push(nodeLinks.outgoing)
  const syncing = syncHandlers({
    stalled,
    version: store.config.version,
    connections,
    reader,
    keysOf,
    accountOf,
    backfiller,
    scopes,
    acknowledged,
    clocks,
    accept,
  })
  const news = { reader, keysOf, accountOf, scopes, changed: wakeups.next, lacking: backfiller.count }
  const { keychain, accountDeps, config } = store
  const mailbox = { network: mail, clock, random, seed: random(32), isNew: false }
  let usedLink: string | undefined
  return {
    /** The latest link with which this node has asked another computer by mail. */
    usedLink: () => usedLink,
    acknowledged,
    stalled,
    clocks,
    following,
    nodeLinks,
    scopes,
    partialLog: createPartialLog({ reader, keysOf, accountOf, accept, backfiller, clocks, files, blobs }),
    connectionTo: (account: Did, device: Did) => connections.to(accountOf(account).id, device),
    lacking: backfiller.count,
    tasks: [{ stop: () => acknowledged.close() }, { stop: () => following.close() }],
    idle: following.idle,
    start: ({ acceptPeer }: Listeners) => serveSync(host, acceptPeer),
    startSync(): void {
      onlySyncs = true
    },
    openAccount: (account: OpenAccount) => following.start(account),
    async closeAccount({ id }: OpenAccount): Promise<void> {
      await following.stop(id)
      await acknowledged.forget(id)
    },
    /** Calls `listener` when another node reports that this device's chain has forked. */
    onForked: (listener: (account: number, by: Did) => void): void => void forkListeners.push(listener),
    /** Adds a live channel to future replication connections. */
    addChannel: (channel: ReplicationChannel): void => void channels.push(channel),
    channels: [
      nodeLinks.incoming,
      syncChannel({
        ...news,
        exchange: (request, { caller, signal }) =>
          syncing['sync.exchange'](request, { caller: 'session', ...caller, scope: everything, signal }),
        onError: store.failed('live sync'),
      }),
    ],
    handlers: { ...syncing, ...streamHandlers(news) },
    /** Creates the `nodes.*` handlers. Adding a node may replace this device's key, which the caller does in `reauthorized`. */
    nodeHandlers: (reauthorized: NodeDeps['reauthorized']) =>
      nodeHandlers({
        reader,
        keysOf,
        following,
        accountOf,
        keychain,
        clock,
        random,
        accept,
        authorizationOf,
        peers,
        after,
        device: accountDeps.device,
        reauthorized,
        async reachByMail(link, signal) {
          const target = await (await import('./pairing/target.ts')).reachByMail(link, mailbox, signal)
          usedLink = link
          if (link !== config.join || config.mail) return target
          // A node that started from the recovery phrase has no network yet.
          const { connectLike } = await import('./pairing/first-copy.ts')
          return { ...target, onAccepted: () => connectLike(config.dataDirectory, target.details()) }
        },
      }),
  }
}
