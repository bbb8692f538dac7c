/**
 * The composition root: builds a node from its configuration and platform adapters. Concrete implementations are chosen only
 * in `app/` and `bin/`.
 */

import type { Server } from 'node:http'
import { openNodeKey } from '../account/sign-ins/node-key.ts'
import { createProxies } from '../adapters/web/proxies.ts'
import { withProtectiveMethods } from '../base/allowance.ts'
import type { FeatureContext, FeatureHooks, Listeners } from '../base/feature.ts'
import type { Config } from '../config/config.ts'
import { settingsDigest } from '../config/settings-digest.ts'
import { api } from '../contract/api/index.ts'
import type { Did } from '../contract/ids.ts'
import { capabilities } from '../contract/method.ts'
import { signFor } from '../crypto/signing.ts'
import { createDispatch, type Dispatch } from '../dispatch/dispatch.ts'
import { closeServers, type Handler, listenLocally } from '../http/listeners/listener.ts'
import { OFFLINE_HEADER, publishLocalAddress, withdrawLocalAddress } from '../http/listeners/local.ts'
import { createMetrics } from '../http/metrics.ts'
import type { Http } from '../http/server.ts'
import { sweepStaged } from '../library/imports/staged.ts'
import { isDamage } from '../log/damage/rows.ts'
import type { TransportHost } from '../network/delivery/index.ts'
import { defaultAccountOf } from '../operations/admin/default-account.ts'
import { withDamageChecks } from '../operations/damage/guard.ts'
import type { WorkPolicyState } from '../ports/work-policy.ts'
import { bearerTokens } from './bearer-tokens.ts'
import { type CleanupStack, createCleanupStack } from './cleanup.ts'
import { createFeatureContext } from './feature-context.ts'
import { features, hostedAccess } from './features.ts'
import { finishSending, type Patience } from './finish-sending.ts'
import { markForegroundCalls } from './foreground-calls.ts'
import { restrictHostedUsers } from './hosted-access.ts'
import { internalApi } from './internal-api.ts'
import { type LaterFeatures, type LibraryCore, libraryFeatures } from './library-features.ts'
import type { LocalEndpoint } from './local-endpoint.ts'
import { migrations } from './migrations.ts'
import { assertWritable, trackCalls } from './monitoring.ts'
import { watchNetwork } from './network/network-changes.ts'
import { createOutbound, type OutboundAdapters } from './network/outbound.ts'
import { watchProxy } from './network/proxy.ts'
import type { NodeUrls } from './network/reachable-addresses.ts'
import type { Core } from './network-features.ts'
import type { PromisedLink } from './pairing/replace-account.ts'
import type { MergeSide } from './restore/merge-side.ts'
import { openSharedState } from './shared-state.ts'
import { openAccountFiles } from './storage/account-files.ts'
import { type Accounts, createAccounts } from './storage/accounts.ts'
import { stagingDirectory } from './storage/files.ts'
import { keychainEntries } from './storage/keychain-entries.ts'
import { openStore, type StoreOptions } from './storage/store.ts'
import { withTokenPermissions } from './token-permissions.ts'
import { countTokenReads } from './token-reads.ts'

/** Dependencies that differ between desktop, server and tests. */
export interface NodeAdapters extends StoreOptions, Pick<LibraryCore, 'searchModel'> {
  /** Directory of the built UI. */
  page?: string
  outbound?: OutboundAdapters
  endpoint?: LocalEndpoint
}

/** Whom a running node talks to, besides the callers on its local socket. The two choices are independent. */
export interface Reach {
  /** Whether it listens on the configured TCP port. */
  readonly port: boolean
  /** Which connections it starts on its own: none, those that sync with the account's other computers, or all that the user's settings allow. */
  readonly network: 'none' | 'computers' | 'all'
}

