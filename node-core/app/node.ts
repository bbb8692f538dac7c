/**
 * The composition root: builds a node from its configuration and platform adapters. Concrete implementations are chosen only
 * in `app/` and `bin/`.
 */

import { createProxies } from '../adapters/web/proxies.ts'
import type { Config } from '../config.ts'
import { type Api, api } from '../contract/api/index.ts'
import { browserProtocol } from '../contract/framed-http.ts'
import type { Did } from '../contract/ids.ts'
import { capabilities, type Handlers } from '../contract/method.ts'
import { signFor } from '../crypto/signing.ts'
import { createDispatch, type Dispatch } from '../dispatch.ts'
import { statusHandlers } from '../features/admin/status.ts'
import { rootHandlers } from '../features/devices/root-handlers.ts'
import type { FeatureContext } from '../features/feature.ts'
import { stagedBytes, sweepStaged } from '../features/imports/staged.ts'
import { noteChannel } from '../features/notes/live-channel.ts'
import { createLiveNotes } from '../features/notes/live-notes.ts'
import { replicatedNotes } from '../features/notes/replicated-notes.ts'
import { isLoopbackAddress } from '../http/hosts.ts'
import { publishLocalAddress, withdrawLocalAddress } from '../http/local.ts'
import { createMetrics } from '../http/metrics.ts'
import { createHttp } from '../http/server.ts'
import type { Delivery } from '../network/delivery/index.ts'
import { handleLimited } from '../network/p2p/rpc.ts'
import type { WorkPolicyState } from '../ports/work-policy.ts'
import { type Accounts, createAccounts } from './accounts.ts'
import { bearerTokens } from './bearer-tokens.ts'
import { createCleanupStack } from './cleanup.ts'
import { commandOptions } from './command-options.ts'
import { createContent } from './content.ts'
import { createDevices } from './devices.ts'
import { createFeatureContext } from './feature-context.ts'
import { createFeatures } from './features.ts'
import { stagingDirectory } from './files.ts'
import { watchFormerDevices } from './former-devices.ts'
import { restrictHostedUsers } from './hosted-access.ts'
import { keychainEntries } from './keychain-entries.ts'
import { assertWritable, registerMetrics, trackCalls } from './monitoring.ts'
import { createNodes } from './nodes.ts'
import { createOutbound, type OutboundAdapters } from './outbound.ts'
import { serveSync } from './peer-sync.ts'
import { createRenewal } from './renewal.ts'
import { openSharedState } from './shared-state.ts'
import { openStore, type StoreOptions } from './store.ts'

/** Dependencies that differ between desktop, server and tests. */
export interface NodeAdapters extends StoreOptions {
  /** Directory of the built UI. */
  page?: string
  outbound?: OutboundAdapters
}

export interface VivimNode extends AsyncDisposable {
  readonly dispatch: Dispatch
  readonly context: FeatureContext
  readonly delivery: Delivery
  readonly accounts: readonly Did[]
  /** Listens on the configured address and on the local socket. */
  listen(): Promise<{ url: string; local: string }>
  /** URLs at which other machines can reach this node, best first. */
  readonly addresses: readonly string[]
  /** A one-time sign-in link: path and fragment. */
  link(account?: Did): string
  /** Like `link`, as a whole URL. Works in a cluster, where it is undefined if the account cannot be reached. */
  signInUrl(origin: string, account?: Did): Promise<string | undefined>
  /** Sets the background-work policy. */
  setWorkPolicy(workPolicy: WorkPolicyState): void
  /** Syncs with other nodes now, for example after waking or a network change. */
  syncNow(): void
  /** Flushes pending edits to the log. Call before the machine sleeps. */
  settle(): Promise<void>
  /** Resolves when no background task is running or due. */
  idle(): Promise<void>
  /** Names of all keychain entries the store may have created. */
  keychainEntries(): Promise<string[]>
  close(): Promise<void>
}

