/** Runs an independent replication loop for each of an account's other nodes. */
import type { KeyObject } from 'node:crypto'
import type { OtherNode } from '../../contract/api/nodes.ts'
import type { Times } from '../../contract/api/sync.ts'
import { isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Clock, RandomBytes } from '../../ports/clock.ts'
import type { FollowedChannel } from '../../ports/live.ts'
import type { Peers } from '../../ports/peer-transport.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Query, Reader } from '../../ports/storage.ts'
import type { Pace } from '../../ports/work-policy.ts'
import type { Clocks } from './clocks.ts'
import type { Filler } from './fill.ts'
import { type FillReport, fillOnce } from './fill-peer.ts'
import { checkHost, type HostStanding } from './host.ts'
import { dropNode, type KnownNode, putNode, readNodes } from './nodes/known-nodes.ts'
import { followPeer, type OutboundDeps, type SyncReport, unknownPeer } from './outbound.ts'
import { syncPeer } from './peer.ts'
import { peerTokens } from './peer-session.ts'
import { readFirst, readHeld } from './read.ts'
import { liveMeanwhile } from './replicate-live.ts'
import { type Followed, inTrouble, noteReport, shown, tell } from './replicated-node.ts'

export interface FollowedAccount {
  readonly id: number
  readonly did: Did
  readonly device: Did
  readonly deviceKey: KeyObject
}
export interface FollowingDeps {
  reader: Reader
  keysOf: KeysOf
  clock: Clock
  clocks: Pick<Clocks, 'times' | 'heard'>
  random: RandomBytes
  write(queries: readonly Query[]): Promise<void>
  accept: OutboundDeps['accept']
  filler: Filler
  /** A device's authorization state according to the local log. */
  standingOf(account: number, device: Did): Promise<HostStanding>
  /** Resolves when an account has new events after the call, or the signal aborts. */
  changed(account: number, signal: AbortSignal): Promise<void>
  /** Schedules `run` and returns a cancel function. */
  after(milliseconds: number, run: () => void): () => void
  peers: Pick<Peers, 'at'>
  /** Other features' channels on the replication connections. */
  channels: readonly FollowedChannel[]
  pace: Pace
  /** Called when a peer rejects this device because its chain has forked. */
  onForked(account: number, by: Did): void
  /** Called for unexpected local errors. */
  onError(error: unknown): void
}
const notKnown =
  'The other node does not recognize this device. To pair again, run “vivim pair” there, then “vivim device add-node” here.'
/** How long to wait for peers to respond, in milliseconds. */
const HEARING = 5000
export type Following = ReturnType<typeof createFollowing>