export interface VivimNode extends AsyncDisposable {
  readonly dispatch: Dispatch
  readonly context: FeatureContext
  readonly delivery: TransportHost
  readonly accounts: readonly Did[]
  /** Listens on the local socket, and starts the features. `url` is empty without a port. Error: `cannot-listen`. */
  listen(reach?: Reach): Promise<{ url: string; local: string }>
  /** Instead of `listen`: starts the features without a server, for a node whose transports are in the same process. */
  start(listeners: Listeners): Promise<void>
  /** URLs at which other machines can reach this node, best first. */
  readonly addresses: readonly string[]
  /** A one-time sign-in link: path and fragment. */
  link(account?: Did): string
  /** Like `link`, as a whole URL. Works in a cluster, where it is undefined if the account cannot be reached. */
  signInUrl(origin: string, account?: Did): Promise<string | undefined>
  /** Resolves when pairing or a restore has replaced the account. Close the node, open it again, and pass the result to `acceptLink`. */
  readonly replaced: Promise<PromisedLink>
  /** Makes a sign-in link from a secret that the user's browser already has. */
  acceptLink(link: PromisedLink): void
  forMerging(): MergeSide
  /** Sets the background-work policy. */
  setWorkPolicy(workPolicy: WorkPolicyState): void
  /** Syncs with other nodes now, for example after waking or a network change. */
  syncNow(): void
  /** Flushes pending edits to the log. Call before the machine sleeps. */
  settle(): Promise<void>
  /** Resolves when no background task or import is running or due, and the other nodes are in sync. */
  idle(): Promise<void>
  /** Names of all keychain entries the store may have created. */
  keychainEntries(): Promise<string[]>
  /** Call it before `close`. Sends what waits for a few seconds, and returns the number of messages that are left. */
  finishSending(patience?: Patience): Promise<number>
  close(): Promise<void>
}

/** Opens the store, or creates it with a first account. Errors: `keys-missing`, storage and keychain errors. */
export async function createNode(config: Config, adapters: NodeAdapters): Promise<VivimNode> {
  const closing = createCleanupStack((error) => adapters.logger.error({ err: error }, 'closing'))
  try {
    return await assemble(config, adapters, closing)
  } catch (error) {
    await closing.close()
    if (isDamage(error) && !adapters.checksFirst) return await createNode(config, { ...adapters, checksFirst: true })
    throw error
  }
}

