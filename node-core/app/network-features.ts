/** The features of the account's devices and the network, which follow those of the library. `features.ts` has the whole list. */

import { grantKeysOf } from '../account/identity/accounts.ts'
import type { NodeKey } from '../account/sign-ins/tokens.ts'
import { isLocalNetworkDenied } from '../adapters/local-network.ts'
import { stunAnswers } from '../adapters/stun.ts'
import type { Proxies } from '../adapters/web/proxies.ts'
import { changeSettings } from '../config/change-settings.ts'
import type { ScopeOf } from '../contract/scope.ts'
import { copyHandlers } from '../library/conversations/copies.ts'
import { createNetworkCheck } from '../network/check/check.ts'
import { createHomeAddresses } from '../network/computers/addresses.ts'
import { createComputers } from '../network/computers/computers.ts'
import { createDelivery } from '../network/delivery/delivery.ts'
import { createMail } from '../network/mail/mail.ts'
import { createPickupHost } from '../network/pickup/host.ts'
import { createHosting } from '../operations/hosting/hosting.ts'
import { createDevices } from './devices.ts'
import { featureList } from './feature-list.ts'
import type { libraryFeatures } from './library-features.ts'
import { createConnection } from './network/connection.ts'
import type { Outbound } from './network/outbound.ts'
import { createP2p } from './network/p2p.ts'
import type { NodeUrls } from './network/reachable-addresses.ts'
import { createHost } from './network/relay.ts'
import { createNodeTunnel } from './network/tunnel.ts'
import { createNotes } from './notes.ts'
import { createPairingByMail } from './pairing/by-mail.ts'
import { createAccountReplacement } from './pairing/replace-account.ts'
import type { Accounts } from './storage/accounts.ts'
import { createSync } from './sync.ts'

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
    create: (context) => ({ host: createHost(context) }),
  })
  .add('sync', {
    hosted: ['sync'],
    create: (_, { store, blobs, library, peer, proxies, outbound: { mail } }) =>
      createSync(store, { blobs, library, host: peer.host, proxies, mail }),
  })
  .add('devices', {
    hosted: ['auth', 'sessions', 'links', 'devices'],
    create: (context, { store, library, sync, urls, nodeKey, closing }) =>
      createDevices(store, { context, library, sync, urls, nodeKey, closing }),
  })
  .add('notes', {
    hosted: ['notes'],
    create: (_, { store, library, sync, devices, scopeOf }) => createNotes(store, { library, sync, devices, scopeOf }),
  })
  .add('copies', {
    create: (_, { library, notes }) => ({
      handlers: copyHandlers({ ...library.handlers, ...notes.handlers }),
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
    create: (context, { cluster, outbound }) => createDelivery(context, cluster.member?.outbound(outbound) ?? outbound),
  })
  .add('hosting', {
    hosted: ['hosting.role', 'hosting.leave'],
    create: (context, { delivery, devices }) => createHosting(context, { delivery, sessions: devices.sessions }),
  })
  // Before the other transports, because it knows at once whether a node is connected.
  .add('pickupHost', {
    create: (context, { delivery }) => createPickupHost(context, delivery),
  })
  .add('mail', {
    hosted: ['mail.status'],
    create: (context, { delivery, peer: { host }, outbound, store }) =>
      createMail(context, {
        delivery,
        host,
        network: outbound.mail,
        grantKeysOf: (device) => grantKeysOf(store, device),
        saveSettings: (changes) => changeSettings(context.config.dataDirectory, changes),
      }),
  })
  .add('computers', {
    hosted: ['computers'],
    create: (
      context,
      { delivery, mail, library: { library }, sync: { partialLog: log, scopes, connectionTo, following, lacking } },
    ) =>
      createComputers(context, {
        delivery,
        mail: mail.computers,
        library,
        log,
        scopes,
        connectionTo,
        followed: following.followed,
        lacking,
      }),
  })
  // Before invites, which reject every introduction that is not theirs.
  .add('pairing', {
    hosted: ['pairings'],
    create: (context, { delivery, mail, computers, sync, devices, peer: { host }, dispatch }) =>
      createPairingByMail(context, {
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
    create: ({ instance }, { store, outbound: { mail }, dispatch, stageRestore }) =>
      createAccountReplacement(store, { mail, instance: instance.did, dispatch, stageRestore }),
  })
  .add('p2p', {
    hosted: ['network.status', 'network.peers'],
    create: (context, { delivery, mail, peer }) => createP2p(context, { delivery, mail, host: peer.host }),
  })
  .add('tunnel', {
    create: (context, { delivery, peer, outbound }) => createNodeTunnel(context, { delivery, host: peer.host, outbound }),
  })
  .add('homeAddresses', {
    create: (context, { delivery, tunnel, peer: { host }, sync: { following } }) =>
      createHomeAddresses(context, {
        delivery,
        tunnel,
        host,
        setRoutes: (account, routes) => following.setRoutes(context.accountOf(account), routes),
      }),
  })
  .add('connection', {
    create: (context, { peer: { host }, p2p, mail, tunnel, devices: { lan, reached } }) =>
      createConnection(context, {
        host,
        network: p2p.handlers['network.status'],
        mail: mail.handlers['mail.status'],
        tunnel,
        lan,
        addresses: () => reached().addresses,
      }),
  })
  .add('networkCheck', {
    create: (context, { delivery, mail, peer: { host } }) =>
      createNetworkCheck(context, { delivery, host, mail, stunAnswers, isLocalNetworkDenied }),
  })
