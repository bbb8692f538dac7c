/** Builds the `status` warning for an incorrect clock. */

import type { ClockProblem } from '../../account/sync/index.ts'
import type { accounts } from '../../contract/api/account.ts'
import type { Output } from '../../contract/method.ts'

type Warning = Output<(typeof accounts)['status.get']>['warnings'][number]

export function clockWarning({ kind, by }: ClockProblem): Warning {
  if (kind === 'past')
    return {
      code: 'clock-was-ahead',
      text: `The latest change is dated ${formatDuration(by)} ahead of this machine’s clock, so the clock was fast then or is slow now. Turn on automatic date and time. Timestamps are corrected at the next sync with another node, or run “vivim doctor --redate” now.`,
    }
  return {
    code: 'clock-differs',
    text: `This machine’s clock is ${formatDuration(Math.abs(by))} ${by > 0 ? 'ahead of' : 'behind'} another of your devices. Changes cannot sync until the clocks agree. Turn on automatic date and time on both.`,
  }
}

/** Formats an approximate duration. */
function formatDuration(milliseconds: number): string {
  const minutes = Math.round(milliseconds / 60_000)
  const [count, unit] =
    minutes < 120
      ? [minutes, 'minute']
      : minutes < 2880
        ? [Math.round(minutes / 60), 'hour']
        : [Math.round(minutes / 1440), 'day']
  return `${count} ${unit}${count === 1 ? '' : 's'}`
}
