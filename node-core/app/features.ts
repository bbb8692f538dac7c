/** The features that follow the library's, each after the ones it uses. Those of the network and the social ones have their own files. */

import type { Did } from '../contract/ids.ts'
import { decoded } from '../contract/method.ts'
import { newestPosition } from '../log/tail.ts'
import { internalApi } from './internal-api.ts'
import { libraryFeatures } from './library-features.ts'
import { socialFeatures } from './social-features.ts'

export const features = socialFeatures
  // After the features that handle messages, so that it starts after them and stops before them.
  .add('pickup', {
    async create(context, { delivery }) {
      const { blocked: blocks } = await import('../social/people/collections.ts')
      return (await import('../network/pickup/collector.ts')).createCollector(context, { delivery, blocks })
    },
  })
  .add('tokens', {
    hosted: ['tokens'],
    async create(context, { hosting, devices, library: { library } }) {
      const hasTag = async (account: Did, tag: string) =>
        [...(await library.facets.having(context.accountOf(account).id, 'tag', [tag]))].length > 0
      return (await import('../account/tokens/tokens.ts')).createTokens(context, { hosting, devices, hasTag })
    },
  })
  .add('connectors', {
    // For the operator's other accounts. The feature itself refuses invited users.
    hosted: ['connectors'],
    create: async (context, { tokens, tunnel, hosting, outbound, workAhead }) =>
      (await import('../assistants/connectors/connectors.ts')).createConnectors(context, {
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
    create: async (context, { library: { library, projects }, sessions, circles, sharing, feed }) =>
      (await import('../social/projects/team.ts')).createTeam(context, {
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
    async create(context, { outbound, delivery, hosting, invites, notifications, people, sharing }) {
      const { createLinks } = await import('../social/links/links.ts')
      const http = outbound.createClient(() => {})
      return createLinks({ context, http, delivery, hosting, invites, notifications, people, sharing }, sharing.handlers)
    },
  })
  .add('bookmarks', {
    hosted: ['positions', 'visits', 'stars'],
    async create(context, { library: { library } }) {
      const { readingHandlers } = await import('../library/bookmarks/reading.ts')
      const { starHandlers } = await import('../library/bookmarks/stars.ts')
      return { handlers: { ...readingHandlers(context, library), ...starHandlers(context, library) } }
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
    async create(context, { imports: { jobs, stoppedFolders }, library: { library }, outbound, dispatch, page }) {
      const { createCapture } = await import('../library/capture/capture.ts')
      return createCapture(context, {
        jobs,
        stoppedFolders,
        library,
        page,
        web: outbound.createClient(() => {}),
        ownerCall: (account) => internalApi(dispatch(), account),
      })
    },
  })
  .add('uploads', {
    hosted: ['uploads'],
    async create(context, { library: { library }, imports: { jobs }, tokens, outbound }) {
      const { createUploads } = await import('../library/capture/uploads.ts')
      return createUploads(context, { library, jobs, tokensOf: tokens.list, web: outbound.createClient(() => {}) })
    },
  })
  .add('sources', {
    async create(context, { library: { library, projects, handlers }, bulk, capture: { traceLinkCopies }, sharing, dispatch }) {
      const { createSources } = await import('../social/sources/sources.ts')
      return createSources(context, {
        library,
        groupsOf: projects.index.groups,
        traceLinkCopies,
        sharing,
        ownerCall: (account) => internalApi(dispatch(), account),
        earlier: { ...handlers, ...bulk.handlers },
      })
    },
  })
  // After federation, whose bridge must be the first.
  .add('deltaChat', {
    hosted: ['delta-chat'],
    async create(context, { delivery, mail, people, notifications, invites, sharing, feed, messages, capture, dispatch }) {
      const { createDeltaChat } = await import('../social/delta-chat/delta-chat.ts')
      const calls = (await import('./delta-chat.ts')).deltaChatCalls(capture, dispatch)
      return createDeltaChat(context, { delivery, mail, people, notifications, invites, sharing, feed, messages, ...calls })
    },
  })
  .add('continuing', {
    hosted: ['continuations'],
    create: async (context, { dispatch }) => ({
      handlers: (await import('../assistants/continuing/handlers.ts')).continuingHandlers(context, (account, limits) =>
        internalApi(dispatch(), account, limits),
      ),
    }),
  })
  .add('agents', {
    async create(context, { dispatch, workAhead }) {
      const { setupHandlers } = await import('../assistants/setup/handlers.ts')
      return { handlers: setupHandlers(context, (account) => internalApi(dispatch(), account), workAhead.assistants.add) }
    },
  })
  .add('releases', {
    create: async (context, { outbound }) =>
      (await import('../assistants/setup/release-check.ts')).createReleaseCheck(context, outbound.releaseClient),
  })
  .add('export', {
    hosted: ['export'],
    async create(
      { accountOf, clock },
      { library: { library, damage, projects }, blobs, people, circles, sharing, feed, links, hooks },
    ) {
      const { exportHandlers } = await import('../library/export/export.ts')
      const { socialExport } = await import('../social/export/export.ts')
      const { postExportHandlers } = await import('../social/export/posts.ts')
      const readGuests = (await import('../social/export/guests.ts')).guestReader(links.handlers)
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
    create: async (_, { store, blobs, library, imports: { jobs }, sync: { following } }) =>
      (await import('./storage/damage-repair.ts')).createDamageRepair(store, { checks: library.damage, blobs, jobs, following }),
  })
  .add('deviceChanges', {
    async create(context, { devices, computers, delivery, mail, dispatch }) {
      const { createDeviceChanges } = await import('./device-changes/feature.ts')
      return createDeviceChanges(context, {
        devices,
        computers,
        dispatch,
        async resume(account) {
          await delivery.resume(account)
          delivery.retryNow()
          mail.reconnect()
        },
      })
    },
  })
  .add('privateSearchProblems', {
    async create({ problems }, { savedSearches, delivery, sync, dispatch }) {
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
    create: async (context, { store, blobs, imports, sync, urls }) =>
      (await import('./status.ts')).createStatus(context, { store, blobs, imports, sync, urls }),
  })
  .add('problems', {
    hosted: ['problems'],
    create: async (context, { status: { optionsFor }, devices: { strandedDevices }, dispatch }) =>
      (await import('./problems.ts')).createProblemList(context, {
        optionsFor,
        strandedDevices,
        apiOf: (account) => internalApi(dispatch(), account),
      }),
  })
  .add('firstRun', {
    async create(context, { store: { keychain }, devices: { sessions }, status, backups, replacement }) {
      const { createFirstRun } = await import('../account/first-run/first-run.ts')
      return createFirstRun(context, {
        keychain,
        provenAt: sessions.provenAt,
        restore: replacement.restore,
        handlers: { ...status.handlers, ...backups.handlers },
      })
    },
  })
  // Late, because it starts replication, which may need the peer.
  .add('renewal', {
    hosted: ['nodes.list', 'nodes.sync', 'nodes.remove'],
    create: async (_, { store, sync, devices, computers }) =>
      (await import('./renewal.ts')).createRenewalFeature(store, sync, devices, computers),
  })
  .add('copies', {
    create: async (context, { delivery, mail, membership, renewal: { replaceKey } }) =>
      (await import('../social/copies/index.ts')).createCopies(context, { delivery, mail: mail.marks, membership, replaceKey }),
  })
  .add('newcomers', {
    create: async (context, { hosting, dispatch }) =>
      (await import('./newcomers.ts')).createNewcomers(context, {
        hosting,
        apiOf: (account) => internalApi(dispatch(), account),
      }),
  })
  .add('homeServer', {
    create: async (context, { store, sync, devices: { lan }, newcomers, renewal: { reauthorized }, dispatch }) =>
      (await import('./home-server/serving.ts')).createServing(context, {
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
    create: async (context, { store, sync, devices, pairing, peer, proxies, dispatch }) =>
      (await import('./home-server/managing.ts')).createManaging(context, {
        account: store.first.did,
        call: (name, input) => internalApi(dispatch(), store.first.did)(name, input),
        sync,
        peers: (await import('./network/peer-sync.ts')).syncPeers(peer.host, proxies),
        local: { ...devices.handlers, ...pairing.handlers },
      }),
  })
  .add('overview', {
    hosted: ['overview'],
    async create(context, { delivery, p2p, mail, tunnel, networkCheck, computers, devices, sync, profiles, urls }) {
      return (await import('./overview/feature.ts')).createOverview(context, {
        handlers: { ...p2p.handlers, ...mail.handlers, ...networkCheck.handlers, ...computers.handlers, ...devices.handlers },
        delivery,
        tunnel,
        sync,
        urls,
        deviceUrls: () => devices.reached().addresses,
        lastRequests: (account) =>
          devices.sessions.list(account).flatMap(({ device, used }) => (device ? { device: device.did, time: used } : [])),
        storedName: profiles.directory.storedName,
      })
    },
  })

export const declarations = [...libraryFeatures.declarations, ...features.declarations]

/** The resources and methods that a hosted user may call. */
export const hostedAccess: ReadonlySet<string> = new Set(declarations.flatMap(({ hosted = [] }) => hosted))
