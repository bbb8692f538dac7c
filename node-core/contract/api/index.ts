/** Every API method, by name. */

import { accounts } from './account.ts'
import { activities } from './activities.ts'
import { agents } from './agents.ts'
import { anonymousPosts } from './anonymous-posts.ts'
import { auth } from './auth.ts'
import { backups } from './backups.ts'
import { calls } from './calls.ts'
import { capture, extensionPairing } from './capture.ts'
import { chats } from './chats.ts'
import { circles } from './circles.ts'
import { conversations } from './conversations.ts'
import { delivery, inviteLinks } from './delivery.ts'
import { devices } from './devices.ts'
import { drafts } from './drafts.ts'
import { feed } from './feed.ts'
import { firstRun } from './first-run.ts'
import { hosting } from './hosting.ts'
import { imports } from './imports.ts'
import { helpOffers, invites } from './invites.ts'
import { live } from './live.ts'
import { liveNotes } from './live-notes.ts'
import { network } from './network.ts'
import { nodes } from './nodes.ts'
import { notes } from './notes.ts'
import { notifications } from './notifications.ts'
import { pairings } from './pairings.ts'
import { people } from './people.ts'
import { presence } from './presence.ts'
import { push } from './push.ts'
import { reconcile } from './reconcile.ts'
import { records } from './records.ts'
import { roots } from './roots.ts'
import { search } from './search.ts'
import { shares } from './shares.ts'
import { snippets } from './snippets.ts'
import { store } from './store.ts'
import { sync } from './sync.ts'
import { syncStream } from './sync-stream.ts'
import { assistant, tokens } from './tokens.ts'
import { tunnel } from './tunnel.ts'
import { watching } from './watching.ts'

export const api = {
  ...auth,
  ...accounts,
  ...hosting,
  ...roots,
  ...records,
  ...devices,
  ...pairings,
  ...nodes,
  ...network,
  ...tunnel,
  ...conversations,
  ...snippets,
  ...notes,
  ...liveNotes,
  ...live,
  ...search,
  ...imports,
  ...watching,
  ...store,
  ...backups,
  ...firstRun,
  ...sync,
  ...syncStream,
  ...delivery,
  ...inviteLinks,
  ...invites,
  ...helpOffers,
  ...reconcile,
  ...notifications,
  ...push,
  ...people,
  ...presence,
  ...calls,
  ...feed,
  ...drafts,
  ...activities,
  ...circles,
  ...chats,
  ...anonymousPosts,
  ...shares,
  ...tokens,
  ...assistant,
  ...capture,
  ...extensionPairing,
  ...agents,
}
export type Api = typeof api
