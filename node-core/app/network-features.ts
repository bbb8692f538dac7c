/** The features of the account's devices and the network, which follow those of the library. `features.ts` has the whole list. */

import type { NodeKey } from '../account/sessions/tokens.ts'
import type { Proxies } from '../adapters/web/proxies.ts'
import type { ScopeOf } from '../contract/scope.ts'
import { farewellsMigration, lastingMigration, periodKeysMigration, streamsMigration } from '../network/delivery/tables.ts'
import { pickupMigration } from '../network/pickup/tables.ts'
import { featureList } from './feature-list.ts'
import type { libraryFeatures } from './library-features.ts'
import type { Outbound } from './network/outbound.ts'
import type { NodeUrls } from './network/reachable-addresses.ts'
import type { Accounts } from './storage/accounts.ts'

type LibraryServices = Awaited<ReturnType<typeof libraryFeatures.create>>['services']

/** The library's features, and the parts of the node that only the others need. */
export interface Core extends Omit<LibraryServices, 'later'> {
  readonly nodeKey: NodeKey
  readonly accounts: Accounts
  readonly outbound: Outbound
  readonly proxies: Proxies
  readonly urls: NodeUrls
  readonly scopeOf: ScopeOf
  /** The built UI's folder. */
  readonly page: string | undefined
}

export const networkFeatures = featureList<Core>()
  .add('peer', {
    create: async (context) => ({ host: (await import('./network/relay.ts')).createHost(context) }),
  })
  .add('sync', {
    hosted: ['sync'],
    create: async (_, { store, blobs, library, peer, proxies, outbound: { mail } }) =>
      (await import('./sync.ts')).createSync(store, { blobs, library, host: peer.host, proxies, mail }),
  })
  .add('devices', {
    hosted: ['auth', 'sessions', 'links', 'devices'],
    create: async (context, { store, library, sync, urls, nodeKey, closing }) =>
      (await import('./devices.ts')).createDevices(store, { context, library, sync, urls, nodeKey, closing }),
  })
  .add('notes', {
    hosted: ['notes'],
    create: async (_, { store, library, sync, devices, scopeOf }) =>
      (await import('./notes.ts')).createNotes(store, { library, sync, devices, scopeOf }),
  })
  .add('copies', {
    create: async (_, { library, notes }) => ({
      handlers: (await import('../library/conversations/copies.ts')).copyHandlers({ ...library.handlers, ...notes.handlers }),
    }),
  })
  .add('cluster', {
    async create({ metrics }, { store, imports, sync, devices, accounts, closing }) {
      const deps = { store, imports, sync, devices, host: accounts, metrics }
      return { member: store.cluster && (await import('./cluster/cluster.ts')).createCluster(store.cluster, deps, closing) }
    },
  })
  .add('delivery', {
    hosted: ['delivery.status', 'delivery.retry', 'delivery.set-home'],
    tables: { 18: streamsMigration, 20: lastingMigration, 27: farewellsMigration, 28: periodKeysMigration },
    create: async (context, { cluster, outbound }) =>
      (await import('../network/delivery/delivery.ts')).createDelivery(context, cluster.member?.outbound(outbound) ?? outbound),
  })
  .add('hosting', {
    hosted: ['hosting.role', 'hosting.leave'],
    create: async (context, { delivery, devices }) =>
      (await import('../operations/hosting/hosting.ts')).createHosting(context, { delivery, sessions: devices.sessions }),
  })
  // Before the other transports, because it knows at once whether a node is connected.
  .add('pickupHost', {
    tables: { 21: pickupMigration },
    create: async (context, { delivery }) => (await import('../network/pickup/host.ts')).createPickupHost(context, delivery),
  })
  .add('mail', {
    hosted: ['mail.status'],
    async create(context, { delivery, peer: { host }, outbound, store }) {
      const { grantKeysOf } = await import('../account/identity/accounts.ts')
      const { createMail } = await import('../network/mail/mail.ts')
      const { changeSettings } = await import('../config/change-settings.ts')
      return createMail(context, {
        delivery,
        host,
        network: outbound.mail,
        grantKeysOf: (device) => grantKeysOf(store, device),
        saveSettings: (changes) => changeSettings(context.config.dataDirectory, changes),
      })
    },
  })
  .add('computers', {
    hosted: ['computers'],
    async create(
      context,
      { delivery, mail, library: { library }, sync: { partialLog: log, scopes, connectionTo, following, lacking } },
    ) {
      const { createComputers } = await import('../network/computers/computers.ts')
      return createComputers(context, {
        delivery,
        mail: mail.computers,
        library,
        log,
        scopes,
        connectionTo,
        followed: following.followed,
        lacking,
      })
    },
  })
  // Before invites, which reject every introduction that is not theirs.
  .add('pairing', {
    hosted: ['pairings'],
    create: async (context, { delivery, mail, computers, sync, devices, peer: { host }, dispatch }) =>
      (await import('./pairing/by-mail.ts')).createPairingByMail(context, {
        delivery,
        mail,
        computers,
        sync,
        devices,
        host,
        dispatch,
      }),
  })
  .add('replacement', {
    async create({ instance }, { store, outbound: { mail }, dispatch, stageRestore }) {
      const { createAccountReplacement } = await import('./pairing/replace-account.ts')
      return createAccountReplacement(store, { mail, instance: instance.did, dispatch, stageRestore })
    },
  })
  .add('p2p', {
    hosted: ['network.status', 'network.peers'],
    create: async (context, { delivery, mail, peer }) =>
      (await import('./network/p2p.ts')).createP2p(context, { delivery, mail, host: peer.host }),
  })
  .add('tunnel', {
    create: async (context, { delivery, peer, outbound }) =>
      (await import('./network/tunnel.ts')).createNodeTunnel(context, { delivery, host: peer.host, outbound }),
  })
  .add('homeAddresses', {
    create: async (context, { delivery, tunnel, peer: { host }, sync: { following } }) =>
      (await import('../network/computers/addresses.ts')).createHomeAddresses(context, {
        delivery,
        tunnel,
        host,
        setRoutes: (account, routes) => following.setRoutes(context.accountOf(account), routes),
      }),
  })
  .add('connection', {
    async create(context, { peer: { host }, p2p, mail, tunnel, devices: { lan, reached } }) {
      const { createConnection } = await import('./network/connection.ts')
      return createConnection(context, {
        host,
        network: p2p.handlers['network.status'],
        mail: mail.handlers['mail.status'],
        tunnel,
        lan,
        addresses: () => reached().addresses,
      })
    },
  })
  .add('networkCheck', {
    async create(context, { delivery, mail, peer: { host } }) {
      const { createNetworkCheck } = await import('../network/check/check.ts')
      const { stunAnswers } = await import('../adapters/stun.ts')
      const { isLocalNetworkDenied } = await import('../adapters/local-network.ts')
      return createNetworkCheck(context, { delivery, host, mail, stunAnswers, isLocalNetworkDenied })
    },
  })
