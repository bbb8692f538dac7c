/** Owns the peer's lifetime. A change of settings replaces the peer, so protocols attach through `use`. */

import { generateKeyPairSync } from 'node:crypto'
import type { ContextWith } from '../../base/feature.ts'
import type { NetworkStatus } from '../../contract/api/network.ts'
import { VivimError } from '../../contract/errors.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { Peer, PeerOptions, StartPeer } from '../../ports/p2p.ts'
import { createLock } from '../../util/lock.ts'
import { modeOf, type PeerSettings, peerOptionsOf } from './settings.ts'

export interface PeerHost {
  readonly id: string
  settings(): PeerSettings
  state(): NetworkStatus['state']
  /** Why the last start failed. */
  failure(): unknown
  current(): Peer | undefined
  /** The peer, once a start that is under way has finished. */
  settled(): Promise<Peer | undefined>
  /** Like `settled`. Errors: `network-off`, `peer-unreachable`. */
  peer(): Promise<Peer>
  /** Calls `attach` for each peer that starts later. It must not wait for the network. Clean up on `peer.stopped`. */
  use(attach: (peer: Peer) => void | Promise<void>): void
  /** Calls `amend` before each start of the peer, and applies the options that it returns. */
  configure(amend: (settings: PeerSettings) => Partial<PeerOptions>): void
  /** Resolves even if the start fails; see `failure`. */
  start(): Promise<void>
  /** Instead of `start`: the first call of `peer` starts one that listens nowhere and serves nothing. */
  allowDialling(): void
  reconfigure(changes: Partial<PeerSettings>): Promise<void>
  stop(): Promise<void>
}

interface HostDeps extends ContextWith<'instance' | 'failed' | 'scheduler'> {
  readonly settings: PeerSettings
  readonly startPeer: StartPeer
  readonly options: Pick<PeerOptions, 'records' | 'relayFor' | 'stunServers'>
}

export function createPeerHost({ instance, failed, scheduler, startPeer, options, settings: initial }: HostDeps): PeerHost {
  const attachments: Parameters<PeerHost['use']>[0][] = []
  const amendments: Parameters<PeerHost['configure']>[0][] = []
  let settings = initial
  let serving = false
  let mayDial = false
  let dialler: Peer | undefined
  let peer: Peer | undefined
  let release: Peer['release'] | undefined
  let failure: unknown
  const exclusive = createLock()
  const isWanted = (): boolean => serving && modeOf(settings) !== 'off'

  async function stopPeer(): Promise<void> {
    const old = peer ?? dialler
    peer = dialler = undefined
    await old?.stop().catch(failed('stopping the peer'))
  }
  async function replacePeer(): Promise<void> {
    failure = undefined
    await stopPeer()
    if (!isWanted()) return
    try {
      const base = { ...peerOptionsOf(settings, instance.did), ...options, key: instance.privateKey }
      const started = await startPeer(Object.assign(base, ...amendments.map((amend) => amend(settings))))
      peer = started
      release = started.release
      for (const attach of attachments) await attach(started)
      // An unreachable bootstrap peer is common, so it is not logged.
      const tasks = scheduler.scope(() => {}, started.stopped)
      for (const address of settings.bootstrap)
        tasks.repeat(address, { everyMs: 60_000 }, () => started.connect(targetOf(address)))
    } catch (error) {
      failure = error
      failed('starting the peer')(error)
      await stopPeer()
    }
  }
  async function startDialler(): Promise<Peer> {
    if (!mayDial || modeOf(settings) === 'off') throw new VivimError('network-off')
    const { internet = false } = peerOptionsOf(settings, instance.did)
    // With the node's own key, the other computer would take this for a node that it can call.
    const key = generateKeyPairSync('ed25519').privateKey
    dialler ??= await startPeer({
      key,
      listen: [],
      internet,
      allowLoopback: settings.allowLoopbackPeers,
      records: options.records,
    })
    release = dialler.release
    return dialler
  }
  const apply = (): Promise<void> => exclusive(replacePeer)

  return {
    id: peerIdOf(instance.did),
    settings: () => settings,
    state: () => (peer ? 'running' : failure ? 'failed' : isWanted() ? 'starting' : 'off'),
    failure: () => failure,
    current: () => peer,
    settled: () => exclusive(() => peer),
    async peer() {
      if (mayDial) return await exclusive(startDialler)
      await exclusive(() => {})
      if (!peer) throw new VivimError(isWanted() ? 'peer-unreachable' : 'network-off', undefined, { cause: failure })
      return peer
    },
    use: (attach) => void attachments.push(attach),
    configure: (amend) => void amendments.push(amend),
    start() {
      serving = true
      // Loading libp2p blocks the event loop, so the node first gets a moment to report that it is ready.
      if (isWanted()) void exclusive(() => new Promise((resolve) => setTimeout(resolve, 100)))
      return apply()
    },
    allowDialling() {
      mayDial = true
    },
    reconfigure(changes) {
      settings = { ...settings, ...changes }
      return Object.keys(changes).every((key) => key === 'declinedHelpers') ? Promise.resolve() : apply()
    },
    async stop() {
      serving = mayDial = false
      await apply()
      const last = release
      release = undefined
      await last?.().catch(failed('releasing the peer'))
    },
  }
}
