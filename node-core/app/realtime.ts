/** Wires presence, calls and the activity stream into a node. */
import type { Did } from '../contract/ids.ts'
import { createActivities } from '../features/activities/index.ts'
import { createCalls } from '../features/calls/index.ts'
import type { Circles } from '../features/circles/index.ts'
import type { FeatureContext } from '../features/feature.ts'
import type { Feed } from '../features/feed/index.ts'
import type { OpenAccount } from '../features/identity/index.ts'
import type { Notifications } from '../features/notifications/index.ts'
import type { People } from '../features/people/index.ts'
import { createPresence } from '../features/presence/index.ts'
import type { Delivery } from '../network/delivery/index.ts'
import type { PeerHost } from '../network/p2p/index.ts'
import { findIceServers } from '../network/turn/index.ts'

interface RealtimeDeps {
  delivery: Delivery
  people: People
  circles: Circles
  notifications: Notifications
  messages: { hasChatWith(account: Did, peer: Did): Promise<boolean> }
  feed: Feed
  host: PeerHost
}

export function createRealtime(context: FeatureContext, deps: RealtimeDeps) {
  const presence = createPresence(context, deps)
  const calls = createCalls(context, {
    ...deps,
    presence,
    hasChatWith: deps.messages.hasChatWith,
    iceServers: (account) => findIceServers(context, deps.host, account),
    allowed: () => !context.config.torOnly,
  })
  return {
    handlers: { ...presence.handlers, ...calls.handlers, ...createActivities(context, deps).handlers },
    closeAccount: (account: OpenAccount) => presence.closeAccount?.(account),
    stop: () => presence.stop?.(),
  }
}
