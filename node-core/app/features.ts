/** The list of features, each created after the ones it depends on. */
import { createBackups } from '../features/backup/handlers.ts'
import type { FeatureContext, FeatureHooks } from '../features/feature.ts'
import { createNotifications } from '../features/notifications/index.ts'
import { createPeople } from '../features/people/index.ts'
import { createDelivery, type DeliveryDeps } from '../network/delivery/delivery.ts'
import type { CleanupStack } from './cleanup.ts'
import type { Content } from './content.ts'
import type { Devices } from './devices.ts'
import type { Nodes } from './nodes.ts'
import { createP2p } from './p2p.ts'
import type { OpenedStore } from './store.ts'

/** The parts of the node that exist before any feature. */
export interface Core {
  store: OpenedStore
  content: Content
  nodes: Nodes
  devices: Devices
  outbound: DeliveryDeps
}

export async function createFeatures(context: FeatureContext, core: Core, closing: CleanupStack) {
  const hooks: FeatureHooks[] = []
  const add = <F extends FeatureHooks & object>(feature: F): F => {
    hooks.push(feature)
    closing.push(async () => await feature.stop?.())
    return feature
  }

  const backups = await createBackups({ ...core.store, onError: context.failed('backing up') })
  add({ stop: () => backups.close() })
  const delivery = add(await createDelivery(context, core.outbound))
  const p2p = add(createP2p(context, { delivery, owner: core.store.first.did }))
  const notifications = add(createNotifications(context))
  const people = add(createPeople(context, { delivery, notifications }))

  const handlers = {
    ...backups.handlers,
    ...people.handlers,
    ...notifications.handlers,
    ...delivery.handlers,
    ...p2p.handlers,
  }
  return { hooks, handlers, p2p, delivery }
}
