import { confirmedTime } from '../../../base/clock-check.ts'
import type { Clock } from '../../../ports/clock.ts'
import type { Contact } from '../types.ts'
import { keyAt } from '../wire/periods.ts'

/**
 * The confirmed time, if the recipient's period keys have run out only by a clock that is in doubt. A wrong clock must not make
 * a sender use the lasting key. The clock may also be right, and the recipient may have deleted the key for the confirmed time.
 * So an envelope under that key goes only over a connection, which reports a failure.
 */
export function earlierKeyTime({ periods }: Contact, clock: Clock): number | undefined {
  if (keyAt(periods, clock.now())) return undefined
  const confirmed = confirmedTime(clock)
  return keyAt(periods, confirmed) && confirmed
}
