/** The relay role: on its own without an account, or added to a node's peer. */

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { after, systemClock, systemRandom } from '../../adapters/clock.ts'
import { makeFolder, replaceFile } from '../../adapters/durable-file.ts'
import { isMissing } from '../../adapters/optional-file.ts'
import { openSqliteStorage } from '../../adapters/storage-sqlite/storage.ts'
import { listenForIngress } from '../../adapters/tunnel/ingress.ts'
import type { ContextWith, FeatureContext } from '../../base/feature.ts'
import { createScheduler } from '../../base/scheduler.ts'
import type { Config } from '../../config/config.ts'
import { VivimError } from '../../contract/errors.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { listenForProbes } from '../../http/listeners/probes.ts'
import type { Logger } from '../../http/problems.ts'
import { cardRules } from '../../network/p2p/delivery-link.ts'
import { createPeerHost, type PeerHost } from '../../network/p2p/host.ts'
import { serveAnonymousRoute } from '../../network/relay/anonymous-route.ts'
import { createIngress } from '../../network/relay/ingress.ts'
import { isMember, serveRelay } from '../../network/relay/server.ts'
import { createRelayStore, type RelayStore, relayMigrations } from '../../network/relay/store.ts'
import { findStunServers } from '../../network/relay/stun.ts'
import { serveTurn } from '../../network/turn/index.ts'
import type { Peer } from '../../ports/p2p.ts'
import { type CleanupStack, createCleanupStack } from '../cleanup.ts'

type RoleContext = ContextWith<'config' | 'clock' | 'failed' | 'scheduler'>

export interface RunningRelay extends AsyncDisposable {
  readonly peerId: string
  readonly addresses: readonly string[]
  /** Serves only the health probes. */
  readonly url: string
}

type RelayPlace = Pick<Config, 'dataDirectory'>

const relayDirectory = (config: RelayPlace): string => join(config.dataDirectory, 'relay')

/** The peer host of a node or a relay. libp2p is loaded when it first starts. */
export function createHost({ config, clock, failed, scheduler, instance }: RoleContext & ContextWith<'instance'>): PeerHost {
  const host: PeerHost = createPeerHost({
    instance,
    failed,
    scheduler,
    settings: config,
    startPeer: async (options) => (await import('../../adapters/libp2p/peer.ts')).startPeer(options),
    options: {
      records: cardRules(clock),
      stunServers: () => findStunServers(host),
      relayFor: config.roles.includes('relay') ? (peer) => isMember(config, peer) : undefined,
    },
  })
  return host
}

async function openIngress(config: Config, closing: CleanupStack): Promise<((peer: Peer) => Promise<void>) | undefined> {
  if (config.ingressDomain === undefined || config.torOnly) return undefined
  const ingress = createIngress(config)
  const { port, close } = await listenForIngress(config.ingressPort, ingress.open, config.ingressHost)
  closing.push(close)
  return (peer) => ingress.serve(peer, config.ingressPublicPort ?? port)
}

export async function openRelayStore(
  { config, clock }: ContextWith<'clock' | 'config'>,
  closing: CleanupStack,
): Promise<RelayStore> {
  const storage = await openSqliteStorage({ directory: relayDirectory(config), migrations: relayMigrations })
  closing.push(() => storage[Symbol.asyncDispose]())
  return createRelayStore(storage, clock, config)
}

/** Opens the relay's database. Returns a function that adds every relay service to a peer. */
export async function openRelayServices(context: RoleContext, closing: CleanupStack): Promise<(peer: Peer) => Promise<void>> {
  const store = await openRelayStore(context, closing)
  const serveIngress = await openIngress(context.config, closing)
  return async (peer) => {
    await serveIngress?.(peer)
    await serveRelay(peer, store, context)
    await serveAnonymousRoute(peer, context.config)
    await serveTurn(peer, context, (id) => isMember(context.config, id))
  }
}

/** Like an SSH host key, this key only identifies the server, so it is stored without a passphrase. */
export async function openRelayKey(config: RelayPlace): Promise<FeatureContext['instance']> {
  const path = join(relayDirectory(config), 'key')
  const seed = await readFile(path).catch(async (error: unknown) => {
    if (!isMissing(error)) throw error
    const fresh = systemRandom(32)
    await makeFolder(relayDirectory(config))
    await replaceFile(path, fresh)
    return fresh
  })
  if (seed.length !== 32) throw new VivimError('keychain-corrupt', `Restore ${path}, or delete it to get a new address.`)
  const privateKey = privateKeyOf(seed)
  return { did: didOf(privateKey), privateKey }
}

/** Errors: `cannot-listen`, `store-locked`, `keychain-corrupt`, `network-off`. */
export async function startRelay(config: Config, logger: Logger): Promise<RunningRelay> {
  const failed = (task: string) => (error: unknown) => logger.error({ err: error }, task)
  const scheduler = createScheduler({ clock: systemClock, after, failed })
  const context = { config, failed, scheduler, clock: systemClock }
  const closing = createCleanupStack(failed('closing'))
  try {
    const attach = await openRelayServices(context, closing)
    const host = createHost({ ...context, instance: await openRelayKey(config) })
    host.use(attach)
    closing.push(host.stop)
    await host.start()
    if (host.failure()) throw host.failure()
    const peer = await host.peer()
    const probes = await listenForProbes(config, logger)
    closing.push(probes.close)
    return { peerId: peer.id, addresses: peer.addresses(), url: probes.url, [Symbol.asyncDispose]: closing.close }
  } catch (error) {
    await closing.close()
    throw error
  }
}
