/** Connects the bridge to the node. Its code and libraries are loaded on first use. */

import type { Did } from '../../contract/ids.ts'
import type { FeatureContext, FeatureHooks } from '../../features/feature.ts'
import type { Delivery } from '../delivery/index.ts'
import type { LoadedBridge } from './bridge.ts'
import type { FederationDeps } from './deps.ts'
import type { Fediverse } from './fediverse.ts'
import { announceMove } from './moves.ts'
import { publicRoutes } from './site/routes.ts'

interface Services extends FederationDeps {
  readonly delivery: FederationDeps['delivery'] & Pick<Delivery, 'addBridge' | 'onCard'>
  readonly hosting: { isActive(account: Did): Promise<boolean> }
  readonly fediverse: Pick<Fediverse, 'reading'>
}

export function createFederation(context: FeatureContext, { hosting, fediverse, ...services }: Services): FeatureHooks {
  const { delivery } = services
  // A suspended account has no public pages and is not federated.
  const isHome = async (did: Did): Promise<boolean> => (await delivery.isHome(did)) && (await hosting.isActive(did))
  const deps: FederationDeps = { ...services, delivery: { ...delivery, isHome } }
  let loading: Promise<LoadedBridge> | undefined
  const bridge = (): Promise<LoadedBridge> => {
    loading ??= import('./bridge.ts').then(async ({ createBridge }) => createBridge(context, deps, await fediverse.reading()))
    return loading
  }

  delivery.addBridge({
    reaches: (to) => URL.canParse(to),
    deliver: async (message, to, signal) => (await bridge()).deliver(message, to, signal),
    receive: async (request) => (await bridge()).receive(request),
  })
  delivery.onCard(({ account }) => void announceMove(context, deps, account).catch(context.failed('announcing a new address')))

  return { routes: publicRoutes(async () => (await bridge()).site) }
}
