/**
 * Pushes and receives events over a live connection between syncs. Anything it cannot handle, such as a large event or a
 * dropped connection, is left to the next sync.
 */
import { z } from 'zod'
import { type SyncRequest, type SyncResponse, syncResponse } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import type { ReplicationChannel } from '../../ports/live.ts'
import type { LivePeerTransport } from '../../ports/peer-transport.ts'
import { merkleRoot } from './merkle.ts'
import {
  hasUnsentEvents,
  type OutboundDeps,
  ownLacks,
  type PeerState,
  type SyncLoopHooks,
  type SyncReport,
  storeReceived,
  syncDelays,
} from './outbound.ts'
import { clockOf, readLogSnapshot, readMissingEvents } from './read.ts'
import { type IncomingLiveMessage, type SharedLink, shareLink } from './shared-link.ts'

export interface LiveDeps extends OutboundDeps {
  transport: LivePeerTransport
  /** Other channels that share the connection. */
  channels?: readonly ReplicationChannel[]
}
type LiveHooks = Pick<SyncLoopHooks, 'changed' | 'wait' | 'onReport'> & {
  /** Called when the connection opens or closes. */
  onLive?(live: boolean): void
}
const noChains: ReadonlySet<never> = new Set()

/**
 * Creates the between-syncs step for {@link followPeer}, which resolves when the next sync is due. The connection stays open
 * until it drops or `ends` aborts.
 */
export function liveSyncStep(
  parts: LiveDeps,
  { changed, wait, onReport, onLive }: LiveHooks,
  ends: AbortSignal,
): NonNullable<SyncLoopHooks['meanwhile']> {
  let link: SharedLink | undefined
  const end = (): void => {
    link?.close()
    link = undefined
  }
  return async (state, report, signal) => {
    const nextChange = () => changed(signal)
    // Rejected events would be resent and rejected in a loop, unless they came from a fork that is now resolved.
    const stuck = report.refused.length > 0 && !(report.fork && report.equal)
    if (stuck || link?.gone.aborted) end()
    if (!stuck && !link) {
      const opened = await parts.transport.connect(ends).catch(() => undefined)
      if (opened && !opened.gone.aborted) {
        onLive?.(true)
        opened.gone.addEventListener('abort', () => onLive?.(false), { once: true })
        link = shareLink(opened, parts.account.id, parts.channels ?? [])
      }
    }
    const open = link
    if (!open) {
      await Promise.race([nextChange(), wait(syncDelays.idle, signal)])
      return
    }
    const exchange = createLiveExchange(parts, state, open, onReport)
    let incoming = open.next()
    try {
      await exchange.begin()
      const idle = wait(syncDelays.idle, signal).then(() => 'idle' as const)
      let fresh = nextChange().then(() => 'news' as const)
      // Push changes made since the sync.
      if (!(await exchange.sendChanges())) return
      for (;;) {
        const what = await Promise.race([incoming, fresh, idle])
        if (what === undefined || signal.aborted) {
          end()
          // Wait, to avoid a reconnect loop if the peer closes immediately.
          await Promise.race([fresh, wait(syncDelays.first, signal)])
          return
        }
        if (what === 'idle') return
        if (what === 'news') {
          fresh = nextChange().then(() => 'news' as const)
          if (!(await exchange.sendChanges())) return
          continue
        }
        const on = await exchange.receive(what)
        if (!on) return
        incoming = open.next()
      }
    } catch (error) {
      end()
      throw error
    } finally {
      open.rest()
    }
  }
}

/** The sync protocol on one connection. Methods return false to fall back to a full sync. */
function createLiveExchange(parts: LiveDeps, state: PeerState, link: SharedLink, onReport: SyncLoopHooks['onReport']) {
  const { reader, account } = parts
  /** ID of the single pending request. */
  let open: number | undefined
  /** Pushes before the first response belong to the previous subscription and may have gaps. */
  let hasStarted = false
  let pushed = 0
  let again = false

  const ask = (request: SyncRequest): boolean => {
    const asked = link.ask(request)
    if (asked === undefined) return false
    open = asked
    pushed = request.changes.length
    return true
  }
  return {
    /** Sends the local vector clock, which subscribes to new events. */
    async begin(): Promise<void> {
      const vectorClock = clockOf(await readLogSnapshot(reader, account.id))
      ask({ cursor: state.cursor, vectorClock, changes: [], ...(await ownLacks(parts)) })
    },
    /** Sends the events the peer is missing. */
    async sendChanges(): Promise<boolean> {
      if (open !== undefined) {
        again = true
        return true
      }
      const held = await readLogSnapshot(reader, account.id)
      if (!state.clock || !hasUnsentEvents(held, state.clock, noChains)) return true
      const { events, more } = await readMissingEvents(reader, account, held, state.clock, 0)
      again = more
      return ask({ cursor: state.cursor, vectorClock: clockOf(held), changes: events, ...(await ownLacks(parts)) })
    },
    /** Handles a message from the peer. */
    async receive({ type, id, payload }: IncomingLiveMessage): Promise<boolean> {
      const isAnswer = id !== undefined && id === open
      if (type === 'error') return isAnswer ? handlePeerError(payload) : true
      if (!hasStarted && !isAnswer) return true
      hasStarted = true
      const answer = parseSyncResponse(payload)
      const report: SyncReport = { pulled: 0, pushed: 0, refused: [], equal: false, lacks: 0 }
      await storeReceived(parts, answer.events, report)
      state.clock = answer.vectorClock
      state.lacks = answer.lacks
      state.cursor = report.refused.length > 0 ? null : answer.newCursor
      if (isAnswer) {
        open = undefined
        report.pushed = pushed - answer.rejected.length
      }
      report.lacks = answer.lacks ?? 0
      const held = await readLogSnapshot(reader, account.id)
      report.equal = Buffer.compare(merkleRoot(held.heads), answer.merkleRoot) === 0
      await onReport?.(report)
      if (answer.more || answer.rejected.length > 0) return false
      // Missing chunks and blobs are transferred after a full sync.
      const moved = report.pulled + report.pushed > 0
      if (moved && (report.lacks > 0 || ((await parts.filling?.count()) ?? 0) > 0)) return false
      if (open !== undefined || !again) return true
      again = false
      return await this.sendChanges()
    },
  }
}

/** Falls back to HTTP for `too-large`. Other errors throw, causing a retry with backoff. */
function handlePeerError(payload: unknown): false {
  const { data: problem } = z.object({ code: z.string() }).safeParse(payload)
  if (problem?.code === 'too-large') return false
  throw new VivimError('unavailable', `The other node returned ${problem?.code ?? 'an error'}.`)
}

function parseSyncResponse(payload: unknown): SyncResponse {
  const answer = syncResponse.safeParse(payload)
  if (!answer.success) throw new VivimError('unavailable', 'The other node sent an invalid response.', { cause: answer.error })
  return answer.data
}
