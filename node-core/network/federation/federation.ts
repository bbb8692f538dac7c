/** Connects the bridge to the node. Its code and libraries are loaded on first use. */
import type { FeatureContext, FeatureHooks } from '../../features/feature.ts'
import type { LoadedBridge } from './bridge.ts'
import type { FederationDeps } from './deps.ts'
import { announceMove } from './moves.ts'
import { publicRoutes } from './site/routes.ts'

export function createFederation(context: FeatureContext, deps: FederationDeps): FeatureHooks {
  const { delivery, people, feed } = deps
  let loading: Promise<LoadedBridge> | undefined
  const bridge = (): Promise<LoadedBridge> => {
    loading ??= import('./bridge.ts').then(({ createBridge }) => createBridge(context, deps))
    return loading
  }

  delivery.setBridge({
    deliver: async (message, to, signal) => (await bridge()).deliver(message, to, signal),
    receive: async (request) => (await bridge()).receive(request),
  })
  people.setProfileSource(async (account, actor) => (await bridge()).profile(account, actor))
  feed.setPostSource(async (account, url) => (await bridge()).post(account, url))
  delivery.onCard(({ account }) => void announceMove(context, deps, account).catch(context.failed('announcing a new address')))

  return { routes: publicRoutes(async () => (await bridge()).site) }
}
