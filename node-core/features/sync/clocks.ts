/**
 * This node's clock held against those of the account's other devices: each says its time when it syncs (PROTOCOL.md, Events).
 * What a clock that was ahead has dated nobody takes. Once two nodes agree on the time, it is said anew.
 */
import type { Times } from '../../contract/api/sync.ts'
import { limits } from '../../log/envelope.ts'
import type { Clock } from '../../ports/clock.ts'
import type { Reader } from '../../ports/storage.ts'

/** How a clock is wrong, as far as it shows. Milliseconds. */
export interface ClockTrouble {
  /** differs: this clock is ahead of another device's by `by` (negative: behind). past: the log's newest event is ahead of this clock. */
  kind: 'differs' | 'past'
  by: number
}
export interface ClockDeps {
  reader: Reader
  clock: Clock
  /** Says anew what is dated later than that; answers how many events there were. */
  redate(account: number, latest: number): Promise<number>
  /** Told where this clock is ahead of another's, which shows `now`. */
  onAhead(account: number, now: number): Promise<void>
}
export type Clocks = ReturnType<typeof createClocks>

/** A clock that was set, or slept, has moved by so much: what was compared before that means nothing. */
const MOVED = 60_000
/** No event is older than this: a machine that lost its time begins far before it. */
const FIRST = Date.UTC(2026, 0, 1)

export function createClocks({ reader, clock, redate, onAhead }: ClockDeps) {
  const compared = new Map<number, Map<string, { by: number; started: number }>>()
  const started = (): number => clock.now() - clock.monotonic()
  return {
    times: (account: number): Promise<Times> => timesOf({ reader, clock }, account),
    /** Another device says its times. Answers whether events here are others since. Errors: the store's. */
    async heard(account: number, device: string, { now, newest }: Times): Promise<boolean> {
      if (now === undefined) return false
      const by = clock.now() - now
      const others = compared.get(account) ?? new Map<string, { by: number; started: number }>()
      compared.set(account, others.set(device, { by, started: started() }))
      // a page holds no log
      if (newest === undefined || clock.now() < FIRST) return false
      if (by > limits.clockAheadMs) await onAhead(account, now)
      // which of the two is wrong shows nowhere
      if (Math.abs(by) > limits.clockAheadMs) return false
      // what the other holds, it took: it may as well be the present that is wrong. Twice the limit, as by a third clock, right
      // within the same limit, somebody may have taken what is less far ahead
      const latest = Math.max(clock.now() + 2 * limits.clockAheadMs, newest)
      return (await newestTime(reader, account)) > latest && (await redate(account, latest)) > 0
    },
    /** What is wrong, by the others that were heard, else by what the log holds; undefined where nothing shows. */
    async troubleOf(account: number): Promise<ClockTrouble | undefined> {
      const valid = [...(compared.get(account)?.values() ?? [])].filter((one) => Math.abs(started() - one.started) < MOVED)
      const by = valid.reduce((most, one) => (Math.abs(one.by) > Math.abs(most) ? one.by : most), 0)
      if (Math.abs(by) > limits.clockAheadMs) return { kind: 'differs', by }
      const ahead = (await newestTime(reader, account)) - clock.now()
      return ahead > limits.clockAheadMs ? { kind: 'past', by: ahead } : undefined
    },
  }
}

/** What a node says of its time. */
export const timesOf = async ({ reader, clock }: Pick<ClockDeps, 'reader' | 'clock'>, account: number): Promise<Times> => ({
  now: clock.now(),
  newest: await newestTime(reader, account),
})

const newestTime = async (reader: Reader, account: number): Promise<number> =>
  (await reader.get<{ newest: number | null }>('SELECT max(milliseconds) AS newest FROM device WHERE account = ?', [account]))
    ?.newest ?? 0
