/** Every feature of the node, each after the ones it uses. CONTRIBUTING.md explains how to add one. */

import type { NodeKey } from '../account/sessions/tokens.ts'
import type { Proxies } from '../adapters/web/proxies.ts'
import type { FeatureHooks } from '../base/feature.ts'
import { smallBlobsMigration } from '../base/files/tables.ts'
import type { Did } from '../contract/ids.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'
import { lastingMigration, streamsMigration } from '../network/delivery/tables.ts'
import { pickupMigration } from '../network/pickup/tables.ts'
import type { Blobs } from '../ports/blobs.ts'
import { deletedActorsMigration } from '../social/federation/tables.ts'
import { reconcileMigration } from '../social/reconcile/tables.ts'
import { socialSearchMigration } from '../social/search/tables.ts'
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
}

export const features = featureList<Core>()
  .add('library', {
    tables: { 19: smallBlobsMigration },
    hosted: ['conversations', 'messages', 'units', 'facets', 'library', 'tags', 'search', 'blobs', 'events'],
    create: async ({ host }, { store, blobs }) => (await import('./library.ts')).createLibraryFeature(store, blobs, host),
  })
  .add('imports', {
    hosted: ['upload', 'upload-files', 'list', 'get', 'report', 'cancel', 'resume', 'undo', 'events'].map(
      (verb) => `imports.${verb}`,
    ),
    create: async (_, { store, blobs, library }) => (await import('./imports.ts')).createImports(store, { blobs, library }),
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
    create: async (_, { store, library, sync, devices }) =>
      (await import('./notes.ts')).createNotes(store, { library, sync, devices }),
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
    async create(context, { delivery, mail, sync: { partialLog: log, scopes, connectionTo } }) {
      const { createComputers } = await import('../network/computers/computers.ts')
      return createComputers(context, { delivery, mail: mail.computers, log, scopes, connectionTo })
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
  .add('fediverse', {
    create: async (context, { delivery }) => (await import('../social/federation/index.ts')).createFediverse(context, delivery),
  })
  .add('profiles', {
    create: async (context, { delivery, fediverse }) =>
      (await import('../social/people/profiles.ts')).createProfiles(context, { delivery, fediverse }),
  })
  .add('notifications', {
    hosted: ['notifications'],
    create: async (context, { profiles }) =>
      (await import('../social/notifications/notifications.ts')).createNotifications(context, profiles),
  })
  .add('membership', {
    async create(context, { delivery, notifications }) {
      const { createMembership } = await import('../social/membership/membership.ts')
      return createMembership(context, { delivery, refresh: (account) => notifications.refresh(account, 'circles') })
    },
  })
  .add('reconcile', {
    hosted: ['reconcile'],
    tables: { 18: reconcileMigration },
    async create(context, { delivery, membership, profiles }) {
      const { createReconcile } = await import('../social/reconcile/reconcile.ts')

      return createReconcile(context, { delivery, person: profiles.directory.person, isBlocked: profiles.isBlocked, membership })
    },
  })
  .add('people', {
    hosted: ['profile', 'people', 'requests', 'reports'],
    create: async (context, { delivery, reconcile, notifications, profiles }) =>
      (await import('../social/people/people.ts')).createPeople(context, { delivery, reconcile, notifications, profiles }),
  })
  .add('circles', {
    hosted: ['circles', 'anonymous-posts'],
    async create(context, { delivery, membership, reconcile, people, notifications, peer: { host }, tunnel }) {
      const anonymousRoute = (await import('../network/relay/anonymous-route.ts')).createAnonymousRoute(
        context,
        host,
        tunnel.torRoute,
      )
      const { createCircles } = await import('../social/circles/circles.ts')
      return createCircles(context, { delivery, membership, reconcile, people, notifications, anonymousRoute, host })
    },
  })
  .add('invites', {
    hosted: ['invites', 'delivery.invite'],
    create: async (context, { delivery, mail, people, notifications, circles, reconcile, hosting, peer }) =>
      (await import('./network/invites.ts')).createInvitesFeature(context, {
        delivery,
        mail,
        people,
        circles,
        reconcile,
        notifications,
        hosting,
        host: peer.host,
      }),
  })
  .add('helping', {
    hosted: ['help-offers.list'],
    create: async (context, { delivery, people, peer: { host }, p2p: { applySettings } }) =>
      (await import('./network/helping.ts')).createHelping(context, { delivery, people, host, applySettings }),
  })
  .add('timeline', {
    create: async (context, { people }) => ({
      posts: (await import('../social/feed/timeline.ts')).createTimeline(context, people.keep),
    }),
  })
  .add('models', {
    hosted: ['models.list'],
    create: async (context, { hosting, outbound }) =>
      (await import('../social/redaction/model/models.ts')).createModels(context, { hosting, openWeb: outbound.hubClient }),
  })
  .add('sharing', {
    hosted: ['shares', 'posts', 'consents'],
    async create(
      context,
      {
        delivery,
        reconcile,
        hosting,
        people,
        notifications,
        circles,
        invites,
        p2p: { transfer },
        tunnel,
        library,
        notes,
        imports: { jobs },
        timeline: { posts },
        models: { readNames },
      },
    ) {
      const { createSharing } = await import('../social/sharing/sharing.ts')
      const reads = { ...library.handlers, ...notes.handlers }
      const { createIdentities } = await import('./identities.ts')
      return createSharing(context, {
        identityOf: createIdentities(context),
        delivery,
        reconcile,
        hosting,
        people,
        notifications,
        circles,
        transfer,
        tunnel,
        posts,
        readNames,
        library: reads,
        findSession: (await import('../library/agents/session-source.ts')).createSessionFinder(context, jobs),
        invites,
        invite: invites.handlers['delivery.invite'],
      })
    },
  })
  .add('messages', {
    hosted: ['chats', 'safety-numbers'],
    async create(context, { delivery, membership, reconcile, people, notifications, invites, sharing }) {
      const { createMessages } = await import('../social/messages/messages.ts')
      return createMessages(context, {
        delivery,
        membership,
        reconcile,
        people,
        notifications,
        invites,
        preview: sharing.handlers['shares.preview'],
      })
    },
  })
  .add('olderNodes', {
    async create(context, { delivery, membership, reconcile, people, circles, messages }) {
      const { supportOlderNodes } = await import('../social/older-nodes/older-nodes.ts')
      const steps = { relations: people.relationSteps, lists: circles.listSteps, chats: messages.chatSteps }
      return supportOlderNodes(context, { delivery, membership, reconcile, ...steps })
    },
  })
  .add('feed', {
    hosted: ['feed', 'retention.get'],
    async create(
      context,
      { delivery, reconcile, notifications, people, sharing, fediverse, timeline: { posts: timeline }, library },
    ) {
      const { createFeed } = await import('../social/feed/feed.ts')
      return createFeed(context, {
        delivery,
        reconcile,
        notifications,
        people,
        sharing,
        fediverse,
        timeline,
        library: library.library,
      })
    },
  })
  .add('socialSearch', {
    tables: { 18: socialSearchMigration },
    async create(context, { library, people, messages, feed }) {
      const { createSocialSearch } = await import('../social/search/social-search.ts')
      const { contactSearchSource } = await import('../social/people/search.ts')
      const sources = [contactSearchSource(people), messages.searchSource, ...feed.searchSources]
      return createSocialSearch(context, { sources, library: library.handlers })
    },
  })
  .add('presence', {
    hosted: ['presence'],
    create: async (context, { delivery, people, circles }) =>
      (await import('../social/presence/presence.ts')).createPresence(context, { delivery, people, circles }),
  })
  .add('meeting', {
    async create(context, { delivery, people, circles, messages: { hasChatWith }, mail, peer: { host } }) {
      const { createMeeting } = await import('../network/mail/meeting.ts')
      const { findIceServers } = await import('../network/turn/index.ts')
      const { isAcquaintance } = await import('../social/calls/acquaintance.ts')
      const iceServers = (account: Did) => findIceServers(context, host, account, mail.iceServers)
      const mayMeet = async (account: Did, who: Did) =>
        mail.isReady(account) && (await isAcquaintance({ people, circles, hasChatWith }, account, who))
      return { iceServers, ...createMeeting(context, { delivery, host, iceServers, mayMeet }) }
    },
  })
  .add('calls', {
    hosted: ['calls'],
    async create(context, { delivery, people, circles, notifications, presence, messages, meeting: { iceServers, meet } }) {
      const { createCalls } = await import('../social/calls/calls.ts')
      const { hasChatWith, logCall } = messages
      return createCalls(context, { delivery, people, circles, notifications, presence, hasChatWith, logCall, iceServers, meet })
    },
  })
  .add('push', {
    hosted: ['push'],
    async create(context, { outbound, notifications, people, delivery: { publicUrl }, devices: { sessions } }) {
      const { createPush } = await import('../social/push/push.ts')
      const isSignedIn = (account: Did, owner: string) =>
        sessions.list(account).some(({ id, device }) => (device?.did ?? id) === owner)
      return createPush(context, { http: outbound.createClient(() => {}), notifications, people, publicUrl, isSignedIn })
    },
  })
  .add('activities', {
    hosted: ['activities'],
    create: async (context, { feed, people }) =>
      (await import('../social/activities/activities.ts')).createActivities(context, { feed, people }),
  })
  .add('federation', {
    tables: { 20: deletedActorsMigration },
    async create(context, { delivery, hosting, fediverse, people, circles, sharing, feed }) {
      const { createFederation } = await import('../social/federation/index.ts')
      return createFederation(context, { delivery, hosting, fediverse, people, circles, sharing, feed })
    },
  })
  // After the features that handle messages, so that it starts after them and stops before them.
  .add('pickup', {
    async create(context, { delivery }) {
      const { blocked: blocks } = await import('../social/people/collections.ts')
      return (await import('../network/pickup/collector.ts')).createCollector(context, { delivery, blocks })
    },
  })
  .add('tokens', {
    hosted: ['tokens'],
    create: async (context, { hosting, devices }) =>
      (await import('../account/tokens/tokens.ts')).createTokens(context, { hosting, devices }),
  })
  .add('assistant', {
    hosted: ['assistant.activity'],
    async create(context, { tokens, dispatch }) {
      const { createAssistant } = await import('../library/assistant/assistant.ts')
      const { internalApi } = await import('./internal-api.ts')
      return createAssistant(context, { tokens, apiOf: (account) => internalApi(dispatch(), account) })
    },
  })
  .add('drafts', {
    hosted: ['drafts'],
    create: async (context) => (await import('../social/drafts/drafts.ts')).createDrafts(context),
  })
  .add('live', {
    hosted: ['live'],
    create: async (context, { library, notifications, dispatch }) =>
      (await import('../base/live/live.ts')).createLive(context, {
        changes: library.handlers['events.stream'],
        hints: notifications.handlers['notifications.stream'],
        quietMs: notifications.quietMs,
        methods: () => dispatch().methods,
        callAs({ account, session, device, direct, capabilities }, name, input, signal) {
          const rights = session && {
            kind: 'session' as const,
            account,
            session,
            capabilities,
            ...(device && { device }),
            ...(direct && { direct }),
          }
          return dispatch().call(name, input, rights ?? { kind: 'local', account }, { signal })
        },
      }),
  })
  .add('capture', {
    hosted: ['captures', 'extension', 'sources'],
    async create(context, { imports: { jobs, stoppedFolders }, outbound, dispatch }) {
      const { createCapture } = await import('../library/capture/capture.ts')
      const { internalApi } = await import('./internal-api.ts')
      return createCapture(context, {
        jobs,
        stoppedFolders,
        web: outbound.createClient(() => {}),
        importedBy: async (account, run) =>
          (await internalApi(dispatch(), account)('conversations.list', { import: run, unchanged: true })).items[0]?.id,
      })
    },
  })
  // After federation, whose bridge must be the first.
  .add('deltaChat', {
    hosted: ['delta-chat'],
    async create(context, { delivery, mail, people, notifications, invites, sharing, feed, messages, capture, dispatch }) {
      const { createDeltaChat } = await import('../social/delta-chat/delta-chat.ts')
      const actions = (await import('./delta-chat.ts')).phoneActions(capture, dispatch)
      return createDeltaChat(context, { delivery, mail, people, notifications, invites, sharing, feed, messages, actions })
    },
  })
  .add('agents', {
    hosted: ['continuations'],
    async create(context, { dispatch }) {
      const { internalApi } = await import('./internal-api.ts')
      return (await import('../library/agents/agents.ts')).createAgents(context, (account) => internalApi(dispatch(), account))
    },
  })
  .add('export', {
    hosted: ['export'],
    async create({ accountOf, clock }, { library: { library }, blobs, people, circles, sharing, feed, hooks }) {
      const { exportHandlers } = await import('../library/export/export.ts')
      const { socialExport } = await import('../social/export/export.ts')
      const social = socialExport({ ...people.handlers, ...circles.handlers, ...sharing.handlers }, feed)
      const exporters = () => [social, ...hooks.flatMap(({ exporter }) => exporter ?? [])]
      return { handlers: exportHandlers({ library, accountOf, blobs, clock, exporters }) }
    },
  })
  .add('status', {
    hosted: ['status.get', 'account.get', 'storage.get'],
    create: async (context, { store, blobs, imports, sync, urls }) =>
      (await import('./status.ts')).createStatus(context, { store, blobs, imports, sync, urls }),
  })
  .add('firstRun', {
    async create(context, { store: { keychain }, devices: { sessions }, status, backups }) {
      const { createFirstRun } = await import('../account/first-run/first-run.ts')
      return createFirstRun(context, {
        keychain,
        provenAt: sessions.provenAt,
        handlers: { ...status.handlers, ...backups.handlers },
      })
    },
  })
  // Last, because it starts replication, which may need the peer.
  .add('renewal', {
    hosted: ['nodes.list', 'nodes.sync', 'nodes.remove'],
    create: async (_, { store, sync, devices }) => (await import('./renewal.ts')).createRenewalFeature(store, sync, devices),
  })

/** The resources and methods that a hosted user may call. */
export const hostedAccess: ReadonlySet<string> = new Set(features.declarations.flatMap(({ hosted = [] }) => hosted))
