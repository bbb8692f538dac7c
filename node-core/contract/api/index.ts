/** Every API method, by name. */

import { accounts } from './account.ts'
import { auth } from './auth.ts'
import { backups } from './backups.ts'
import { computers } from './computers.ts'
import { connection } from './connection.ts'
import { connectors } from './connectors.ts'
import { damage } from './damage.ts'
import { deviceChanges } from './device-changes.ts'
import { devices } from './devices.ts'
import { firstRun } from './first-run.ts'
import { hosting } from './hosting.ts'
import { agents } from './library/agents.ts'
import { positions, stars, visits } from './library/bookmarks.ts'
import { brief } from './library/brief.ts'
import { bulk } from './library/bulk.ts'
import { capture, extensionPairing } from './library/capture.ts'
import { conversations } from './library/conversations.ts'
import { copies } from './library/copies.ts'
import { deleting } from './library/deleting.ts'
import { chosenExports } from './library/exports.ts'
import { imports } from './library/imports.ts'
import { liveNotes } from './library/live-notes.ts'
import { memory } from './library/memory.ts'
import { notes } from './library/notes.ts'
import { libraryOverview } from './library/overview.ts'
import { projects } from './library/projects.ts'
import { savedSearches } from './library/saved-searches.ts'
import { search } from './library/search.ts'
import { sessions } from './library/sessions.ts'
import { snippets } from './library/snippets.ts'
import { uploads } from './library/uploads.ts'
import { watching } from './library/watching.ts'
import { live } from './live.ts'
import { mail } from './mail.ts'
import { models } from './models.ts'
import { network } from './network.ts'
import { networkCheck } from './network-check.ts'
import { joining, nodes } from './nodes.ts'
import { overview } from './overview.ts'
import { pairings } from './pairings.ts'
import { problems } from './problems.ts'
import { records } from './records.ts'
import { roots } from './roots.ts'
import { servers } from './servers.ts'
import { activities } from './social/activities.ts'
import { anonymousPosts } from './social/anonymous-posts.ts'
import { calls } from './social/calls.ts'
import { chats } from './social/chats.ts'
import { circleModeration } from './social/circle-moderation.ts'
import { circles } from './social/circles.ts'
import { consents } from './social/consents.ts'
import { delivery, inviteLinks } from './social/delivery.ts'
import { deltaChat } from './social/delta-chat.ts'
import { drafts } from './social/drafts.ts'
import { feed } from './social/feed.ts'
import { helpOffers, invites } from './social/invites.ts'
import { notifications } from './social/notifications.ts'
import { people } from './social/people.ts'
import { postExports } from './social/post-exports.ts'
import { posts } from './social/posts.ts'
import { presence } from './social/presence.ts'
import { push } from './social/push.ts'
import { reconcile } from './social/reconcile.ts'
import { related } from './social/related.ts'
import { reports } from './social/reports.ts'
import { restoredLinks } from './social/restored-links.ts'
import { shareInvites } from './social/share-invites.ts'
import { shareUpdates } from './social/share-updates.ts'
import { shares } from './social/shares.ts'
import { team } from './social/team.ts'
import { webLinks } from './social/web-links.ts'
import { store } from './store.ts'
import { sync } from './sync.ts'
import { syncStream } from './sync-stream.ts'
import { assistant, tokens } from './tokens.ts'
import { tunnel } from './tunnel.ts'
import { upgradeCopies } from './upgrade-copies.ts'

export const api = {
  ...auth,
  ...accounts,
  ...hosting,
  ...roots,
  ...records,
  ...devices,
  ...deviceChanges,
  ...pairings,
  ...nodes,
  ...joining,
  ...network,
  ...networkCheck,
  ...mail,
  ...computers,
  ...servers,
  ...tunnel,
  ...connection,
  ...overview,
  ...conversations,
  ...bulk,
  ...libraryOverview,
  ...savedSearches,
  ...memory,
  ...copies,
  ...deleting,
  ...projects,
  ...sessions,
  ...snippets,
  ...notes,
  ...positions,
  ...visits,
  ...stars,
  ...chosenExports,
  ...postExports,
  ...liveNotes,
  ...live,
  ...search,
  ...related,
  ...imports,
  ...watching,
  ...store,
  ...problems,
  ...damage,
  ...backups,
  ...upgradeCopies,
  ...firstRun,
  ...sync,
  ...syncStream,
  ...delivery,
  ...inviteLinks,
  ...invites,
  ...helpOffers,
  ...deltaChat,
  ...reconcile,
  ...notifications,
  ...push,
  ...people,
  ...reports,
  ...circleModeration,
  ...presence,
  ...calls,
  ...feed,
  ...team,
  ...drafts,
  ...restoredLinks,
  ...models,
  ...activities,
  ...circles,
  ...chats,
  ...anonymousPosts,
  ...shares,
  ...posts,
  ...consents,
  ...shareUpdates,
  ...shareInvites,
  ...webLinks,
  ...tokens,
  ...assistant,
  ...connectors,
  ...capture,
  ...uploads,
  ...extensionPairing,
  ...agents,
  ...brief,
}
export type Api = typeof api
