/** The social features, which follow those of the network. `features.ts` has the whole list. */

import { createDeletions } from '../base/deletions.ts'
import { copiesIn } from '../base/sources/index.ts'
import type { Did } from '../contract/ids.ts'
import { scoped } from '../library/conversations/index.ts'
import { createModels } from '../library/models/models.ts'
import { closedSources } from '../library/projects/closed.ts'
import { createNameReader } from '../library/redaction/model/reader.ts'
import { createSessionFinder } from '../library/sessions/session-source.ts'
import { wholeConversation } from '../library/sessions/whole-conversation.ts'
import { createMeeting } from '../network/mail/meeting.ts'
import { createAnonymousRoute } from '../network/relay/anonymous-route.ts'
import { findIceServers } from '../network/turn/index.ts'
import { createActivities } from '../social/activities/activities.ts'
import { isAcquaintance } from '../social/calls/acquaintance.ts'
import { createCalls } from '../social/calls/calls.ts'
import { createCircles } from '../social/circles/circles.ts'
import { createFederation, createFediverse } from '../social/federation/index.ts'
import { createFeed } from '../social/feed/feed.ts'
import { savedCopies } from '../social/feed/save.ts'
import { createTimeline } from '../social/feed/timeline.ts'
import { createMembership } from '../social/membership/membership.ts'
import { createMessages } from '../social/messages/messages.ts'
import { circleModerationHandlers } from '../social/moderation/circle-moderation.ts'
import { createReports } from '../social/moderation/reports.ts'
import { createNotifications } from '../social/notifications/notifications.ts'
import { createPeople } from '../social/people/people.ts'
import { createProfiles } from '../social/people/profiles.ts'
import { contactSearchSource } from '../social/people/search.ts'
import { createPresence } from '../social/presence/presence.ts'
import { createProjectLinks } from '../social/projects/links.ts'
import { createPush } from '../social/push/push.ts'
import { createReconcile } from '../social/reconcile/reconcile.ts'
import { createSocialSearch } from '../social/search/social-search.ts'
import { createSharing } from '../social/sharing/sharing.ts'
import { shares } from '../social/sharing/store/collections.ts'
import { createIdentities } from './identities.ts'
import { createHelping } from './network/helping.ts'
import { createInvitesFeature } from './network/invites.ts'
import { networkFeatures } from './network-features.ts'

