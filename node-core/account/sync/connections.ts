/** What connections in either direction show about another of the account's nodes. Kept in memory. */
import { LRUCache } from 'lru-cache'
import type { VectorClock } from '../../contract/api/sync.ts'
import type { Did } from '../../contract/ids.ts'
import type { Clock } from '../../ports/clock.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import type { ReplicatedNode } from './replicated-node.ts'

/** Longer than the pause between the syncs of an idle node. */
const RECENT_MS = 40_000
/** Release 0.10.0 leaves out `lacks` in the first requests of a sync. */
const UNCOUNTED_IF_OUTDATED = 4

export interface Connection {
  /** The vector clocks that it reported last. */
  clocks: VectorClock[]
  /** How many chunks and files the peer lacked at each of those clocks, if it reported a count. */
  counts: { clock: VectorClock; lacks: number }[]
  /** `down`: this node syncs with others, and reaches none of them. */
  state: 'up' | 'down' | 'unknown'
  /** When either node last reported its progress to the other. 0 if neither has since this node started. */
  heard: number
  /** An agent has started it, so it sends and receives no messages. */
  onlySyncs: boolean
  /** Its release, if it has stated one in an answer. */
  version: string | undefined
  /** Its answers state no release, as before 0.10.0, or its requests keep leaving out `lacks`, as before 0.9.0. */
  isOutdated: boolean
}
/** `isWhole`: the caller has all events of this node. */
type Request = { clock: VectorClock; lacks: number | undefined; isWhole: boolean }
export interface Connections {
  /** Notes a sync request from a device. */
  heard(account: number, device: Did, request: Request): void
  greeted(account: number, device: Did, onlySyncs: boolean): void
  to(account: number, device: Did): Connection
}

export function createConnections(time: Clock, followed: (account: number) => readonly ReplicatedNode[]): Connections {
  const callers = new LRUCache<string, Request & { at: number; uncounted: number }>(entryLimit(1000))
  const syncOnly = new LRUCache<string, boolean>(entryLimit(1000))
  return {
    greeted: (account, device, onlySyncs) => void syncOnly.set(`${account} ${device}`, onlySyncs),
    heard(account, device, request) {
      const before = callers.get(`${account} ${device}`)?.uncounted ?? 0
      const uncounted = request.lacks === undefined ? before + Number(request.isWhole) : 0
      callers.set(`${account} ${device}`, { ...request, uncounted, at: time.now() })
    },
    to(account, device) {
      const caller = callers.get(`${account} ${device}`)
      const all = followed(account)
      const own = all.filter(({ host }) => host === device)
      const isUp = own.some(({ trouble }) => !trouble) || (caller !== undefined && caller.at + RECENT_MS > time.now())
      return {
        clocks: [caller?.clock, ...own.map(({ state }) => state.clock)].filter((clock) => clock !== undefined),
        counts: [caller, ...own.map(({ state }) => state)].flatMap((one) =>
          one?.clock && one.lacks !== undefined ? { clock: one.clock, lacks: one.lacks } : [],
        ),
        heard: Math.max(caller?.at ?? 0, ...own.map(({ lastSynced }) => lastSynced ?? 0)),
        onlySyncs: syncOnly.get(`${account} ${device}`) === true,
        version: own.find(({ state }) => state.version)?.state.version,
        isOutdated: own.some(({ state }) => state.clock && !state.version) || (caller?.uncounted ?? 0) >= UNCOUNTED_IF_OUTDATED,
        state: isUp ? 'up' : all.length > 0 && all.every(({ trouble }) => trouble) ? 'down' : 'unknown',
      }
    },
  }
}
