/** Makes a node one process of a cluster. Loaded only if a database URL is set. */

import type { Registry } from '@prometheus-io/client'
import { type Api, api } from '../../contract/api/index.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { addressOf, Encoded, type Handlers, type Method } from '../../contract/method.ts'
import type { ScopeOf } from '../../contract/scope.ts'
import { authorize, createDispatch, type Dispatch } from '../../dispatch/dispatch.ts'
import { createLink } from '../../http/cluster/link.ts'
import { createRouter } from '../../http/cluster/router.ts'
import { sweep } from '../../library/imports/staging.ts'
import type { DeliveryDeps } from '../../network/delivery/delivery.ts'
import { CONTACTS_PATH } from '../../network/delivery/discovery.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import { fromText, parseObject } from '../../network/delivery/wire/encoding.ts'
import { PICKUP_PATH } from '../../network/pickup/wire.ts'
import type { HttpRequest } from '../../ports/web.ts'
import type { CleanupStack } from '../cleanup.ts'
import type { Devices } from '../devices.ts'
import type { Imports } from '../imports.ts'
import type { Accounts } from '../storage/accounts.ts'
import type { StoreWith } from '../storage/store.ts'
import type { Sync } from '../sync.ts'
import { createAddressing } from './addressing.ts'
import { createResidency } from './residency.ts'
import type { ClusterStore } from './store.ts'

interface ClusterDeps {
  store: StoreWith<
    | 'accountOf'
    | 'clock'
    | 'config'
    | 'failed'
    | 'first'
    | 'generation'
    | 'keyring'
    | 'logger'
    | 'onClose'
    | 'onCommit'
    | 'reader'
    | 'scheduler'
  >
  imports: Pick<Imports, 'jobs'>
  sync: Pick<Sync, 'following'>
  devices: Pick<Devices, 'nodeKey'>
  host: Accounts
  metrics: Registry
}

/** The requests that one account makes to another. They stay inside the cluster, and are not rate limited. */
const betweenAccounts = /^\/(inbox|\.well-known\/(webfinger|vivim\/(handshake|contacts\/[\w:]+))|actor\/[\w:]+\/did\.json)$/
const MAX_CARD_RESPONSE_BYTES = 1 << 20
const selectOtherProcesses = 'SELECT address FROM cluster_process WHERE id <> ? AND address IS NOT NULL AND expires > now()'

const NO_NODE_BACKUPS = 'Back up a cluster with PostgreSQL’s own tools, or one account at a time.'
/** For methods that change one machine, which would leave the processes unlike each other. */
const refuse = (reason: string) => () => Promise.reject(new VivimError('bad-request', reason))

