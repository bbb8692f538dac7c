/** The features that follow the library's, each after the ones it uses. Those of the network and the social ones have their own files. */

import { createFirstRun } from '../account/first-run/first-run.ts'
import { createTokens } from '../account/tokens/tokens.ts'
import { createConnectors } from '../assistants/connectors/connectors.ts'
import { continuingHandlers } from '../assistants/continuing/handlers.ts'
import { setupHandlers } from '../assistants/setup/handlers.ts'
import { createReleaseCheck } from '../assistants/setup/release-check.ts'
import { createLive } from '../base/live/live.ts'
import type { Did } from '../contract/ids.ts'
import { decoded } from '../contract/method.ts'
import { readingHandlers } from '../library/bookmarks/reading.ts'
import { starHandlers } from '../library/bookmarks/stars.ts'
import { createCapture } from '../library/capture/capture.ts'
import { createUploads } from '../library/capture/uploads.ts'
import { exportHandlers } from '../library/export/export.ts'
import { newestPosition } from '../log/tail.ts'
import { createCollector } from '../network/pickup/collector.ts'
import { createDeltaChat } from '../social/delta-chat/delta-chat.ts'
import { createDrafts } from '../social/drafts/drafts.ts'
import { socialExport } from '../social/export/export.ts'
import { guestReader } from '../social/export/guests.ts'
import { postExportHandlers } from '../social/export/posts.ts'
import { createLinks } from '../social/links/links.ts'
import { blocked as blocks } from '../social/people/collections.ts'
import { createTeam } from '../social/projects/team.ts'
import { createSources } from '../social/sources/sources.ts'
import { createStaleStoreRecovery } from '../social/stale-store/index.ts'
import { deltaChatCalls } from './delta-chat.ts'
import { createDeviceChanges } from './device-changes/feature.ts'
import { createManaging } from './home-server/managing.ts'
import { createServing } from './home-server/serving.ts'
import { internalApi } from './internal-api.ts'
import { libraryFeatures } from './library-features.ts'
import { syncPeers } from './network/peer-sync.ts'
import { createNewcomers } from './newcomers.ts'
import { createOverview } from './overview/feature.ts'
import { createProblemList } from './problems.ts'
import { createRenewalFeature } from './renewal.ts'
import { socialFeatures } from './social-features.ts'
import { createStatus } from './status.ts'
import { createDamageRepair } from './storage/damage-repair.ts'

