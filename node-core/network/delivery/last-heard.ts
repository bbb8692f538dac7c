/** When each contact was last heard from, and when the home node last ran. Neither is in the log. */

import { LRUCache } from 'lru-cache'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import type { ActorId } from './wire/message.ts'

const PEOPLE = 20_000
const CONNECTED_MS = 5 * MINUTE
const SAVE_DELAY_MS = MINUTE
/** Cannot be an actor id. */
const RUNNING = 'running'

export type LastHeard = ReturnType<typeof createLastHeard>

export function createLastHeard(context: ContextWith<'accounts' | 'clock' | 'storage'>, tasks: Scheduler) {
  const { clock } = context
  const stored = createCache<number>(context, {
    name: 'delivery.heard',
    source: 'none',
    subject: 'none',
    time: (time) => time,
    limits: () => ({ items: PEOPLE, bytes: Infinity }),
  })
  const recent = new LRUCache<string, number>(entryLimit(PEOPLE))
  /** When each contact last had a direct connection with this process. */
  const direct = new LRUCache<string, number>(entryLimit(PEOPLE))
  const unsaved = new Map<string, { account: Did; who: ActorId; time: number }>()

  async function get(account: Did, who: ActorId): Promise<number | undefined> {
    const times = [recent.get(`${account} ${who}`), await stored.get(account, who)].filter((time) => time !== undefined)
    return times.length > 0 ? Math.min(Math.max(...times), clock.now()) : undefined
  }
  async function save(): Promise<void> {
    for (const [key, { account, who, time }] of unsaved) {
      unsaved.delete(key)
      if (context.accounts().some(({ did }) => did === account)) await stored.put(account, who, (await get(account, who)) ?? time)
    }
  }

  return {
    get,
    save,
    /** Returns false if `who` was already heard from in the minute before. `claimed` is the date of their message. */
    note(account: Did, who: ActorId, claimed = Infinity): boolean {
      const time = Math.min(claimed, clock.now())
      const key = `${account} ${who}`
      if (claimed === Infinity) direct.set(key, time)
      const before = recent.get(key) ?? 0
      if (time < before + MINUTE && before <= clock.now()) return false
      recent.set(key, time)
      if (unsaved.size < PEOPLE) unsaved.set(key, { account, who, time })
      tasks.later('last heard', SAVE_DELAY_MS, save)
      return true
    },
    isConnected: (account: Did, who: ActorId): boolean => (direct.get(`${account} ${who}`) ?? 0) > clock.now() - CONNECTED_MS,
    noteRunning: (account: Did, time: number): Promise<unknown> => stored.put(account, RUNNING, time),
    lastRunning: (account: Did): Promise<number | undefined> => stored.get(account, RUNNING),
  }
}