export function createCluster(cluster: ClusterStore, deps: ClusterDeps, closing: CleanupStack) {
  const { store, imports, sync, devices, host, metrics } = deps
  const { config } = store
  const { aliases, replica } = cluster
  const link = createLink(cluster.linkKey, store.logger)
  closing.push(() => link.close())
  const residency = createResidency({
    store,
    cluster,
    host,
    metrics,
    onProcesses: link.keepOnly,
    async hasWork(account) {
      const { running, waiting } = imports.jobs.counts(account)
      return running + waiting > 0 || (await sync.following.list(account.id)).length > 0
    },
  })
  metrics.registerMetric(cluster.replicaReads)
  const methods: Method[] = Object.values(api)
  const routesOf = (which: (method: Method) => boolean): Set<string> =>
    new Set(
      methods
        .filter(which)
        .map((method) => `${addressOf(method).verb} ${addressOf(method).path.replaceAll(/\{(\w+)\}/g, ':$1')}`),
    )
  async function findSuccessor(): Promise<string | null> {
    const others = await store.reader
      .all<{ address: string }>(selectOtherProcesses, [cluster.shared.holder])
      .catch(ignoreErrors('unavailable'))
    return await link.firstReady(others?.map(({ address }) => address) ?? [])
  }
  const router = createRouter({
    ...createAddressing(store, aliases, devices.nodeKey),
    link,
    findSuccessor,
    hold: residency.hold,
    isServed: host.isServed,
    runTask: host.runTask,
    first: store.first.did,
    nodeRoutes: routesOf(({ scope, callers }) => scope === 'node' || callers === 'open'),
    accountRoutes: routesOf(({ callers }) => callers !== 'open'),
    streamRoutes: routesOf(({ kind }) => kind === 'events').add(`POST ${PICKUP_PATH}`),
    async readPublicly(isRunning, work) {
      const generation = store.generation()
      if (replica) await replica.preferReplica(() => isRunning() && store.generation() === generation, work)
      else work()
    },
  })

  const remember = (account: Did, secret: string | null) => secret && aliases.rememberSecret(store.accountOf(account).id, secret)
  const plain = <T>(answer: T | Encoded): T => {
    if (answer instanceof Encoded) throw new VivimError('internal')
    return answer
  }

  /** Records the names by which later requests find their account, and removes what a cluster cannot do. */
  const forCluster = (handlers: Handlers<Api>): Handlers<Api> => ({
    ...handlers,
    async 'links.create'(input, call) {
      const created = plain(await handlers['links.create'](input, call))
      await remember(call.account, created.link)
      return created
    },
    async 'pairings.create'(input, call) {
      const created = plain(await handlers['pairings.create'](input, call))
      await Promise.all([remember(call.account, created.link), remember(call.account, created.code)])
      return created
    },
    async 'pairings.claim'(input, call) {
      const claimed = plain(await handlers['pairings.claim'](input, call))
      await remember(claimed.account, claimed.ticket)
      return claimed
    },
    async 'profile.set'(input, call) {
      const save = () => handlers['profile.set'](input, call)
      if (!input.handle) return await save()
      const saved = await aliases.withHandle(store.accountOf(call.account), input.handle.toLowerCase(), save)
      if (!saved) throw new VivimError('already-there', 'Another account on this node has that handle.')
      return saved
    },
    'watching.set': refuse('A cluster cannot watch folders. Upload the files instead.'),
    'network.configure': refuse('A cluster is reached over HTTPS only.'),
    'backups.create': refuse(NO_NODE_BACKUPS),
    'backups.set-schedule': refuse(NO_NODE_BACKUPS),
    'tunnel.up': refuse('A cluster cannot use a tunnel.'),
  })
  const linkFor = host.task('sessions.link', ({ did }) => host.link(did))

  return {
    router,
    callTask: link.callTask,
    signInUrl: (origin: string, account: Did): Promise<string | undefined> =>
      linkFor(account, null).then(
        (link) => (config.publicUrl ?? origin) + link,
        (error) => void store.failed('making a sign-in link')(error),
      ),
    /** Keeps the uploads of every account's unfinished imports, whether or not it is open. While a worker is stopped, it keeps all. */
    async sweepStaged(directory: string): Promise<void> {
      const rows = await store.reader
        .all<{ staged: string }>("SELECT staged FROM import WHERE staged <> ''")
        .catch(ignoreErrors('unavailable'))
      if (rows) await sweep(directory, new Set(rows.map(({ staged }) => staged)))
    },
    /** Opens the caller's account for calls that did not come through the router. */
    dispatch(handlers: Handlers<Api>, scopeOf: ScopeOf): Dispatch {
      const dispatch = createDispatch(api, forCluster(handlers), { scopeOf })
      return {
        ...dispatch,
        async call(name, input, caller, context) {
          const method = dispatch.methods[name]
          if (method) authorize(method, caller)
          if (caller.kind !== 'open' && caller.account) await host.open(caller.account)
          return await dispatch.call(name, input, caller, context)
        },
      }
    },
    outbound: <T extends DeliveryDeps>(outbound: T): T => ({
      ...outbound,
      createClient(permit: (url: URL) => void) {
        const client = outbound.createClient(permit)
        const isInternal = (url: URL | null): url is URL =>
          url !== null && url.origin === config.publicUrl && betweenAccounts.test(url.pathname)
        return {
          ...client,
          request(text: string, request: HttpRequest) {
            const url = URL.parse(text)
            return isInternal(url) ? link.requestSelf(url, request) : client.request(text, request)
          },
        }
      },
    }),
    async listen(delivery: Pick<Delivery, 'extend'>): Promise<void> {
      // Accounts that met while one process held both never exchanged their cards.
      delivery.extend({
        resolve: async (who, signal) => {
          if (config.publicUrl === undefined) return undefined
          const url = new URL(`${CONTACTS_PATH}/${who}`, config.publicUrl)
          const { card } = parseObject((await link.requestSelf(url, { limit: MAX_CARD_RESPONSE_BYTES, signal })).body) ?? {}
          return typeof card === 'string' ? fromText(card) : undefined
        },
      })
      await cluster.membership.advertise(await link.listen(config.clusterListen))
      residency.start()
      // This is the first step of closing, so the ports are still open.
      closing.push(() => {
        host.retire(findSuccessor)
        return router.stop(residency.stop)
      })
    },
  }
}
