/** Assembles the bridge. */
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { FeatureContext } from '../../features/feature.ts'
import type { RemoteProfile } from '../../features/people/index.ts'
import type { Bridge } from '../delivery/index.ts'
import type { BridgeDeps, FederationDeps } from './deps.ts'
import { createInbox } from './inbound/inbox.ts'
import { createPostFetcher, type FetchPost } from './inbound/notes.ts'
import { createSender } from './outbound/send.ts'
import { createActors, RECHECK_MS } from './remote/actors.ts'
import { createClient } from './remote/client.ts'
import { circleEndpoints } from './site/circles.ts'
import { discoveryEndpoints } from './site/discovery.ts'
import { documentEndpoints } from './site/documents.ts'
import { edgeEndpoints } from './site/edge.ts'
import { pageEndpoints } from './site/pages.ts'
import { createRenderCache } from './site/responses.ts'
import type { Site } from './site/routes.ts'
import { createBridgeStore } from './store.ts'
import { actorUrl, keyUrl } from './urls.ts'

export interface LoadedBridge extends Bridge {
  readonly site: Site
  readonly post: FetchPost
  profile(account: Did, actor: string): Promise<RemoteProfile>
}

export function createBridge(context: FeatureContext, features: FederationDeps): LoadedBridge {
  const { delivery } = features
  const store = createBridgeStore(context)
  const client = createClient({
    http: delivery.http,
    clock: context.clock,
    async keyOf(account, origin = delivery.publicUrl()) {
      if (!origin || !(await delivery.isHome(account))) return undefined
      return { id: keyUrl(actorUrl(origin, account)), privateKey: (await store.key(account)).privateKey }
    },
  })
  const actors = createActors(client, context.clock)
  function origin(): string {
    const url = delivery.publicUrl()
    if (!url) throw new VivimError('not-found', 'This node has no public URL, which ActivityPub requires.')
    return url
  }
  const deps: BridgeDeps = { ...features, context, store, client, actors, origin }
  const post = createPostFetcher(deps)
  const render = createRenderCache()
  return {
    post,
    profile: async (account, actor) => (await actors.get(account, actor, RECHECK_MS)).profile,
    deliver: createSender(deps),
    receive: createInbox(deps, post),
    site: {
      ...discoveryEndpoints(deps),
      ...documentEndpoints(deps, render),
      ...pageEndpoints(deps, render),
      ...edgeEndpoints(deps),
      ...circleEndpoints(deps),
    },
  }
}
