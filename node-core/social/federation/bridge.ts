/** Assembles the bridge. */
import { VivimError } from '../../contract/errors.ts'
import type { Bridge } from '../../network/delivery/index.ts'
import type { BridgeDeps, FederationDeps } from './deps.ts'
import { createInbox } from './inbound/inbox.ts'
import { createGivenApprovals } from './outbound/given-approvals.ts'
import { createSender } from './outbound/send.ts'
import { createReaders } from './readers.ts'
import type { Reading } from './remote/reading.ts'
import { circleEndpoints } from './site/circles.ts'
import { withDeletedAccounts } from './site/deleted-accounts.ts'
import { discoveryEndpoints } from './site/discovery.ts'
import { documentEndpoints } from './site/documents.ts'
import { edgeEndpoints } from './site/edge.ts'
import { pageEndpoints } from './site/pages.ts'
import { createRenderCache } from './site/responses.ts'
import type { Site } from './site/routes.ts'

export interface LoadedBridge extends Required<Pick<Bridge, 'deliver' | 'receive'>> {
  readonly site: Site
}

export function createBridge(
  context: BridgeDeps['context'],
  features: FederationDeps,
  { store, client, actors, post }: Reading,
): LoadedBridge {
  const { delivery } = features
  function origin(): string {
    const url = delivery.profileUrl()
    if (!url) throw new VivimError('not-found', 'This node has no public URL, which ActivityPub requires.')
    return url
  }
  const deps: BridgeDeps = { ...features, context, store, client, actors, origin }
  const render = createRenderCache()
  const readers = createReaders(deps)
  const approvals = createGivenApprovals(deps)
  return {
    deliver: createSender(deps, approvals),
    receive: createInbox(deps, post, readers, approvals),
    site: withDeletedAccounts(deps, {
      ...discoveryEndpoints(deps),
      ...documentEndpoints(deps, render, readers),
      ...pageEndpoints(deps, render),
      ...edgeEndpoints(deps),
      ...circleEndpoints(deps),
    }),
  }
}
