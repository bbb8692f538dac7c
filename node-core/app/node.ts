/**
 * The composition root: builds a node from its configuration and platform adapters. Concrete implementations are chosen only
 * in `app/` and `bin/`.
 */

import { createProxies } from '../adapters/web/proxies.ts'
import { withProtectiveMethods } from '../base/allowance.ts'
import type { FeatureContext, Listeners } from '../base/feature.ts'
import type { Config } from '../config/config.ts'
import { api } from '../contract/api/index.ts'
import type { Did } from '../contract/ids.ts'
import { capabilities } from '../contract/method.ts'
import { signFor } from '../crypto/signing.ts'
import { createDispatch, type Dispatch } from '../dispatch/dispatch.ts'
import { publishLocalAddress, type SocketName, withdrawLocalAddress } from '../http/listeners/local.ts'
import { createHttp, type Http } from '../http/server.ts'
import { sweepStaged } from '../library/imports/staged.ts'
import type { TransportHost } from '../network/delivery/index.ts'
import { defaultAccountOf } from '../operations/admin/default-account.ts'
import type { WorkPolicyState } from '../ports/work-policy.ts'
import { bearerTokens } from './bearer-tokens.ts'
import { features, hostedAccess } from './features.ts'
import { finishSending } from './finish-sending.ts'
import { markForegroundCalls } from './foreground-calls.ts'
import { restrictHostedUsers } from './hosted-access.ts'
import type { LibraryCore } from './library-features.ts'
import { type LibraryNode, openLibraryNode, type Whole } from './library-node.ts'
import type { LocalEndpoint } from './local-endpoint.ts'
import { assertWritable, trackCalls } from './monitoring.ts'
import { createOutbound, type OutboundAdapters } from './network/outbound.ts'
import { watchProxy } from './network/proxy.ts'
import type { NodeUrls } from './network/reachable-addresses.ts'
import type { Core } from './network-features.ts'
import { stagingDirectory } from './storage/files.ts'
import { keychainEntries } from './storage/keychain-entries.ts'
import type { StoreOptions } from './storage/store.ts'

/** Dependencies that differ between desktop, server and tests. */
export interface NodeAdapters extends StoreOptions, Pick<LibraryCore, 'searchModel'> {
  /** Directory of the built UI. */
  page?: string
  outbound?: OutboundAdapters
  endpoint?: LocalEndpoint
}

export interface VivimNode extends AsyncDisposable {
  readonly dispatch: Dispatch
  readonly context: FeatureContext
  readonly delivery: TransportHost
  readonly accounts: readonly Did[]
  /** Listens on the configured address and on the local socket. */
  listen(): Promise<{ url: string; local: string }>
  /** Instead of `listen`: starts the features without a server, for a node whose transports are in the same process. */
  start(listeners: Listeners): Promise<void>
  /** Instead of `listen`, for a command: serves agents on their socket, and imports from watched folders. Uses no network. */
  listenLocally(): Promise<void>
  /** URLs at which other machines can reach this node, best first. */
  readonly addresses: readonly string[]
  /** A one-time sign-in link: path and fragment. */
  link(account?: Did): string
  /** Like `link`, as a whole URL. Works in a cluster, where it is undefined if the account cannot be reached. */
  signInUrl(origin: string, account?: Did): Promise<string | undefined>
  /** Resolves when pairing has replaced the account. Close the node, open it again, and pass the result to `acceptLink`. */
  readonly replaced: Promise<string>
  /** Makes a sign-in link from a secret that the user's browser already has. */
  acceptLink(secret: string): void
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
  finishSending(): Promise<number>
  close(): Promise<void>
}

/** Opens the store, or creates it with a first account. Errors: `keys-missing`, storage and keychain errors. */
export async function createNode(config: Config, adapters: NodeAdapters): Promise<VivimNode> {
  const completed = Promise.withResolvers<Whole>()
  const library = await openLibraryNode(config, adapters, () => completed.promise)
  try {
    const { store, host } = library
    const whole = await completeNode(library, adapters)
    library.completed(whole)
    completed.resolve(whole)
    const staging = stagingDirectory(config.dataDirectory)
    await (whole.cluster ? whole.cluster.sweepStaged(staging) : sweepStaged(store.reader, staging, store.opened, store.keysOf))
    for (const account of store.opened) await host.start(account)
    return whole.node
  } catch (error) {
    await library.closing.close()
    throw error
  }
}

/** Creates the features that follow the library's. The caller starts the accounts. */
export async function completeNode(library: LibraryNode, { page, endpoint, ...options }: NodeAdapters) {
  const { store, host, hooks, closing, metrics, nodeKey, shared, context } = library
  const { config, logger, reader, keyring, random, clock, workPolicy, first } = store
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
  const core: Core = { ...library.services, nodeKey, accounts: host, outbound, proxies, urls, scopeOf, dispatch: () => dispatch }
  const { services, ...created } = await features.create(context, core)
  const handlers = withProtectiveMethods(api, { ...library.handlers, ...created.handlers })
  const { devices, delivery, hosting, tokens } = services
  const { sessions } = devices
  const tls = devices.lan.tls()
  const cluster = services.cluster.member

  const guarded = cluster?.dispatch(handlers, scopeOf) ?? createDispatch(api, handlers, { scopeOf })
  const dispatch: Dispatch = trackCalls(restrictHostedUsers(guarded, hosting, store, hostedAccess), store.operations)
  const accounts = (): Did[] => keyring.accounts.map((account) => account.did)
  const served = { dispatch: markForegroundCalls(dispatch), config, isClosing: () => !ready }
  const openHttp = () =>
    createHttp({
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

  async function start(listeners: Listeners): Promise<void> {
    for (const feature of hooks) await feature.start?.(listeners)
  }
  async function listenOn(http: Http, socket: SocketName): Promise<string> {
    const local = await publishLocalAddress(config, random, socket)
    closing.push(() => withdrawLocalAddress(config, socket))
    await http.listenLocal(local, endpoint && ((request, response) => endpoint(request, response, served)))
    return local
  }
  const node: VivimNode = {
    dispatch,
    context,
    delivery,
    get accounts() {
      return accounts()
    },
    async listen() {
      const http = await openHttp()
      closing.push(() => http.close())
      const { url } = await http.listen()
      address = url
      store.operations.logTo((fields, message) => logger.error(fields, message))
      const local = await listenOn(http, 'node')
      await cluster?.listen(delivery)
      await start(http)
      return { url, local }
    },
    start,
    async listenLocally() {
      for (const feature of hooks) feature.startOffline?.()
      const http = await openHttp()
      closing.push(() => http.close())
      await listenOn(http, 'idle')
    },
    get addresses() {
      return devices.reached().addresses
    },
    link: (account = first.did) => sessions.createLink(account, capabilities).link,
    signInUrl: async (url, account = first.did) =>
      cluster ? await cluster.signInUrl(url, account) : url + sessions.createLink(account, capabilities, true).link,
    replaced: services.replacement.replaced,
    acceptLink: (secret) => void sessions.createLink(first.did, capabilities, false, secret),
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
    finishSending: async () => (cluster ? 0 : await finishSending(hooks, store.scheduler)),
    close,
    [Symbol.asyncDispose]: close,
  }
  const whole: Whole = {
    dispatch,
    features: services,
    createLink: (did) => node.link(did),
    remote: (...task) => cluster?.callTask(...task),
  }
  return { ...whole, node, cluster, openHttp }
}
