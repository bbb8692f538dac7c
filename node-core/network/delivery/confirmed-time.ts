/** Carries the confirmed time over a restart, and asks a relay for its clock while this computer's is in doubt. */
import { createCache } from '../../base/cache/index.ts'
import { confirmedTime } from '../../base/clock-check.ts'
import type { ContextWith } from '../../base/feature.ts'
import { HOUR } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Transport } from './types.ts'

const KEY = 'latest'

export function createConfirmedTime(
  context: ContextWith<'accounts' | 'clock' | 'storage'>,
  transports: readonly Transport[],
  isEnabled: () => boolean,
) {
  const { clock } = context
  const stored = createCache<number>(context, {
    name: 'delivery.confirmed-time',
    source: 'none',
    subject: 'none',
    time: (time) => time,
    limits: () => ({ items: 10, bytes: Infinity }),
  })
  const mayAsk = createRateLimiter(clock, 1, HOUR)
  /** The account that keeps the time, which is the same for the whole node. */
  let keeper: Did | undefined

  return {
    /** Takes the first account that opens. */
    async load(account: Did): Promise<void> {
      if (keeper) return
      keeper = account
      clock.check?.resume(await stored.get(account, KEY), isEnabled)
    },
    async save(): Promise<void> {
      const account = context.accounts().find(({ did }) => did === keeper)?.did
      if (account && isEnabled()) await stored.put(account, KEY, confirmedTime(clock))
    },
    async compare(account: Did): Promise<void> {
      for (const { askTime, collected } of transports) {
        // Any recent mail confirms the clock, and costs nothing.
        if (askTime && (await collected?.(account)) && confirmedTime(clock) < clock.now() - HOUR && mayAsk(account))
          await askTime(account)
      }
    },
  }
}
