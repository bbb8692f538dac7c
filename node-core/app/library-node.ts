/** The first half of a node: the store, and the features of `library-features.ts`. `node.ts` adds the others. */

import { openNodeKey } from '../account/sessions/node-key.ts'
import { withProtectiveMethods } from '../base/allowance.ts'
import type { FeatureHooks } from '../base/feature.ts'
import type { Config } from '../config/config.ts'
import { agentsApi } from '../contract/api/agents-api.ts'
import { VivimError } from '../contract/errors.ts'
import { createDispatch, type Dispatch } from '../dispatch/dispatch.ts'
import { createMetrics } from '../http/metrics.ts'
import { isObject } from '../util/is-object.ts'
import { createCleanupStack } from './cleanup.ts'
import { createFeatureContext } from './feature-context.ts'
import { type LaterFeatures, type LibraryCore, libraryFeatures } from './library-features.ts'
import { migrations } from './migrations.ts'
import { openSharedState } from './shared-state.ts'
import { openAccountFiles } from './storage/account-files.ts'
import { type AccountsDeps, createAccounts } from './storage/accounts.ts'
import { openStore, type StoreOptions } from './storage/store.ts'

/** The parts of the whole node that its first half needs. */
export interface Whole extends Pick<AccountsDeps, 'createLink' | 'remote'> {
  readonly dispatch: Dispatch
  readonly features: LaterFeatures
}
export type LibraryNode = Awaited<ReturnType<typeof openLibraryNode>>

/** Only a search can need more features for some inputs than for others. */
function isForLibrary(name: string, input: unknown): boolean {
  if (name !== 'search.find' || !isObject(input)) return Object.hasOwn(agentsApi, name)
  return (input['in'] ?? 'library') === 'library' && !input['circle'] && !input['reusable']
}

/**
 * Opens the store, or creates it with a first account. The caller starts the accounts.
 * `complete` creates the other features, once, and returns when they serve. Errors: `keys-missing`, storage and keychain errors.
 */
export async function openLibraryNode(
  config: Config,
  options: StoreOptions & Pick<LibraryCore, 'searchModel'>,
  complete: () => Promise<Whole>,
) {
  const closing = createCleanupStack((error) => options.logger.error({ err: error }, 'closing'))
  try {
    const store = await openStore(config, migrations, options, closing)
    const files = await openAccountFiles(store)
    const { blobs } = files
    const hooks: FeatureHooks[] = []
    let whole: Whole | undefined
    const host = createAccounts({
      store,
      files,
      hooks,
      createLink(did) {
        if (!whole) throw new VivimError('unavailable')
        return whole.createLink(did)
      },
      remote: (...task) => whole?.remote(...task),
    })
    const metrics = createMetrics()
    const nodeKey = await openNodeKey(store.keychain, store.first.device, store.random)
    const shared = await openSharedState(store, closing)
    const context = createFeatureContext(store, { blobs, host, instance: nodeKey, metrics: metrics.registry }, shared)
    const core: LibraryCore = {
      store,
      blobs,
      searchModel: options.searchModel,
      closing,
      hooks,
      dispatch: () => dispatch,
      later: async () => (await complete()).features,
    }
    const { services, handlers } = await libraryFeatures.create(context, core)
    const own = createDispatch(agentsApi, withProtectiveMethods(agentsApi, handlers), services.scopes)
    /** For local callers. It completes the node if a call needs that. */
    const dispatch: Dispatch = {
      get methods() {
        return (whole?.dispatch ?? own).methods
      },
      call: async (...call) =>
        (whole?.dispatch ?? (isForLibrary(call[0], call[1]) ? own : (await complete()).dispatch)).call(...call),
    }
    return {
      store,
      host,
      hooks,
      closing,
      metrics,
      nodeKey,
      shared,
      context,
      services,
      handlers,
      dispatch,
      /** From now on, the whole node answers every call. */
      completed(node: Whole): void {
        whole = node
      },
    }
  } catch (error) {
    await closing.close()
    throw error
  }
}
