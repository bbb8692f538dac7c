import { useIntl } from 'react-intl'
import { useNow } from '../../app/clock.tsx'
import { useText } from '../../app/language/language.tsx'
import { usePresence } from '../../queries/presence.ts'
import { relativeTime } from '../format/relative-time.ts'
import css from './realtime.module.css'

/** A person's status, with its text if `label` is set. Renders nothing if they share no presence. */
export function PresenceDot({ id, label }: { id: string; label?: boolean }) {
  const text = useText()
  const intl = useIntl()
  const now = useNow(30_000)
  const state = usePresence(id)
  if (!state?.lastSeen) return null
  const { status, lastSeen } = state
  const words =
    status === 'offline'
      ? text('realtime.last-seen', { time: relativeTime(Math.min(now, Date.parse(lastSeen)), now, intl) })
      : text(`realtime.status.${status}`)
  return (
    <span className={css.presence} title={label ? undefined : words}>
      <span className={css.dot} data-status={status} />
      <span className={label ? undefined : 'visually-hidden'}>{words}</span>
    </span>
  )
}
