/** Builds the `status` warning for an incorrect clock. */
import type { accounts } from '../../contract/api/account.ts'
import type { Output } from '../../contract/method.ts'
import type { ClockTrouble } from '../sync/index.ts'

type Warning = Output<(typeof accounts)['status.get']>['warnings'][number]

export function clockWarning({ kind, by }: ClockTrouble): Warning {
  if (kind === 'past')
    return {
      code: 'clock-was-ahead',
      text: `What was written here last is dated ${span(by)} ahead of this machine’s clock: that was ahead then, or is behind now. See that the clock is right: have the system set it by the network. Then it is dated anew when another of your nodes syncs, or at once by “vivim doctor --redate”.`,
    }
  return {
    code: 'clock-differs',
    text: `This machine’s clock is ${span(Math.abs(by))} ${by > 0 ? 'ahead of' : 'behind'} that of another of your devices. While one of them is wrong, changes do not come over. See that both are right: have the system set them by the network.`,
  }
}

/** Formats an approximate duration. */
function span(milliseconds: number): string {
  const minutes = Math.round(milliseconds / 60_000)
  const [count, unit] =
    minutes < 120
      ? [minutes, 'minute']
      : minutes < 2880
        ? [Math.round(minutes / 60), 'hour']
        : [Math.round(minutes / 1440), 'day']
  return `${count} ${unit}${count === 1 ? '' : 's'}`
}
