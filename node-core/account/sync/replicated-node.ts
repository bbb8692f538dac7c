/** Replication state for one peer, and its API representation. */
import { X509Certificate } from 'node:crypto'
import type { OtherNode } from '../../contract/api/nodes.ts'
import { catalogue } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { WorkPolicy } from '../../ports/work-policy.ts'
import type { KnownNode } from './nodes/known-nodes.ts'
import type { PeerState, SyncReport } from './outbound.ts'
import type { LogSnapshot } from './read.ts'

export interface ReplicatedNode {
  readonly account: number
  readonly node: KnownNode
  readonly stop: AbortController
  done: Promise<void>
  /** The peer's device DID, once verified. */
  host: Did | undefined
  /** The peer's last reported cursor and vector clock. */
  readonly state: PeerState
  /** Abort to start the next sync early. */
  nudge: AbortController
  /** Abort to drop the connection and restart the sync loop. */
  round: AbortController
  /** Gives up the open sockets, which may be dead, and starts again with the first route. */
  redial(): void
  /** Callbacks waiting for the next sync result. */
  asked: (() => void)[]
  live: boolean
  /** When both nodes last had the same events. `lastSynced` is when they also both had all content. */
  lastEqual: number | null
  lastSynced: number | null
  /** A transfer has shown that the peer's count is out of date. */
  isRecountDue: boolean
  trouble: OtherNode['trouble']
}
/** `lacksHere` counts the chunks and blobs that this node lacks. */
export function recordSyncReport(one: ReplicatedNode, report: SyncReport, lacksHere: number, now: number): void {
  const {
    refused: [first],
    fork,
    equal,
    lacks,
  } = report
  if (equal) one.lastEqual = now
  if (equal && lacks + lacksHere === 0) one.lastSynced = now
  if (fork && !equal)
    recordFailure(one, 'event-fork', `${catalogue['event-fork'].title} (${fork.device}, number ${fork.seq})`, now)
  else if (first?.code === 'event-schema') {
    const [code, who] = first.by === 'there' ? ['peer-needs-update', 'The other node'] : [first.code, 'This node']
    recordFailure(one, code, `${who} needs an update to read newer changes. Sync resumes afterwards and nothing is lost.`, now)
  } else if (first && !(fork && equal))
    recordFailure(
      one,
      first.code,
      `${first.by === 'here' ? 'This' : 'The other'} node rejected an event. ${catalogue[first.code].title}`,
      now,
    )
  else one.trouble = null
}

/** Records a failure. `since` stays at the first of consecutive failures. */
export function recordFailure(one: ReplicatedNode, code: string, text: string, now: number): void {
  one.trouble = { code, text, since: one.trouble?.since ?? now }
}

export function notifyWaiters(one: ReplicatedNode): void {
  for (const go of one.asked.splice(0)) go()
}

export function toNodeStatus(
  { node, state, live, lastEqual, lastSynced, trouble }: ReplicatedNode,
  { held, lacks }: { held: LogSnapshot; lacks: number },
  workPolicy: WorkPolicy,
): OtherNode {
  const { id, url, instance, added, authority } = node
  return {
    id,
    url,
    instance,
    added,
    lastSynced,
    trouble,
    behind: replicationLag(held, state),
    lacking: state.lacks === undefined ? null : { here: lacks, there: state.lacks },
    authority: authority ? new X509Certificate(authority).fingerprint256 : null,
    state: !workPolicy.allows('sync')
      ? 'paused'
      : trouble
        ? 'trouble'
        : live
          ? 'live'
          : lastEqual === null
            ? 'starting'
            : 'polling',
  }
}

function replicationLag({ heads }: LogSnapshot, { clock }: PeerState): OtherNode['behind'] {
  if (!clock) return null
  const own = new Map<string, number>(heads.map(({ device, seq }) => [device, seq]))
  const above = (more: number, less: number): number => Math.max(0, more - less)
  return {
    here: Object.entries(clock).reduce((sum, [device, seq]) => sum + above(seq, own.get(device) ?? 0), 0),
    there: heads.reduce((sum, { device, seq }) => sum + above(seq, clock[device] ?? 0), 0),
  }
}