export const features = socialFeatures
  // After the features that handle messages, so that it starts after them and stops before them.
  .add('pickup', {
    create: (context, { delivery }) => createCollector(context, { delivery, blocks }),
  })
  .add('tokens', {
    hosted: ['tokens'],
    create(context, { hosting, devices, library: { library } }) {
      const hasTag = async (account: Did, tag: string) =>
        [...(await library.facets.having(context.accountOf(account).id, 'tag', [tag]))].length > 0
      return createTokens(context, { hosting, devices, hasTag })
    },
  })
  .add('connectors', {
    // For the operator's other accounts. The feature itself refuses invited users.
    hosted: ['connectors'],
    create: (context, { tokens, tunnel, hosting, outbound, workAhead }) =>
      createConnectors(context, {
        tokens,
        tunnel,
        hasPublicIpv4: outbound.hasPublicIpv4,
        createClient: () => outbound.createClient(() => {}),
        isHosted: async (account) => (await hosting.stateOf(account)).invited,
        onAccess: workAhead.assistants.add,
      }),
  })
  .add('team', {
    hosted: ['offers'],
    create: (context, { library: { library, projects }, sessions, circles, sharing, feed }) =>
      createTeam(context, {
        library,
        groups: projects.index.groups,
        sessions,
        circles,
        feed,
        sharesOf: async (call, conversations) =>
          decoded(await sharing.handlers['shares.of-conversations']({ conversations }, call)).items,
      }),
  })
  .add('links', {
    hosted: ['web-links'],
    create(context, { outbound, delivery, hosting, invites, notifications, people, sharing }) {
      const http = outbound.createClient(() => {})
      return createLinks({ context, http, delivery, hosting, invites, notifications, people, sharing }, sharing.handlers)
    },
  })
  .add('bookmarks', {
    hosted: ['positions', 'visits', 'stars'],
    create: (context, { library: { library } }) => ({
      handlers: { ...readingHandlers(context, library), ...starHandlers(context, library) },
    }),
  })
  .add('drafts', {
    hosted: ['drafts'],
    create: (context) => createDrafts(context),
  })
  .add('live', {
    hosted: ['live'],
    create: (context, { library, notifications, dispatch }) =>
      createLive(context, {
        changes: library.handlers['events.stream'],
        newest: (account) => newestPosition(context.reader, context.accountOf(account).id),
        hints: notifications.handlers['notifications.stream'],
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
    create: (context, { imports: { jobs, stoppedFolders }, library: { library }, outbound, dispatch, page }) =>
      createCapture(context, {
        jobs,
        stoppedFolders,
        library,
        page,
        web: outbound.createClient(() => {}),
        ownerCall: (account) => internalApi(dispatch(), account),
      }),
  })
  .add('uploads', {
    hosted: ['uploads'],
    create: (context, { library: { library }, imports: { jobs }, tokens, outbound }) =>
      createUploads(context, { library, jobs, tokensOf: tokens.list, web: outbound.createClient(() => {}) }),
  })
  .add('sources', {
    create: (context, { library: { library, projects, handlers }, bulk, capture: { traceLinkCopies }, sharing, dispatch }) =>
      createSources(context, {
        library,
        groupsOf: projects.index.groups,
        traceLinkCopies,
        sharing,
        ownerCall: (account) => internalApi(dispatch(), account),
        earlier: { ...handlers, ...bulk.handlers },
      }),
  })
  // After federation, whose bridge must be the first.
  .add('deltaChat', {
    hosted: ['delta-chat'],
    create(context, { delivery, mail, people, notifications, invites, sharing, feed, messages, capture, dispatch }) {
      const calls = deltaChatCalls(capture, dispatch)
      return createDeltaChat(context, { delivery, mail, people, notifications, invites, sharing, feed, messages, ...calls })
    },
  })
  .add('continuing', {
    hosted: ['continuations'],
    create: (context, { dispatch }) => ({
      handlers: continuingHandlers(context, (account, limits) => internalApi(dispatch(), account, limits)),
    }),
  })
  .add('agents', {
    create: (context, { dispatch, workAhead }) => ({
      handlers: setupHandlers(context, (account) => internalApi(dispatch(), account), workAhead.assistants.add),
    }),
  })
  .add('releases', {
    create: (context, { outbound }) => createReleaseCheck(context, outbound.releaseClient),
  })
  .add('export', {
    hosted: ['export'],
    create(
      { accountOf, clock },
      { library: { library, damage, projects }, blobs, people, circles, sharing, feed, links, hooks },
    ) {
      const readGuests = guestReader(links.handlers)
      const circleName = async (account: Did, circle: string) => (await circles.roster(account, circle))?.name
      const social = socialExport({ ...people.handlers, ...circles.handlers, ...sharing.handlers }, feed.exports, readGuests)
      const exporters = () => [social, ...hooks.flatMap(({ exporter }) => exporter ?? [])]
      return {
        handlers: {
          ...postExportHandlers(feed.exports, circleName, clock, readGuests),
          ...exportHandlers({
            library,
            accountOf,
            blobs,
            clock,
            exporters,
            groupsOf: projects.index.groups,
            checkData: damage.beforeExport,
          }),
        },
      }
    },
  })
  .add('damageRepair', {
    hosted: ['damage.list', 'damage.accept'],
    create: (_, { store, blobs, library, imports: { jobs }, sync: { following } }) =>
      createDamageRepair(store, { checks: library.damage, blobs, jobs, following }),
  })
  .add('deviceChanges', {
    create: (context, { devices, computers, delivery, mail, dispatch }) =>
      createDeviceChanges(context, {
        devices,
        computers,
        dispatch,
        async resume(account) {
          await delivery.resume(account)
          delivery.retryNow()
          mail.reconnect()
        },
      }),
  })
  .add('privateSearchProblems', {
    create({ problems }, { savedSearches, delivery, sync, dispatch }) {
      // `computers.list` has only the computers that exchange mail with this one.
      async function othersOf(account: Did) {
        const { items } = await internalApi(dispatch(), account)('computers.list', {})
        return (await delivery.otherNodes(account)).map(({ device, name }) => {
          const [connection, mailed] = [sync.connectionTo(account, device), items.find(({ id }) => id === device)]
          return {
            name,
            version: connection.version ?? mailed?.version,
            isHeard: connection.state === 'up' || Boolean(mailed?.lastHeard),
          }
        })
      }
      problems.derive((account) => savedSearches.ignoredBy(account, () => othersOf(account)))
      return {}
    },
  })
  .add('status', {
    hosted: ['status.get', 'account.get', 'storage.get'],
    create: (context, { store, blobs, imports, sync, urls }) => createStatus(context, { store, blobs, imports, sync, urls }),
  })
  .add('problems', {
    hosted: ['problems'],
    create: (context, { status: { optionsFor }, devices: { strandedDevices }, dispatch }) =>
      createProblemList(context, {
        optionsFor,
        strandedDevices,
        apiOf: (account) => internalApi(dispatch(), account),
      }),
  })
  .add('firstRun', {
    create: (context, { store: { keychain }, devices: { sessions }, status, backups, replacement }) =>
      createFirstRun(context, {
        keychain,
        provenAt: sessions.provenAt,
        restore: replacement.restore,
        handlers: { ...status.handlers, ...backups.handlers },
      }),
  })
  // Late, because it starts replication, which may need the peer.
  .add('renewal', {
    hosted: ['nodes.list', 'nodes.sync', 'nodes.remove'],
    create: (_, { store, sync, devices, computers }) => createRenewalFeature(store, sync, devices, computers),
  })
  .add('copies', {
    create: (context, { delivery, mail, membership, renewal: { replaceKey } }) =>
      createStaleStoreRecovery(context, { delivery, mail: mail.marks, membership, replaceKey }),
  })
  .add('newcomers', {
    create: (context, { hosting, dispatch }) =>
      createNewcomers(context, {
        hosting,
        apiOf: (account) => internalApi(dispatch(), account),
      }),
  })
  .add('homeServer', {
    create: (context, { store, sync, devices: { lan }, newcomers, renewal: { reauthorized }, dispatch }) =>
      createServing(context, {
        account: store.first.did,
        apiOf: (account) => internalApi(dispatch(), account),
        newcomers,
        lan,
        reauthorized,
        lacksContent: async () => (await sync.lacking(store.first.id)) > 0,
      }),
  })
  .add('servers', {
    hosted: ['servers.list', 'servers.authorize', 'servers.add-person', 'servers.set-address', 'servers.back-up'],
    create: (context, { store, sync, devices, pairing, peer, proxies, dispatch }) =>
      createManaging(context, {
        account: store.first.did,
        call: (name, input) => internalApi(dispatch(), store.first.did)(name, input),
        sync,
        peers: syncPeers(peer.host, proxies),
        local: { ...devices.handlers, ...pairing.handlers },
      }),
  })
  .add('overview', {
    hosted: ['overview'],
    create: (context, { delivery, p2p, mail, tunnel, networkCheck, computers, devices, sync, profiles, urls }) =>
      createOverview(context, {
        handlers: { ...p2p.handlers, ...mail.handlers, ...networkCheck.handlers, ...computers.handlers, ...devices.handlers },
        delivery,
        tunnel,
        sync,
        urls,
        deviceUrls: () => devices.reached().addresses,
        lastRequests: (account) => devices.sessions.lastRequests(account),
        storedName: profiles.directory.storedName,
      }),
  })

const declarations = [...libraryFeatures.declarations, ...features.declarations]

/** The resources and methods that a hosted user may call. */
export const hostedAccess: ReadonlySet<string> = new Set(declarations.flatMap(({ hosted = [] }) => hosted))