/** Opens the store, or creates it with a first account. Errors: `keys-missing`, storage and keychain errors. */
export async function createNode(config: Config, { page, ...options }: NodeAdapters): Promise<VivimNode> {
  const { logger } = options
  const closing = createCleanupStack((error) => {
    logger.error({ err: error }, 'closing')
  })
  let address: string | null = null
  let ready = false
  const close = (): Promise<void> => {
    ready = false
    return closing.close()
  }
  try {
    const store = await openStore(config, options, closing)
    const { reader, writer, keyring, keysOf, accountOf, append, random, clock, after, workPolicy, opened, first } = store
    const content = await createContent(store, closing)
    const proxies = createProxies(config)
    const tunnelUrl = (): string | undefined => features.tunnel.url()
    const nodes = createNodes(store, content, closing, proxies)
    const devices = await createDevices(store, content, nodes, () => address, closing, tunnelUrl)
    const renewal = createRenewal(store, nodes, devices, closing)
    await watchFormerDevices(store, closing)
    const { sessions, authorization, instance, tls } = devices
    const { jobs, watching } = content

    const liveNotes = createLiveNotes({
      ...{ reader, keysOf, accountOf, append, random, after },
      nameOf: ({ account, session }) => sessions.list(account).find(({ id }) => id === session)?.name ?? null,
      onError: store.failed('writing a note'),
    })
    closing.push(() => liveNotes.close())
    store.onCommit((account) => liveNotes.touched(account))
    nodes.speak(replicatedNotes(liveNotes, after))
    const metrics = createMetrics()
    registerMetrics(metrics.registry, store, content, nodes)
    const host: Accounts = createAccounts({
      store,
      content,
      nodes,
      devices,
      settle: liveNotes.settle,
      hooks: () => features.hooks,
    })
    const cluster =
      store.cluster &&
      (await import('./cluster/cluster.ts')).createCluster(
        store.cluster,
        { store, content, nodes, devices, host, metrics },
        closing,
      )
    const shared = await openSharedState(store, closing)
    const context = createFeatureContext(store, content, devices, metrics.registry, host, shared)
    const direct = createOutbound(config, proxies, () => address, options.outbound)
    const outbound = cluster?.outbound(direct) ?? direct
    const features = await createFeatures(
      context,
      { store, content, nodes, devices, outbound, dispatch: () => dispatch },
      closing,
    )

    const staging = stagingDirectory(config.dataDirectory)
    const handlers: Handlers<Api> = {
      ...content.handlers,
      ...nodes.handlers,
      ...devices.handlers,
      ...liveNotes.handlers,
      ...features.handlers,
      async 'sessions.end-all'(input, call) {
        await features.tokens.revokeAll(call.account)
        return await devices.handlers['sessions.end-all'](input, call)
      },
      ...rootHandlers({ ...{ keysOf, accountOf, authorization, renew: renewal.renew }, accountDeps: store.accountDeps }),
      ...statusHandlers({
        ...{ reader, writer, keysOf, clock, jobs, host, instance, isOpen: keyring.has },
        ...{ keychain: store.keychain, blobs: content.blobs, missing: store.missing, accountDeps: store.accountDeps },
        ...{ find: accountOf, started: store.started, integrity: store.integrity, version: config.version },
        address: () => address,
        get reach() {
          return isLoopback(config.host) && config.names.length === 0 && !config.publicUrl && !tunnelUrl() ? 'machine' : 'network'
        },
        nodes: nodes.following.list,
        commandOptions: (did) => commandOptions(config, keyring.accounts.length + store.missing.length > 1 ? did : undefined),
        clockTrouble: nodes.clocks.troubleOf,
        stagingBytes: (account) => stagedBytes(reader, staging, account),
      }),
    }
    const dispatch: Dispatch = trackCalls(
      restrictHostedUsers(cluster?.dispatch(handlers) ?? createDispatch(api, handlers), features.hosting, store),
      store.operations,
    )
    const accounts = (): Did[] => keyring.accounts.map((account) => account.did)
    const http = await createHttp({
      sessions: bearerTokens(sessions, features.tokens),
      ...{ dispatch, instance, accounts, clock, logger },
      config: { ...config, tunnelUrl, ...(page ? { page } : {}) },
      ...(tls ? { tls } : {}),
      ...(cluster && { router: cluster.router }),
      rateCounters: shared.rateCounters,
      recordOf: devices.recordOf,
      // Request keys live in one process's memory, so a cluster cannot offer them.
      ...(!cluster && { signRequestKey: (key) => signFor('request-key', key, context.instance.privateKey) }),
      rootOf: authorization.rootOf,
      publicUrl: features.delivery.publicUrl,
      describeInstance: features.delivery.describeInstance,
      ready: () => ready && assertWritable(config.dataDirectory),
      assertUnlocked: store.assertUnlocked,
      live: [noteChannel(liveNotes), nodes.channel, ...features.hooks.flatMap(({ channels }) => channels ?? [])],
      routes: features.hooks.flatMap(({ routes }) => routes ?? []),
      metrics,
    })
    closing.push(() => http.close())
    nodes.setPeerHost(features.p2p.host)
    serveSync(features.p2p.host, http.acceptPeer)
    features.tunnel.serveWith(http.acceptTunnel)
    features.p2p.host.use((peer) => handleLimited(peer, browserProtocol, http.acceptBrowser))

    await (cluster ? cluster.sweepStaged(staging) : sweepStaged(reader, staging, opened, keysOf))
    for (const account of opened) await host.start(account)
    ready = true
    return {
      dispatch,
      context,
      delivery: features.delivery,
      get accounts() {
        return accounts()
      },
      async listen() {
        const { url } = await http.listen()
        address = url
        store.operations.logTo((fields, message) => logger.error(fields, message))
        const local = await publishLocalAddress(config, random)
        closing.push(() => withdrawLocalAddress(config))
        await http.listenLocal(local)
        await cluster?.listen(features.delivery)
        renewal.begin()
        watching.begin()
        for (const feature of features.hooks) await feature.start?.()
        nodes.following.begin()
        return { url, local }
      },
      get addresses() {
        return devices.reached().addresses
      },
      link: (account = first.did) => sessions.createLink(account, capabilities).link,
      signInUrl: async (url, account = first.did) =>
        cluster ? await cluster.signInUrl(url, account) : url + sessions.createLink(account, capabilities).link,
      setWorkPolicy: workPolicy.set,
      syncNow: workPolicy.requestPoll,
      settle: () => liveNotes.settle(),
      idle: store.scheduler.idle,
      async keychainEntries() {
        const rows = await reader.all<{ device: Did }>('SELECT device FROM account ORDER BY id')
        return keychainEntries(rows.map(({ device }) => device))
      },
      close,
      [Symbol.asyncDispose]: close,
    }
  } catch (error) {
    await close()
    throw error
  }
}

const isLoopback = (host: string): boolean => host === 'localhost' || isLoopbackAddress(host)
