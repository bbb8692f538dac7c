import { useState } from 'react'
import { useIntl } from 'react-intl'
import { sessions } from '../../../node-core/contract/api/library/sessions.ts'
import { DAY } from '../../../node-core/contract/durations.ts'
import { useClock } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { useRead } from '../../queries/api.ts'
import { firstDayOf } from '../library/groups.ts'
import css from './project.module.css'

function endOfWeek(now: number, locale: string): number {
  const today = new Date(now)
  const passed = (today.getDay() - firstDayOf(locale) + 7) % 7
  return new Date(today.getFullYear(), today.getMonth(), today.getDate() - passed + 7).getTime()
}

/** After this long, a project's chart ends with its last conversation instead of today. */
const QUIET_MS = 90 * DAY

/** A bar for each week of a year. `last` is the time of the project's last message. */
export function Activity({ project, last }: { project: string; last: number }) {
  const text = useText()
  const intl = useIntl()
  const [now] = useState(useClock())
  const isQuiet = now - last > QUIET_MS
  const until = endOfWeek(isQuiet ? last : now, intl.locale)
  const month = (time: number): string => intl.formatDate(time, { month: 'short', year: 'numeric' })
  const counts = useRead(sessions['projects.activity'], { project, until }).data?.weeks ?? []
  // Noon stays on the same date when daylight saving time changes.
  const weeks = counts.map((count, at) => ({ count, start: until - (counts.length - at) * 7 * DAY + DAY / 2 }))
  const most = Math.max(1, ...counts)
  const total = counts.reduce((sum, count) => sum + count, 0)
  return (
    <figure className={css.activity}>
      <div
        role="img"
        aria-label={text('team.activity', {
          end: month(isQuiet ? last : now),
          count: total,
          weeks: counts.filter(Boolean).length,
        })}
      >
        {weeks.map(({ count, start }) => (
          <span key={start} title={text('team.activity.week', { count, date: intl.formatDate(start, { dateStyle: 'medium' }) })}>
            <span data-empty={count === 0 || undefined} style={{ blockSize: `${(100 * count) / most}%` }} />
          </span>
        ))}
      </div>
      <figcaption aria-hidden>
        <span>{weeks[0] && month(weeks[0].start)}</span>
        <span>{isQuiet ? month(last) : text('team.activity.now')}</span>
      </figcaption>
    </figure>
  )
}