export function createFollowing(parts: FollowingDeps) {
  const { reader, keysOf, clock, clocks, random, write, accept, filler, changed, after, peers, channels, pace } = parts
  const { standingOf, onForked, onError } = parts
  const all = new Map<string, Followed>()
  /** Loops deferred until the node is listening, so offline commands contact no peers. */
  let waiting: (() => void)[] | undefined = []
  const accountIn = (account: number) => ({ id: account, sealer: keysOf(account).sealer })

  function follow(account: FollowedAccount, node: KnownNode): Followed {
    const stop = new AbortController()
    const one: Followed = {
      ...{ account: account.id, node, stop, done: Promise.resolve(), host: undefined },
      ...{ state: unknownPeer(), nudge: new AbortController(), round: new AbortController(), asked: [] },
      ...{ live: false, lastSynced: null, trouble: null },
    }
    const peer = peers.at(node.url, node.authority)
    const first = () => readFirst(reader, accountIn(account.id), account.device)
    const own = {
      ...{ reader, account: accountIn(account.id), accept },
      clocks: {
        times: () => clocks.times(account.id),
        heard: (theirs: Times) => clocks.heard(account.id, node.instance, theirs),
      },
    }
    const who = {
      ...{ ...account, account: account.did, instance: node.instance, first },
      async meets(host: Did, token: string) {
        const from = syncPeer(peer.door(() => Promise.resolve(token)))
        await checkHost({ ...own, peer: from }, () => standingOf(account.id, host), stop.signal)
        one.host = host
      },
    }
    const door = peer.door(peerTokens(peer, who, clock, stop.signal))
    const outbound = {
      ...{ ...own, door, channels, peer: syncPeer(door) },
      filling: {
        count: () => filler.count(account.id),
        once: (signal: AbortSignal) =>
          whileAllowed(pace, signal, (ends) => fillOnce({ account, filler, peer: syncPeer(door) }, ends)),
      },
    }
    const pacing = {
      changed: (signal: AbortSignal) => changed(account.id, signal),
      wait(milliseconds: number, signal: AbortSignal) {
        if (one.asked.length > 0) return Promise.resolve()
        one.nudge = new AbortController()
        return waitFor(after, milliseconds, AbortSignal.any([signal, one.nudge.signal]))
      },
      chance: () => Buffer.from(random(4)).readUInt32BE() / 2 ** 32,
      onReport(report: SyncReport) {
        noteReport(one, report, clock.now())
        tell(one)
      },
      onLive(live: boolean) {
        one.live = live
      },
      onError(error: unknown) {
        const { code, title, detail } = toProblem(error)
        const told = code === 'unavailable' ? (detail ?? title) : [title, detail].filter(Boolean).join(' ')
        inTrouble(one, code, code === 'unauthenticated' ? notKnown : told, clock.now())
        tell(one)
        if (code === 'device-forked') onForked(account.id, node.instance)
        if (!isVivimError(error)) onError(error)
      },
    }
    const round = async (): Promise<void> => {
      one.round = new AbortController()
      const ends = AbortSignal.any([stop.signal, one.round.signal, pace.during('sync')])
      await followPeer(outbound, { ...pacing, meanwhile: liveMeanwhile(outbound, pacing, ends) }, ends, one.state)
      one.live = false
      if (!pace.allows('sync')) tell(one)
    }
    const rounds = async (): Promise<void> => {
      while (!stop.signal.aborted) {
        await pace.when('sync', stop.signal)
        await round()
      }
    }
    const run = (): void => {
      one.done = rounds()
        .catch(onError)
        .finally(() => tell(one))
    }
    if (waiting) waiting.push(run)
    else run()
    all.set(node.id, one)
    return one
  }

  const found = (account: number, id: string): Followed => {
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
  async function anew(account: FollowedAccount, which: (one: Followed) => boolean): Promise<void> {
    const before = [...all.values()].filter((one) => one.account === account.id && which(one))
    for (const { stop, node } of before) {
      stop.abort()
      all.delete(node.id)
    }
    await Promise.all(before.map(({ done }) => done))
    for (const { node } of before) follow(account, node)
  }

  // After sleep, connections may be silently dead and loops may be in a long backoff.
  pace.onLook(() => {
    for (const { round } of all.values()) round.abort()
  })

  return {
    /** Starts the deferred replication loops. */
    begin(): void {
      const runs = waiting ?? []
      waiting = undefined
      for (const run of runs) run()
    },
    /** Loads an account's saved nodes. */
    async start(account: FollowedAccount): Promise<void> {
      for (const node of await readNodes(reader, accountIn(account.id))) follow(account, node)
    },
    /** Reconnects to an account's nodes with its current device key. */
    restart: (account: FollowedAccount): Promise<void> => anew(account, () => true),
    /** Stops sending to a node whose device lost access, until it presents a valid device. */
    async leave(account: FollowedAccount, device: Did): Promise<void> {
      const isIt = (one: Followed): boolean => one.account === account.id && one.host === device
      if ([...all.values()].some(isIt) && (await standingOf(account.id, device)) !== 'stands') await anew(account, isIt)
    },
    async list(account: number): Promise<OtherNode[]> {
      const held = await readHeld(reader, account)
      return [...all.values()].filter((one) => one.account === account).map((one) => shown(one, held, pace))
    },
    /** Syncs now and returns the node's status. Returns immediately if replication is not running. Error: `not-found`. */
    async sync(account: number, id: string, signal: AbortSignal): Promise<OtherNode> {
      const one = found(account, id)
      if (!waiting && pace.allows('sync')) await nextOf(one, signal)
      return shown(one, await readHeld(reader, account), pace)
    },
    /** Syncs with all of an account's nodes, waiting briefly for them. Returns false if replication has not started. */
    async hearAll(account: number, signal: AbortSignal): Promise<boolean> {
      if (waiting) return false
      const patience = new AbortController()
      const cancelTimer = after(HEARING, () => patience.abort())
      const ends = AbortSignal.any([signal, patience.signal])
      const own = [...all.values()].filter((one) => one.account === account)
      if (pace.allows('sync')) await Promise.all(own.map((one) => nextOf(one, ends)))
      cancelTimer()
      return true
    },
    /**
     * Adds a node. Throws `already-there` if it is already added at that URL, unless `again` is set because this device was
     * just re-authorized.
     */
    async add(
      account: FollowedAccount,
      other: Pick<KnownNode, 'url' | 'instance' | 'authority'>,
      { again = false } = {},
    ): Promise<OtherNode> {
      const own = [...all.values()].filter((one) => one.account === account.id)
      if (!again && own.some(({ node }) => node.instance === other.instance && node.url === other.url))
        throw new VivimError('already-there', 'Sync with that node is already set up.')
      // Replace stale entries: the node moved, or another node had this URL.
      for (const { node } of own)
        if (node.url === other.url || node.instance === other.instance) await remove(account.id, node.id)
      const node: KnownNode = { ...other, id: toBase32(random(16)), added: clock.now() }
      await write([putNode(accountIn(account.id), node)])
      return shown(follow(account, node), await readHeld(reader, account.id), pace)
    },
    remove,
    async close(): Promise<void> {
      for (const { stop } of all.values()) stop.abort()
      await Promise.all([...all.values()].map(({ done }) => done))
    },
  }
}

/** Triggers a sync. Resolves when it finishes or the signal aborts. */
const nextOf = (one: Followed, signal: AbortSignal): Promise<void> =>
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
  pace: Pace,
  signal: AbortSignal,
  work: (ends: AbortSignal) => Promise<FillReport>,
): Promise<FillReport> {
  const left: FillReport = { pulled: 0, pushed: 0, lacking: { here: true, there: true } }
  if (!pace.allows('files')) return left
  const held = pace.during('files')
  try {
    return await work(AbortSignal.any([signal, held]))
  } catch (error) {
    if (held.aborted && !signal.aborted) return left
    throw error
  }
}

/** Resolves after the delay or when the signal aborts. */
export const waitFor = (after: FollowingDeps['after'], milliseconds: number, signal: AbortSignal): Promise<void> =>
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
