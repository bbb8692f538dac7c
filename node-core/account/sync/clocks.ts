/**
 * Detects clock skew from the times that devices report during sync (docs/reference/protocol.md, Events). Peers reject future-dated events,
 * so these are re-signed once two nodes agree on the time.
 */
import type { ClockReport } from '../../contract/api/sync.ts'
import { limits } from '../../log/encoding/envelope.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Reader } from '../../ports/storage.ts'

/** A detected clock problem. `by` is in milliseconds. */
export interface ClockProblem {
  /** differs: this clock is ahead of another device's by `by` (negative: behind). past: the log's newest event is ahead of this clock. */
  kind: 'differs' | 'past'
  by: number
}
export interface ClockDeps {
  reader: Reader
  clock: Clock
  /** Re-signs events timestamped after `latest` and returns their count. */
  redate(account: number, latest: number): Promise<number>
  /** Called when the local clock is ahead of a peer's. `now` is the peer's time. */
  onAhead(account: number, now: number): Promise<void>
}
export type Clocks = ReturnType<typeof createClocks>

/** A clock jump this large (adjustment or sleep) invalidates earlier comparisons. */
const CLOCK_JUMP_MS = 60_000
/** The earliest plausible time. A clock that was reset reads far earlier. */
const EARLIEST_VALID_TIME = Date.UTC(2026, 0, 1)

export function createClocks({ reader, clock, redate, onAhead }: ClockDeps) {
  const compared = new Map<number, Map<string, { by: number; started: number }>>()
  const started = (): number => clock.now() - clock.monotonic()
  /**
   * Leaves events the peer may have accepted, since the current time could be the wrong one. Allows twice the skew limit, because a
   * third node within the limit may have accepted events that far ahead.
   */
  async function redateAfter(account: number, newestOfPeer: number): Promise<boolean> {
    const latest = Math.max(clock.now() + 2 * limits.clockAheadMs, newestOfPeer)
    return (await newestTime(reader, account)) > latest && (await redate(account, latest)) > 0
  }
  return {
    times: (account: number): Promise<ClockReport> => timesOf({ reader, clock }, account),
    /** Processes a peer's clock reading. Returns true if local events were re-signed. Throws storage errors. */
    async heard(account: number, device: string, { now, newest }: ClockReport): Promise<boolean> {
      if (now === undefined) return false
      const by = clock.now() - now
      const others = compared.getOrInsertComputed(account, () => new Map())
      others.set(device, { by, started: started() })
      // Browser clients have no log, so they omit `newest`.
      if (newest === undefined || clock.now() < EARLIEST_VALID_TIME) return false
      if (by > limits.clockAheadMs) await onAhead(account, now)
      // There is no way to tell which clock is wrong.
      if (Math.abs(by) > limits.clockAheadMs) return false
      return await redateAfter(account, newest)
    },
    /**
     * Like `heard`, for a reading that came by mail and may be old. `seen` is the date of this node's latest mail that the peer had
     * read. If that lay in the peer's future, and the peer's clock was not ahead of this one, both take the date for wrong.
     */
    async heardByMail(account: number, { now, newest }: ClockReport, seen: number): Promise<boolean> {
      if (now === undefined || newest === undefined || clock.now() < EARLIEST_VALID_TIME) return false
      return seen > now + limits.clockAheadMs && now <= clock.now() + limits.clockAheadMs && (await redateAfter(account, newest))
    },
    /** Reports any skew against peers, or else future-dated events in the log. */
    async troubleOf(account: number): Promise<ClockProblem | undefined> {
      const valid = [...(compared.get(account)?.values() ?? [])].filter(
        (one) => Math.abs(started() - one.started) < CLOCK_JUMP_MS,
      )
      const by = valid.reduce((most, one) => (Math.abs(one.by) > Math.abs(most) ? one.by : most), 0)
      if (Math.abs(by) > limits.clockAheadMs) return { kind: 'differs', by }
      const ahead = (await newestTime(reader, account)) - clock.now()
      return ahead > limits.clockAheadMs ? { kind: 'past', by: ahead } : undefined
    },
  }
}

/** The local time and newest event timestamp to send to peers. */
export const timesOf = async ({ reader, clock }: Pick<ClockDeps, 'reader' | 'clock'>, account: number): Promise<ClockReport> => ({
  now: clock.now(),
  newest: await newestTime(reader, account),
})

const newestTime = async (reader: Reader, account: number): Promise<number> =>
  (await reader.get<{ newest: number | null }>('SELECT max(milliseconds) AS newest FROM device WHERE account = ?', [account]))
    ?.newest ?? 0
