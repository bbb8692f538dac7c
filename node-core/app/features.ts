/** The list of features, each created after the ones it depends on. */
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import type { Dispatch } from '../dispatch.ts'
import { createAssistant } from '../features/assistant/assistant.ts'
import { createBackups } from '../features/backup/handlers.ts'
import { createCircles } from '../features/circles/circles.ts'
import { socialExport } from '../features/export/social.ts'
import type { FeatureContext, FeatureHooks } from '../features/feature.ts'
import { createFeed } from '../features/feed/index.ts'
import { createHosting } from '../features/hosting/hosting.ts'
import { createMessages } from '../features/messages/index.ts'
import { createNotifications } from '../features/notifications/index.ts'
import { createPeople } from '../features/people/index.ts'
import { createSharing } from '../features/sharing/sharing.ts'
import { createTokens } from '../features/tokens/tokens.ts'
import { createDelivery } from '../network/delivery/delivery.ts'
import { createFederation } from '../network/federation/index.ts'
import { linkCircleTopics } from '../network/p2p/circle-topics.ts'
import { createForwarder } from '../network/relay/forward.ts'
import type { CleanupStack } from './cleanup.ts'
import type { Content } from './content.ts'
import type { Devices } from './devices.ts'
import { internalApi } from './internal-api.ts'
import type { Nodes } from './nodes.ts'
import type { Outbound } from './outbound.ts'
import { createP2p } from './p2p.ts'
import { createRealtime } from './realtime.ts'
import type { OpenedStore } from './store.ts'
import { createNodeTunnel } from './tunnel.ts'

/** The parts of the node that exist before any feature. */
export interface Core {
  store: OpenedStore
  content: Content
  nodes: Nodes
  devices: Devices
  outbound: Outbound
  /** Available once all features are created. */
  dispatch(): Dispatch
}

export async function createFeatures(context: FeatureContext, core: Core, closing: CleanupStack) {
  const hooks: FeatureHooks[] = []
  const add = <F extends FeatureHooks & object>(feature: F): F => {
    hooks.push(feature)
    closing.push(async () => await feature.stop?.())
    return feature
  }

  const clustered = context.config.databaseUrl !== undefined
  const backups = await createBackups({ ...core.store, clustered, blobs: context.blobs, onError: context.failed('backing up') })
  add({ stop: () => backups.close() })
  const delivery = add(await createDelivery(context, core.outbound))
  async function signOut(account: Did): Promise<void> {
    tokens.interrupt(account)
    await core.devices.sessions.endAccount(account)
  }
  const hosting = add(await createHosting(context, { clustered, signOut, publicUrl: delivery.publicUrl }))
  delivery.addFilter(async ({ account }) => {
    // A retryable error, so that messages in both directions wait for the end of a suspension.
    if (account !== hosting.operator && (await hosting.stateOf(account)).state === 'suspended')
      throw new VivimError('peer-failed')
    return true
  })
  const p2p = add(createP2p(context, { delivery, owner: core.store.first.did }))
  const tunnel = add(createNodeTunnel(context, { delivery, host: p2p.host, outbound: core.outbound }))
  const notifications = add(createNotifications(context))
  const people = add(createPeople(context, { delivery, notifications }))
  const forwarder = createForwarder(context, p2p.host, tunnel.torRoute)
  const circles = add(createCircles(context, { delivery, people, notifications, forwarder }))
  linkCircleTopics(context, p2p.host, delivery, circles)
  const sharing = add(
    createSharing(context, { delivery, people, notifications, circles, transfer: p2p.transfer, library: core.content.handlers }),
  )
  const messages = add(createMessages(context, { delivery, people, notifications, preview: sharing.handlers['shares.preview'] }))
  const feed = add(createFeed(context, { delivery, notifications, people, sharing, library: core.content.library }))
  const realtime = add(createRealtime(context, { delivery, people, circles, notifications, messages, feed, host: p2p.host }))
  // A suspended account has no public pages and is not federated.
  const isPublicHome = async (did: Did): Promise<boolean> => (await delivery.isHome(did)) && (await hosting.isActive(did))
  add(createFederation(context, { delivery: { ...delivery, isHome: isPublicHome }, people, circles, sharing, feed }))
  const tokens = add(createTokens(context, hosting.isActive))
  const assistant = add(createAssistant(context, { tokens, apiOf: (account) => internalApi(core.dispatch(), account) }))

  const handlers = {
    ...circles.handlers,
    ...sharing.handlers,
    ...messages.handlers,
    ...tokens.handlers,
    ...hosting.handlers,
    ...assistant.handlers,
    ...backups.handlers,
    ...feed.handlers,
    ...realtime.handlers,
    ...people.handlers,
    ...notifications.handlers,
    ...delivery.handlers,
    ...p2p.handlers,
    ...tunnel.handlers,
  }
  core.content.exporters.push(socialExport(handlers, feed))
  core.content.exporters.push(messages.exporter)
  return { hooks, handlers, hosting, tokens, p2p, tunnel, delivery }
}
