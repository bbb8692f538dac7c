/** The first features: the library, the account's devices and the network. `features.ts` has the whole list. */

import type { NodeKey } from '../account/sessions/tokens.ts'
import type { Proxies } from '../adapters/web/proxies.ts'
import type { FeatureHooks } from '../base/feature.ts'
import { smallBlobsMigration } from '../base/files/tables.ts'
import type { ScopeOf } from '../contract/scope.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'
import { outdatedMigration } from '../library/conversations/projection/outdated.ts'
import { reindexMigration, replayMigration } from '../library/conversations/projection/upgrade.ts'
import { importedSessionsMigration } from '../library/imports/tables.ts'
import { lastingMigration, streamsMigration } from '../network/delivery/tables.ts'
import { pickupMigration } from '../network/pickup/tables.ts'
import type { Blobs } from '../ports/blobs.ts'
import type { CleanupStack } from './cleanup.ts'
import { featureList } from './feature-list.ts'
import type { Outbound } from './network/outbound.ts'
import type { NodeUrls } from './network/reachable-addresses.ts'
import type { Accounts } from './storage/accounts.ts'
import type { OpenedStore } from './storage/store.ts'

/** The parts of the node that exist before any feature. */
export interface Core {
  readonly store: OpenedStore
  /** Unlike the context's blobs, these are not counted against a quota. */
  readonly blobs: Blobs
  readonly nodeKey: NodeKey
  readonly accounts: Accounts
  readonly outbound: Outbound
  readonly proxies: Proxies
  readonly urls: NodeUrls
  readonly closing: CleanupStack
  readonly hooks: FeatureHooks[]
  /** Usable once all features are created. */
  dispatch(): Dispatch
  /** Like `dispatch`. */
  readonly scopeOf: ScopeOf
}

export const networkFeatures = featureList<Core>()
  .add('library', {
    tables: { 19: smallBlobsMigration, 22: reindexMigration + replayMigration, 23: outdatedMigration },
    hosted: ['conversations', 'messages', 'units', 'facets', 'library', 'tags', 'search', 'blobs', 'events'],
    create: async (context, { store, blobs }) => (await import('./library.ts')).createLibraryFeature(store, blobs, context),
  })
  .add('imports', {
    hosted: ['upload', 'upload-files', 'list', 'get', 'report', 'cancel', 'resume', 'undo', 'events'].map(
      (verb) => `imports.${verb}`,
    ),
    tables: { 22: importedSessionsMigration },
    create: async (_, { store, blobs, library }) => (await import('./imports.ts')).createImports(store, { blobs, library }),
  })
  .add('repair', {
    async create(context, { library: { library } }) {
      const { hooks, now } = (await import('../library/imports/repair.ts')).createRepair(context, library)
      return { ...hooks, now }
    },
  })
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
    create: async (_, { store, library, sync, urls, nodeKey, closing }) =>
      (await import('./devices.ts')).createDevices(store, { library, sync, urls, nodeKey, closing }),
  })
  .add('notes', {
    hosted: ['notes'],
    create: async (_, { store, library, sync, devices, scopeOf }) =>
      (await import('./notes.ts')).createNotes(store, { library, sync, devices, scopeOf }),
  })
  .add('cluster', {
    async create({ metrics }, { store, imports, sync, devices, accounts, closing }) {
      const deps = { store, imports, sync, devices, host: accounts, metrics }
      return { member: store.cluster && (await import('./cluster/cluster.ts')).createCluster(store.cluster, deps, closing) }
    },
  })
  .add('backups', {
    hosted: ['backups.get'],
    async create({ blobs, failed }, { store }) {
      const { createBackups } = await import('../account/backup/handlers.ts')
      const clustered = store.cluster !== undefined
      const { handlers, close } = await createBackups(store, { clustered, blobs, onError: failed('backing up') })
      return { handlers, stop: close }
    },
  })
  .add('upgradeCopies', {
    hosted: ['upgrade-copies.list'],
    create: async (context) => (await import('./storage/upgrade-copies.ts')).createUpgradeCopies(context),
  })
  .add('delivery', {
    hosted: ['delivery.status', 'delivery.retry', 'delivery.set-home'],
    tables: { 18: streamsMigration, 20: lastingMigration },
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
    async create(context, { delivery, mail, library: { library }, sync: { partialLog: log, scopes, connectionTo } }) {
      const { createComputers } = await import('../network/computers/computers.ts')
      return createComputers(context, { delivery, mail: mail.computers, library, log, scopes, connectionTo })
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
    async create({ instance }, { store, outbound: { mail }, dispatch }) {
      const { createAccountReplacement } = await import('./pairing/replace-account.ts')
      return createAccountReplacement(store, { mail, instance: instance.did, dispatch })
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
  .add('connection', {
    async create(context, { peer: { host }, p2p, mail, tunnel, devices: { lan } }) {
      const { createConnection } = await import('./network/connection.ts')
      return createConnection(context, {
        host,
        network: p2p.handlers['network.status'],
        mail: mail.handlers['mail.status'],
        tunnel,
        lan,
      })
    },
  })
  .add('networkCheck', {
    async create(context, { delivery, mail, peer: { host } }) {
      const { createNetworkCheck } = await import('../network/check/check.ts')
      const { stunAnswers } = await import('../adapters/stun.ts')
      return createNetworkCheck(context, { delivery, host, mail, stunAnswers })
    },
  })
