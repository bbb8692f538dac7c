/** Builds the `status` warning for an incorrect clock. */

import type { ClockProblem } from '../../account/sync/index.ts'
import type { accounts } from '../../contract/api/account.ts'
import type { Output } from '../../contract/method.ts'
import { approximateDuration } from '../../text/duration.ts'

type Warning = Output<(typeof accounts)['status.get']>['warnings'][number]

export function clockWarning({ kind, by }: ClockProblem): Warning {
  if (kind === 'past')
    return {
      code: 'clock-was-ahead',
      text: `The latest change is dated ${approximateDuration(by)} ahead of this machine’s clock, so the clock was fast then or is slow now. Turn on automatic date and time. Timestamps are corrected at the next sync with another node, or run “vivim doctor --redate” now.`,
    }
  return {
    code: 'clock-differs',
    text: `This machine’s clock is ${approximateDuration(by)} ${by > 0 ? 'ahead of' : 'behind'} another of your devices. Changes cannot sync until the clocks agree. Turn on automatic date and time on both.`,
  }
}
