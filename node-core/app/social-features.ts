/** The social features, which follow those of the network. `features.ts` has the whole list. */

import { deletionsMigration } from '../base/records/tables.ts'
import type { Did } from '../contract/ids.ts'
import { postIndexMigration } from '../library/search/posts/tables.ts'
import { deletedActorsMigration } from '../social/federation/tables.ts'
import { outdatedTagsMigration } from '../social/feed/tables.ts'
import { reconcileMigration, restoredLinksMigration } from '../social/reconcile/tables.ts'
import {
  postRowsMigration,
  postVectorsMigration,
  socialReindexMigration,
  socialSearchMigration,
} from '../social/search/tables.ts'
import { networkFeatures } from './network-features.ts'

export const socialFeatures = networkFeatures
  .add('fediverse', {
    create: async (context, { delivery }) => (await import('../social/federation/index.ts')).createFediverse(context, delivery),
  })
  .add('deletions', {
    tables: { 27: deletionsMigration },
    create: async (context, { delivery }) => (await import('../base/deletions.ts')).createDeletions(context, delivery.canSign),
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
    async create(context, { delivery }) {
      const { createMembership } = await import('../social/membership/membership.ts')
      return createMembership(context, { delivery })
    },
  })
  .add('reconcile', {
    hosted: ['reconcile'],
    tables: { 18: reconcileMigration, 28: restoredLinksMigration },
    async create(context, { delivery, membership, profiles }) {
      const { createReconcile } = await import('../social/reconcile/reconcile.ts')

      return createReconcile(context, { delivery, person: profiles.directory.person, isBlocked: profiles.isBlocked, membership })
    },
  })
  .add('people', {
    hosted: ['profile', 'people', 'requests'],
    create: async (context, { delivery, deletions, reconcile, notifications, profiles }) =>
      (await import('../social/people/people.ts')).createPeople(context, {
        delivery,
        deletions,
        reconcile,
        notifications,
        profiles,
      }),
  })
  .add('circles', {
    hosted: ['circles', 'anonymous-posts'],
    async create(context, { delivery, deletions, membership, reconcile, people, notifications, peer: { host }, tunnel }) {
      const anonymousRoute = (await import('../network/relay/anonymous-route.ts')).createAnonymousRoute(
        context,
        host,
        tunnel.torRoute,
      )
      const { createCircles } = await import('../social/circles/circles.ts')
      return createCircles(context, { delivery, deletions, membership, reconcile, people, notifications, anonymousRoute, host })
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
    async create(context, { hosting, outbound, localModels: installations, meaning }) {
      const { createModels } = await import('../library/models/models.ts')
      const { createNameReader } = await import('../library/redaction/model/reader.ts')
      return {
        ...createModels(context, { hosting, openWeb: outbound.hubClient, installations, onSearchChange: meaning.modelChanged }),
        readNames: createNameReader(context, installations.names),
      }
    },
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
        imports: { jobs, onReport },
        repair,
        timeline: { posts },
        models: { readNames },
      },
    ) {
      const { createSharing } = await import('../social/sharing/sharing.ts')
      const reads = { ...library.handlers, ...notes.handlers }
      const { scoped } = await import('../library/conversations/index.ts')
      const { closedSources } = await import('../library/projects/closed.ts')
      const { wholeConversation } = await import('../library/sessions/whole-conversation.ts')
      const { createIdentities } = await import('./identities.ts')
      const { createProjectLinks } = await import('../social/projects/links.ts')
      return createSharing(context, {
        conversationOf: async (call, id) =>
          wholeConversation(library.library, await library.library.find(scoped(context.accountOf, call), id)),
        async closedSources(account, ids) {
          const { id } = context.accountOf(account)
          return await closedSources(library.library, await library.projects.index.groups(id), id, ids)
        },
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
        onImportReport: onReport,
        repairSessions: repair.now,
        projectLinks: createProjectLinks({ library: library.library, groups: library.projects.index.groups }),
        findSession: (await import('../library/sessions/session-source.ts')).createSessionFinder(context, jobs),
        invites,
        invite: invites.handlers['delivery.invite'],
      })
    },
  })
  .add('postSources', {
    async create(context) {
      const { copiesIn } = await import('../base/sources/index.ts')
      const { shares } = await import('../social/sharing/store/collections.ts')
      const { savedCopies } = await import('../social/feed/save.ts')
      return {
        sharesOf: (account: Did) => copiesIn(context, account, shares),
        savedCopiesOf: (account: Did) => savedCopies(context.records(account)),
      }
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
  .add('feed', {
    hosted: ['feed', 'retention.get'],
    tables: { 29: outdatedTagsMigration },
    async create(
      context,
      { delivery, reconcile, notifications, circles, people, sharing, fediverse, timeline: { posts: timeline }, library },
    ) {
      const { createFeed } = await import('../social/feed/feed.ts')
      return createFeed(context, {
        circles,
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
  .add('moderation', {
    hosted: ['reports.create', 'reports.list', 'reports.resolve', 'circle-moderation'],
    async create(context, { circles, delivery, notifications, people, profiles, sharing, feed, timeline: { posts } }) {
      const { createReports } = await import('../social/moderation/reports.ts')
      const { circleModerationHandlers } = await import('../social/moderation/circle-moderation.ts')
      const deps = {
        context,
        circles,
        delivery,
        notifications,
        people,
        findOther: profiles.directory.other,
        sharing,
        feed,
        posts,
      }
      const reports = createReports(deps)
      return { ...reports, handlers: { ...reports.handlers, ...circleModerationHandlers(deps) } }
    },
  })
  .add('socialSearch', {
    hosted: ['related'],
    tables: {
      18: socialSearchMigration,
      24: postVectorsMigration,
      26: [postIndexMigration, postRowsMigration],
      29: socialReindexMigration,
    },
    async create(context, { library, librarySearch, workAhead, meaning, people, messages, feed }) {
      const { createSocialSearch } = await import('../social/search/social-search.ts')
      const { contactSearchSource } = await import('../social/people/search.ts')
      return createSocialSearch(context, {
        sources: [contactSearchSource(people), messages.searchSource],
        ofPosts: { sources: feed.searchSources, engine: library.postEngine, people },
        workAhead,
        searchLibrary: librarySearch.byWords,
        relatedInLibrary: async (...asked) => await library.related(...asked, await meaning.isInstalled()),
      })
    },
  })
  .add('postsByMeaning', {
    async create(context, { meaning, socialSearch: { handlers, posts } }) {
      posts.index.onPosts(meaning.wake)
      meaning.addSource(async () => (await import('../social/search/post-vectors.ts')).postVectors(context, posts))
      return { handlers: { 'search.find': meaning.extend(handlers['search.find']) } }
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
    async create(
      context,
      { delivery, people, circles, notifications, presence, messages, sync: { nodeLinks }, meeting: { iceServers, meet } },
    ) {
      const { createCalls } = await import('../social/calls/calls.ts')
      const { hasChatWith, logCall } = messages
      return createCalls(context, {
        delivery,
        people,
        circles,
        notifications,
        presence,
        hasChatWith,
        logCall,
        iceServers,
        meet,
        nodeLinks,
      })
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
