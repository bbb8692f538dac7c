/** Runs an independent replication loop for each of an account's other nodes. */
import type { KeyObject } from 'node:crypto'
import type { OtherNode } from '../../contract/api/nodes.ts'
import type { ClockReport } from '../../contract/api/sync.ts'
import { isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { isDamage } from '../../log/damage/rows.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import type { ReplicationChannel, ReplicationLink } from '../../ports/live.ts'
import type { PeerAddress, Peers } from '../../ports/peer-transport.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import type { WorkPolicy } from '../../ports/work-policy.ts'
import type { Clocks } from './clocks.ts'
import type { Backfiller } from './fill.ts'
import { backfillOnce, type FillReport } from './fill-peer.ts'
import { checkHost, type HostAuthorization } from './host.ts'
import { dropNode, type KnownNode, putNode, readNodes } from './nodes/known-nodes.ts'
import { type OutboundDeps, runSyncLoop, type SyncReport, unknownPeer } from './outbound.ts'
import { syncPeer } from './peer.ts'
import { peerTokens } from './peer-session.ts'
import { readFirst, readLogSnapshot } from './read.ts'
import { liveSyncStep } from './replicate-live.ts'
import { notifyWaiters, type ReplicatedNode, recordFailure, recordSyncReport, toNodeStatus } from './replicated-node.ts'

export interface ReplicatedAccount {
  readonly id: number
  readonly did: Did
  readonly device: Did
  readonly deviceKey: KeyObject
}
interface PublishedRoute {
  readonly instance: Did
  /** Origins to try when the node's own address fails. */
  readonly web: readonly string[]
  /** Where to sync with it if the user has not added it. */
  readonly url: string | undefined
}
export interface ReplicationDeps {
  reader: Reader
  keysOf: KeysOf
  clock: Clock
  clocks: Pick<Clocks, 'times' | 'heard'>
  random: RandomBytes
  write(queries: readonly Query[]): Promise<void>
  accept: OutboundDeps['accept']
  backfiller: Backfiller
  /** A device's authorization state according to the local log. */
  authorizationOf(account: number, device: Did): Promise<HostAuthorization>
  /** Resolves when an account has new events after the call, or the signal aborts. */
  changed(account: number, signal: AbortSignal): Promise<void>
  /** Schedules `run` and returns a cancel function. */
  after(milliseconds: number, run: () => void): () => void
  peers: Pick<Peers, 'at'>
  /** Other features' channels on the replication connections. */
  channels: readonly ReplicationChannel[]
  workPolicy: WorkPolicy
  /** Called when this node and the peer's device both hold everything. */
  onSynced?(account: number, device: Did): Promise<void>
  /** Called when a peer rejects this device because its chain has forked. */
  onForked(account: number, by: Did): void
  /** Called for unexpected local errors. */
  onError(error: unknown): void
}
const unknownDeviceMessage =
  'The other node does not recognize this device. To pair again, run “vivim pair” there, then “vivim device add-node” here.'
/** How long to wait for peers to respond, in milliseconds. */
const PEER_WAIT_MS = 5000
/** Only a sync tells each node what the other lacks, so one runs this often during a transfer of content. */
const RECOUNT_MS = 2000
export type Replication = ReturnType<typeof createReplication>

export function createReplication(parts: ReplicationDeps) {
  const { reader, keysOf, clock, clocks, random, write, accept, backfiller, changed, after, peers, channels, workPolicy } = parts
  const { authorizationOf, onForked, onError } = parts
  const all = new Map<string, ReplicatedNode>()
  /** Loops deferred until the node is listening, so offline commands contact no peers. */
  let waiting: (() => void)[] | undefined = []
  const published = new Map<number, readonly PublishedRoute[]>()
  const accountIn = (account: number) => ({ id: account, sealer: keysOf(account).sealer })
  const holdings = async (account: number) => ({
    held: await readLogSnapshot(reader, account),
    lacks: await backfiller.count(account),
  })

  function follow(account: ReplicatedAccount, node: KnownNode): ReplicatedNode {
    const stop = new AbortController()
    const others = () => published.get(account.id)?.find(({ instance }) => instance === node.instance)?.web ?? []
    const dial = (): PeerAddress => peers.at(node.url, node.authority, node.instance, others)
    let route = dial()
    const one: ReplicatedNode = {
      account: account.id,
      node,
      stop,
      done: Promise.resolve(),
      host: undefined,
      state: unknownPeer(),
      nudge: new AbortController(),
      round: new AbortController(),
      redial() {
        route = dial()
        one.round.abort()
      },
      asked: [],
      live: false,
      lastEqual: null,
      lastSynced: null,
      isRecountDue: false,
      trouble: null,
    }
    const peer: PeerAddress = {
      post: (...request) => route.post(...request),
      transport: (token) => ({
        ask: (...request) => route.transport(token).ask(...request),
        connect: (signal) => route.transport(token).connect(signal),
      }),
    }
    const first = () => readFirst(reader, accountIn(account.id), account.device)
    const own = {
      reader,
      account: accountIn(account.id),
      accept,
      clocks: {
        times: () => clocks.times(account.id),
        heard: (theirs: ClockReport) => clocks.heard(account.id, node.instance, theirs),
      },
    }
    const who = {
      ...account,
      account: account.did,
      instance: node.instance,
      first,
      async meets(host: Did, token: string) {
        const from = syncPeer(peer.transport(() => Promise.resolve(token)))
        await checkHost({ ...own, peer: from }, () => authorizationOf(account.id, host), stop.signal)
        one.host = host
      },
    }
    const transport = peer.transport(peerTokens(peer, who, clock, stop.signal))
    function recount(): void {
      one.isRecountDue = true
      one.nudge.abort()
    }
    function fill(signal: AbortSignal): Promise<FillReport> {
      let countedAt = clock.now()
      function onProgress(): void {
        if (clock.now() - countedAt < RECOUNT_MS) return
        countedAt = clock.now()
        recount()
      }
      return backfillOnce({ account, backfiller, peer: syncPeer(transport), onProgress }, signal)
    }
    const outbound = {
      ...own,
      transport,
      channels: channels.map(({ type, open }) => ({
        type,
        open: (link: ReplicationLink) => open({ ...link, device: one.host }),
      })),
      peer: syncPeer(transport),
      filling: {
        count: () => backfiller.count(account.id),
        once: (signal: AbortSignal) => whileAllowed(workPolicy, signal, fill),
      },
    }
    /** Whether a transfer has found nothing missing since a sync last did. */
    let foundNothing = false
    const pacing = {
      changed: (signal: AbortSignal) => changed(account.id, signal),
      wait(milliseconds: number, signal: AbortSignal) {
        const isDue = one.asked.length > 0 || one.isRecountDue
        one.isRecountDue = false
        if (isDue) return Promise.resolve()
        one.nudge = new AbortController()
        return waitFor(after, milliseconds, AbortSignal.any([signal, one.nudge.signal]))
      },
      randomFraction: () => Buffer.from(random(4)).readUInt32BE() / 2 ** 32,
      async onReport(report: SyncReport) {
        const lacksHere = await backfiller.count(account.id)
        if (report.lacks + lacksHere === 0) foundNothing = false
        const now = clock.now()
        recordSyncReport(one, report, lacksHere, now)
        if (one.host && one.lastSynced === now) await parts.onSynced?.(account.id, one.host)
        notifyWaiters(one)
      },
      onFilled({ pulled, pushed, lacking }: FillReport) {
        if (pulled + pushed > 0) recount()
        else if (!lacking.here && !lacking.there && !foundNothing) {
          // The other node's transfer was faster. Recount only once: a node that is rebuilding counts chunks that it does not ask for.
          foundNothing = true
          recount()
        }
      },
      onLive(live: boolean) {
        one.live = live
      },
      onError(error: unknown) {
        const { code, title, detail } = toProblem(error)
        const reason = code === 'unavailable' ? (detail ?? title) : [title, detail].filter(Boolean).join(' ')
        recordFailure(one, code, code === 'unauthenticated' ? unknownDeviceMessage : reason, clock.now())
        notifyWaiters(one)
        if (code === 'device-forked') onForked(account.id, node.instance)
        if (!isVivimError(error) || isDamage(error)) onError(error)
      },
    }
    const round = async (): Promise<void> => {
      one.round = new AbortController()
      const ends = AbortSignal.any([stop.signal, one.round.signal, workPolicy.during('sync')])
      await runSyncLoop(outbound, { ...pacing, meanwhile: liveSyncStep(outbound, pacing, ends) }, ends, one.state)
      one.live = false
      if (!workPolicy.allows('sync')) notifyWaiters(one)
    }
    const rounds = async (): Promise<void> => {
      while (!stop.signal.aborted) {
        await workPolicy.when('sync', stop.signal)
        await round()
      }
    }
    const run = (): void => {
      one.done = rounds()
        .catch(onError)
        .finally(() => notifyWaiters(one))
    }
    if (waiting) waiting.push(run)
    else run()
    all.set(node.id, one)
    return one
  }

  const found = (account: number, id: string): ReplicatedNode => {
    const one = all.get(id)
    if (one?.account !== account) throw new VivimError('not-found')
    return one
  }
  /** Error: `not-found`. */
  async function remove(account: number, id: string): Promise<void> {
    const one = found(account, id)
    await write([dropNode(account, id)])
    all.delete(id)
    // A deferred loop exits as soon as it starts.
    one.stop.abort()
    await one.done
  }

  /** Restarts replication with the selected nodes, including sign-in. */
  async function restartWhere(account: ReplicatedAccount, which: (one: ReplicatedNode) => boolean): Promise<void> {
    const before = [...all.values()].filter((one) => one.account === account.id && which(one))
    for (const { stop, node } of before) {
      stop.abort()
      all.delete(node.id)
    }
    await Promise.all(before.map(({ done }) => done))
    for (const { node } of before) follow(account, node)
  }

  // After sleep or a change of network, connections may be silently dead and loops may be in a long backoff.
  workPolicy.onPollRequest(() => {
    for (const { redial } of all.values()) redial()
  })

  return {
    /** Starts the deferred replication loops. */
    begin(): void {
      const runs = waiting ?? []
      waiting = undefined
      for (const run of runs) run()
    },
    /** Loads an account's saved nodes. */
    async start(account: ReplicatedAccount): Promise<void> {
      for (const node of await readNodes(reader, accountIn(account.id))) follow(account, node)
    },
    /** Replaces the routes that the account's other nodes have published. */
    async setRoutes(account: ReplicatedAccount, routes: readonly PublishedRoute[]): Promise<void> {
      published.set(account.id, routes)
      const own = (): KnownNode[] => [...all.values()].flatMap((one) => (one.account === account.id ? one.node : []))
      for (const node of own())
        if (node.isPublished && !routes.some(({ instance, url }) => instance === node.instance && url === node.url))
          await remove(account.id, node.id)
      for (const { instance, url } of routes)
        if (url && !own().some((node) => node.instance === instance))
          follow(account, { id: toBase32(random(16)), url, instance, added: clock.now(), isPublished: true })
    },
    /** Reconnects to an account's nodes with its current device key. */
    restart: (account: ReplicatedAccount): Promise<void> => restartWhere(account, () => true),
    /** Stops sending to a node whose device lost access, until it presents a valid device. */
    async leave(account: ReplicatedAccount, device: Did): Promise<void> {
      const isIt = (one: ReplicatedNode): boolean => one.account === account.id && one.host === device
      if ([...all.values()].some(isIt) && (await authorizationOf(account.id, device)) !== 'authorized')
        await restartWhere(account, isIt)
    },
    followed: (account: number): ReplicatedNode[] => [...all.values()].filter((one) => one.account === account),
    async list(account: number): Promise<OtherNode[]> {
      const held = await holdings(account)
      return [...all.values()]
        .filter((one) => one.account === account && !one.node.isPublished)
        .map((one) => toNodeStatus(one, held, workPolicy))
    },
    /** Syncs now and returns the node's status. Returns immediately if replication is not running. Error: `not-found`. */
    async sync(account: number, id: string, signal: AbortSignal): Promise<OtherNode> {
      const one = found(account, id)
      if (!waiting && workPolicy.allows('sync')) await triggerSync(one, signal)
      return toNodeStatus(one, await holdings(account), workPolicy)
    },
    /** Syncs with all of an account's nodes, waiting briefly for them. Returns false if replication has not started. */
    async pullAll(account: number, signal: AbortSignal): Promise<boolean> {
      if (waiting) return false
      const deadline = new AbortController()
      const cancelTimer = after(PEER_WAIT_MS, () => deadline.abort())
      const ends = AbortSignal.any([signal, deadline.signal])
      const own = [...all.values()].filter((one) => one.account === account)
      if (workPolicy.allows('sync')) await Promise.all(own.map((one) => triggerSync(one, ends)))
      cancelTimer()
      return true
    },
    /**
     * Adds a node. Throws `already-there` if it is already added at that URL, unless `again` is set because this device was
     * just re-authorized.
     */
    async add(
      account: ReplicatedAccount,
      other: Pick<KnownNode, 'url' | 'instance' | 'authority'>,
      { again = false } = {},
    ): Promise<OtherNode> {
      const own = [...all.values()].filter((one) => one.account === account.id)
      if (!again && own.some(({ node }) => !node.isPublished && node.instance === other.instance && node.url === other.url))
        throw new VivimError('already-there', 'Sync with that node is already set up.')
      // Replace stale entries: the node moved, or another node had this URL.
      for (const { node } of own)
        if (node.url === other.url || node.instance === other.instance) await remove(account.id, node.id)
      const node: KnownNode = { ...other, id: toBase32(random(16)), added: clock.now() }
      await write([putNode(accountIn(account.id), node)])
      return toNodeStatus(follow(account, node), await holdings(account.id), workPolicy)
    },
    remove,
    /** Finishes a sync with each node, except those that are waiting for a retry. */
    async idle(): Promise<void> {
      if (waiting || !workPolicy.allows('sync')) return
      const healthy = [...all.values()].filter(({ trouble, stop }) => !trouble && !stop.signal.aborted)
      await Promise.all(healthy.map((one) => triggerSync(one, one.stop.signal)))
    },
    /** Stops replicating an account that is closing. */
    async stop(account: number): Promise<void> {
      const own = [...all.values()].filter((one) => one.account === account)
      for (const { stop, node } of own) {
        stop.abort()
        all.delete(node.id)
      }
      await Promise.all(own.map(({ done }) => done))
    },
    async close(): Promise<void> {
      for (const { stop } of all.values()) stop.abort()
      await Promise.all([...all.values()].map(({ done }) => done))
    },
  }
}

/** Triggers a sync. Resolves when it finishes or the signal aborts. */
const triggerSync = (one: ReplicatedNode, signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    const go = (): void => {
      one.asked = one.asked.filter((other) => other !== go)
      signal.removeEventListener('abort', go)
      resolve()
    }
    one.asked.push(go)
    signal.addEventListener('abort', go, { once: true })
    one.nudge.abort()
  })

/** Transfers files while the work policy allows. The rest are requested when it next does. */
async function whileAllowed(
  workPolicy: WorkPolicy,
  signal: AbortSignal,
  work: (ends: AbortSignal) => Promise<FillReport>,
): Promise<FillReport> {
  const left: FillReport = { pulled: 0, pushed: 0, lacking: { here: true, there: true } }
  if (!workPolicy.allows('files')) return left
  const held = workPolicy.during('files')
  try {
    return await work(AbortSignal.any([signal, held]))
  } catch (error) {
    if (held.aborted && !signal.aborted) return left
    throw error
  }
}

/** Resolves after the delay or when the signal aborts. */
export const waitFor = (after: ReplicationDeps['after'], milliseconds: number, signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal.aborted) return resolve()
    const go = (): void => {
      cancelTimer()
      signal.removeEventListener('abort', go)
      resolve()
    }
    const cancelTimer = after(milliseconds, go)
    signal.addEventListener('abort', go, { once: true })
  })
