import { confirmedTime } from '../../../base/clock-check.ts'
import type { Clock } from '../../../ports/clock.ts'
import type { Contact } from '../types.ts'
import { keyAt } from '../wire/periods.ts'

/**
 * Returns the last confirmed time, if the recipient has a period key for that time but none for this computer's unconfirmed
 * clock. A wrong clock must not make a sender use the lasting key. If the clock is right, the recipient may have deleted the
 * earlier key. So an envelope under that key goes only over a connection, where a failure is reported.
 */
export function earlierKeyTime({ periods }: Contact, clock: Clock): number | undefined {
  if (keyAt(periods, clock.now())) return undefined
  const confirmed = confirmedTime(clock)
  return keyAt(periods, confirmed) && confirmed
}