async function assemble(config: Config, { page, endpoint, ...options }: NodeAdapters, closing: CleanupStack): Promise<VivimNode> {
  const store = await openStore(config, migrations, options, closing)
  const { logger, reader, keyring, random, clock, workPolicy, first } = store
  const files = await openAccountFiles(store)
  const { blobs } = files
  const hooks: FeatureHooks[] = []
  const host: Accounts = createAccounts({
    store,
    files,
    hooks,
    createLink: (did) => node.link(did),
    remote: (...task) => cluster?.callTask(...task),
  })
  const metrics = createMetrics()
  const nodeKey = await openNodeKey(store.keychain, first.device, random)
  const shared = await openSharedState(store, closing)
  const context = createFeatureContext(store, { blobs, host, instance: nodeKey, metrics: metrics.registry }, shared)
  const later = Promise.withResolvers<LaterFeatures>()
  const library = await libraryFeatures.create(context, {
    store,
    blobs,
    searchModel: options.searchModel,
    closing,
    hooks,
    stageRestore: async (...input) => (await import('./restore/restore-in-place.ts')).stageBeside(...input),
    dispatch: (): Dispatch => dispatch,
    later: () => later.promise,
  })
  const { scopeOf } = library.services.scopes
  let address: string | null = null
  let ready = true
  const close = (): Promise<void> => {
    ready = false
    return closing.close()
  }
  const urls: NodeUrls = { local: () => address, host: () => services.devices.lan.host(), tunnel: () => services.tunnel.url() }
  const proxies = createProxies(config)
  const outbound = createOutbound(config, proxies, urls.local, options.outbound)
  const core: Core = { ...library.services, nodeKey, accounts: host, outbound, proxies, urls, scopeOf, page }
  const { services, ...created } = await features.create(context, core)
  later.resolve(services)
  const all = withProtectiveMethods(api, withTokenPermissions({ ...library.handlers, ...created.handlers }))
  const handlers = withDamageChecks(api, all, store, services.library.damage)
  const { devices, delivery, hosting, tokens } = services
  const { sessions } = devices
  const tls = devices.lan.tls()
  const cluster = services.cluster.member

  const guarded = cluster?.dispatch(handlers, scopeOf) ?? createDispatch(api, handlers, { scopeOf })
  const dispatch: Dispatch = trackCalls(restrictHostedUsers(guarded, hosting, store, hostedAccess), store.operations)
  const accounts = (): Did[] => keyring.accounts.map((account) => account.did)
  let http: Promise<Http> | undefined
  const served = {
    dispatch: markForegroundCalls(countTokenReads(dispatch, library.services.assistant.countRead)),
    config,
    isClosing: () => !ready,
    hasHttp: () => http !== undefined,
  }
  const createHttp = async (): Promise<Http> =>
    (await import('../http/server.ts')).createHttp({
      sessions: bearerTokens(sessions, tokens),
      dispatch: served.dispatch,
      accounts,
      clock,
      logger,
      instance: nodeKey.did,
      config: { ...config, tunnelUrl: urls.tunnel, ...(page ? { page } : {}) },
      ...(tls ? { tls } : {}),
      ...(cluster && { router: cluster.router }),
      rateCounters: shared.rateCounters,
      recordOf: devices.recordOf,
      // Request keys live in one process's memory, so a cluster cannot offer them.
      ...(!cluster && { signRequestKey: (key) => signFor('request-key', key, nodeKey.privateKey) }),
      rootOf: devices.authorization.rootOf,
      publicUrl: delivery.publicUrl,
      describeInstance: delivery.describeInstance,
      ready: () => ready && assertWritable(config.dataDirectory),
      proxyLooksLocal: watchProxy(config, clock),
      defaultAccount: () => defaultAccountOf(reader),
      assertUnlocked: store.assertUnlocked,
      live: hooks.flatMap(({ channels }) => channels ?? []),
      routes: hooks.flatMap(({ routes }) => routes ?? []),
      metrics,
    })

  /** The HTTP server is a quarter of a start, and thin clients do not need it. So it loads on first use. */
  function openHttp(): Promise<Http> {
    http ??= createHttp()
    return http
  }
  async function start(listeners: Listeners): Promise<void> {
    for (const feature of hooks) await feature.start?.(listeners)
  }
  async function listen({ port, network }: Reach = { port: true, network: 'all' }): Promise<{ url: string; local: string }> {
    const stopping = new AbortController()
    const servers: Server[] = []
    closing.push(async () => {
      stopping.abort()
      await withdrawLocalAddress(config).catch(store.failed('closing'))
      await Promise.all([closeServers(servers), http?.then((opened) => opened.close())])
    })
    if (port) address = (await (await openHttp()).listen()).url
    store.operations.logTo(logger)
    const digest = network === 'all' ? undefined : settingsDigest(config)
    const handle: Handler = (request, response) => {
      if (digest) response.setHeader(OFFLINE_HEADER, digest)
      if (endpoint?.(request, response, served)) return
      if (!ready) return void response.destroy()
      openHttp().then(
        ({ serveLocal }) => serveLocal(request, response),
        () => response.destroy(),
      )
    }
    if (network !== 'all') for (const feature of hooks) feature.startOffline?.()
    const local = await publishLocalAddress(config, random)
    servers.push(await listenLocally(local, handle, stopping.signal, logger))
    if (network === 'computers') for (const feature of hooks) feature.startSync?.()
    if (network !== 'none' && !cluster)
      watchNetwork(store.scheduler.scope('watching the network'), () => {
        workPolicy.requestPoll()
        services.mail.reconnect()
        if (network === 'all') delivery.retryNow()
      })
    if (network === 'all') {
      await cluster?.listen(delivery)
      await start({ ...(await openHttp()), ...(!port && { rebind: undefined }) })
    }
    return { url: address ?? '', local }
  }
  const node: VivimNode = {
    dispatch,
    context,
    delivery,
    get accounts() {
      return accounts()
    },
    listen,
    start,
    get addresses() {
      return devices.reached().addresses
    },
    link: (account = first.did) => sessions.createLink(account, capabilities).link,
    signInUrl: async (url, account = first.did) =>
      cluster ? await cluster.signInUrl(url, account) : url + sessions.createLink(account, capabilities, true).link,
    replaced: services.replacement.replaced,
    acceptLink: ({ secret, isProof }) => void sessions.createLink(first.did, capabilities, isProof, secret),
    forMerging: () => ({
      context,
      scopeOf,
      account: context.accountOf(first.did),
      library: services.library.library,
      groupsOf: services.library.projects.index.groups,
      jobs: services.imports.jobs,
      call: internalApi(dispatch, first.did),
    }),
    setWorkPolicy: workPolicy.set,
    syncNow: workPolicy.requestPoll,
    async settle() {
      for (const feature of hooks) await feature.flush?.()
    },
    async idle() {
      // Scheduled tasks start imports, and imports and syncs schedule tasks.
      await store.scheduler.idle()
      for (const feature of hooks) await feature.idle?.()
      await store.scheduler.idle()
    },
    async keychainEntries() {
      const rows = await reader.all<{ device: Did }>('SELECT device FROM account ORDER BY id')
      return keychainEntries(rows.map(({ device }) => device))
    },
    // In a cluster, another process takes over the queue.
    finishSending: async (patience) => (cluster ? 0 : await finishSending(hooks, store.scheduler, patience)),
    close,
    [Symbol.asyncDispose]: close,
  }
  const staging = stagingDirectory(config.dataDirectory)
  await (cluster ? cluster.sweepStaged(staging) : sweepStaged(reader, staging, store.opened, store.keysOf))
  for (const account of store.opened) await host.start(account)
  return node
}
