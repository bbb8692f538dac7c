import { useIntl } from 'react-intl'
import { useNow } from '../../app/clock.tsx'
import { relativeTime } from './relative-time.ts'

/** A relative time such as “3 hours ago”, with the exact time as a tooltip. It is never in the future. */
export function TimeAgo({ time }: { time: number }) {
  const intl = useIntl()
  const now = useNow(30_000)
  return (
    <time dateTime={new Date(time).toISOString()} title={intl.formatDate(time, { dateStyle: 'full', timeStyle: 'medium' })}>
      {relativeTime(Math.min(time, now), now, intl)}
    </time>
  )
}