export const socialFeatures = networkFeatures
  .add('fediverse', {
    create: (context, { delivery }) => createFediverse(context, delivery),
  })
  .add('deletions', {
    create: (context, { delivery }) => createDeletions(context, delivery.canSign),
  })
  .add('profiles', {
    create: (context, { delivery, fediverse }) => createProfiles(context, { delivery, fediverse }),
  })
  .add('notifications', {
    hosted: ['notifications'],
    create: (context, { profiles }) => createNotifications(context, profiles),
  })
  .add('membership', {
    create: (context, { delivery }) => createMembership(context, { delivery }),
  })
  .add('reconcile', {
    hosted: ['reconcile'],
    create: (context, { delivery, membership, profiles }) =>
      createReconcile(context, { delivery, person: profiles.directory.person, isBlocked: profiles.isBlocked, membership }),
  })
  .add('people', {
    hosted: ['profile', 'people', 'requests'],
    create: (context, { delivery, deletions, reconcile, notifications, profiles }) =>
      createPeople(context, {
        delivery,
        deletions,
        reconcile,
        notifications,
        profiles,
      }),
  })
  .add('circles', {
    hosted: ['circles', 'anonymous-posts'],
    create(context, { delivery, deletions, membership, reconcile, people, notifications, peer: { host }, tunnel }) {
      const anonymousRoute = createAnonymousRoute(context, host, tunnel.torRoute)
      return createCircles(context, { delivery, deletions, membership, reconcile, people, notifications, anonymousRoute, host })
    },
  })
  .add('invites', {
    hosted: ['invites', 'delivery.invite'],
    create: (context, { delivery, mail, people, notifications, circles, reconcile, hosting, peer }) =>
      createInvitesFeature(context, {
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
    create: (context, { delivery, people, peer: { host }, p2p: { applySettings } }) =>
      createHelping(context, { delivery, people, host, applySettings }),
  })
  .add('timeline', {
    create: (context, { people }) => ({
      posts: createTimeline(context, people.keep),
    }),
  })
  .add('models', {
    hosted: ['models.list'],
    create: (context, { hosting, outbound, localModels: installations, meaning }) => ({
      ...createModels(context, { hosting, openWeb: outbound.hubClient, installations, onSearchChange: meaning.modelChanged }),
      readNames: createNameReader(context, installations.names),
    }),
  })
  .add('sharing', {
    hosted: ['shares', 'posts', 'consents'],
    create(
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
      const reads = { ...library.handlers, ...notes.handlers }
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
        findSession: createSessionFinder(context, jobs),
        invites,
        invite: invites.handlers['delivery.invite'],
      })
    },
  })
  .add('postSources', {
    create: (context) => ({
      sharesOf: (account: Did) => copiesIn(context, account, shares),
      savedCopiesOf: (account: Did) => savedCopies(context.records(account)),
    }),
  })
  .add('messages', {
    hosted: ['chats', 'safety-numbers'],
    create: (context, { delivery, membership, reconcile, people, notifications, invites, sharing }) =>
      createMessages(context, {
        delivery,
        membership,
        reconcile,
        people,
        notifications,
        invites,
        preview: sharing.handlers['shares.preview'],
      }),
  })
  .add('feed', {
    hosted: ['feed', 'retention.get'],
    create: (
      context,
      { delivery, reconcile, notifications, circles, people, sharing, fediverse, timeline: { posts: timeline }, library },
    ) =>
      createFeed(context, {
        circles,
        delivery,
        reconcile,
        notifications,
        people,
        sharing,
        fediverse,
        timeline,
        library: library.library,
      }),
  })
  .add('moderation', {
    hosted: ['reports.create', 'reports.list', 'reports.resolve', 'circle-moderation'],
    create(context, { circles, delivery, notifications, people, profiles, sharing, feed, timeline: { posts } }) {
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
    create: (context, { library, librarySearch, workAhead, meaning, people, messages, feed }) =>
      createSocialSearch(context, {
        sources: [contactSearchSource(people), messages.searchSource],
        ofPosts: { sources: feed.searchSources, engine: library.postEngine, people },
        workAhead,
        searchLibrary: librarySearch.byWords,
        relatedInLibrary: async (...asked) => await library.related(...asked, await meaning.isInstalled()),
      }),
  })
  .add('postsByMeaning', {
    create(context, { meaning, socialSearch: { handlers, posts } }) {
      posts.index.onPosts(meaning.wake)
      meaning.addSource(async () => (await import('../social/search/post-vectors.ts')).postVectors(context, posts))
      return { handlers: { 'search.find': meaning.extend(handlers['search.find']) } }
    },
  })
  .add('presence', {
    hosted: ['presence'],
    create: (context, { delivery, people, circles }) => createPresence(context, { delivery, people, circles }),
  })
  .add('meeting', {
    create(context, { delivery, people, circles, messages: { hasChatWith }, mail, peer: { host } }) {
      const iceServers = (account: Did) => findIceServers(context, host, account, mail.iceServers)
      const mayMeet = async (account: Did, who: Did) =>
        mail.isReady(account) && (await isAcquaintance({ people, circles, hasChatWith }, account, who))
      return { iceServers, ...createMeeting(context, { delivery, host, iceServers, mayMeet }) }
    },
  })
  .add('calls', {
    hosted: ['calls'],
    create(
      context,
      { delivery, people, circles, notifications, presence, messages, sync: { nodeLinks }, meeting: { iceServers, meet } },
    ) {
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
    create(context, { outbound, notifications, people, delivery: { publicUrl }, devices: { sessions } }) {
      const isSignedIn = (account: Did, owner: string) =>
        sessions.list(account).some(({ id, device }) => (device?.did ?? id) === owner)
      return createPush(context, { http: outbound.createClient(() => {}), notifications, people, publicUrl, isSignedIn })
    },
  })
  .add('activities', {
    hosted: ['activities'],
    create: (context, { feed, people }) => createActivities(context, { feed, people }),
  })
  .add('federation', {
    create: (context, { delivery, hosting, fediverse, people, circles, sharing, feed }) =>
      createFederation(context, { delivery, hosting, fediverse, people, circles, sharing, feed }),
  })
