/** Every envelope carries a mark of its sender's log, and returns the recipient's marks. So contacts are witnesses of a roll-back. */

import { LRUCache } from 'lru-cache'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { encodeMark, isSameRun, type Mark, markKeyOf, RUN_BYTES, withMark } from './wire/mark.ts'

const PEOPLE = 5000
const SAVE_DELAY_MS = MINUTE

interface Marks {
  mark?: Uint8Array | undefined
  seen?: Uint8Array[] | undefined
}

export interface Witness {
  /** The key of this device's marks. */
  keyOf(account: Did): Uint8Array
  /** Where the log stands now. */
  current(account: Did): Promise<Mark>
  /** Whether the store lacks the event that an own mark names. */
  isMissing(account: Did, mark: Mark): Promise<boolean>
  /** Whether a mark comes from another process, which ran after this one had started. */
  isOfOtherRun(mark: Mark): boolean
  /** Calls `listener` with the marks that a contact has returned, before their message is handled. They are not verified. */
  onReturned(listener: (account: Did, marks: readonly Uint8Array[]) => Promise<void>): void
}
export interface WitnessExchange extends Witness {
  marksFor(account: Did, to: Did): Promise<Marks>
  /** True if `from` has restarted since its last mark. */
  take(account: Did, from: Did, marks: Marks): Promise<boolean>
  save(): Promise<void>
}

export function createWitness(
  context: ContextWith<'accounts' | 'clock' | 'random' | 'storage'>,
  tasks: Scheduler,
): WitnessExchange {
  const { clock, reader, accountOf } = context
  const run = context.random(RUN_BYTES)
  const started = clock.now()
  const listeners: Parameters<Witness['onReturned']>[0][] = []
  const stored = createCache<readonly Uint8Array[]>(context, {
    name: 'delivery.marks',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => ({ items: PEOPLE, bytes: Infinity }),
  })
  const recent = new LRUCache<string, readonly Uint8Array[]>(entryLimit(PEOPLE))
  const unsaved = new Map<string, { account: Did; who: Did }>()
  const keys = new LRUCache<Did, Uint8Array>(entryLimit(PEOPLE))
  const exclusive = createLocks()

  function keyOf(account: Did): Uint8Array {
    const { device, deviceKey } = accountOf(account)
    const key = keys.get(device) ?? markKeyOf(deviceKey)
    keys.set(device, key)
    return key
  }
  const keptOf = async (account: Did, who: Did): Promise<readonly Uint8Array[]> =>
    recent.get(account + who) ?? (await stored.get(account, who)) ?? []

  async function current(account: Did): Promise<Mark> {
    const { id, device } = accountOf(account)
    const sql = 'SELECT position, head FROM device WHERE account = ? AND did = ? ORDER BY position DESC LIMIT 1'
    const row = await reader.get<{ position: number; head: Uint8Array }>(sql, [id, device])
    return { run, time: clock.now(), position: row?.position ?? 0, event: row?.head ?? new Uint8Array() }
  }

  async function save(): Promise<void> {
    for (const [key, { account, who }] of unsaved) {
      unsaved.delete(key)
      const marks = recent.get(key)
      if (marks && context.accounts().some(({ did }) => did === account)) await stored.put(account, who, marks)
    }
  }

  return {
    keyOf,
    current,
    save,
    onReturned: (listener) => void listeners.push(listener),
    isOfOtherRun: (mark) => !isSameRun(mark.run, run) && mark.time >= started,
    async isMissing(account, { position, event }) {
      const sql = 'SELECT position, id FROM event WHERE account = ? AND position >= ? ORDER BY position LIMIT 1'
      const row = await reader.get<{ position: number; id: Uint8Array }>(sql, [accountOf(account).id, position])
      // A store leaves a gap where it has removed events itself, as it does with those of a wrong clock.
      return !row || (row.position === position && Buffer.compare(row.id.subarray(0, event.length), event) !== 0)
    },
    async marksFor(account, to) {
      const seen = await keptOf(account, to)
      return { mark: encodeMark(keyOf(account), await current(account)), ...(seen.length > 0 && { seen: [...seen] }) }
    },
    async take(account, who, { mark, seen }) {
      const isNewRun =
        mark &&
        (await exclusive(account + who, async () => {
          const kept = await keptOf(account, who)
          recent.set(account + who, withMark(kept, new Uint8Array(mark)))
          if (unsaved.size < PEOPLE) unsaved.set(account + who, { account, who })
          tasks.later('marks', SAVE_DELAY_MS, save)
          return kept.length > 0 && !kept.some((one) => isSameRun(one, mark))
        }))
      if (seen) for (const listener of listeners) await listener(account, seen)
      return isNewRun ?? false
    },
  }
}
