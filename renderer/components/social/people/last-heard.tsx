import { useText } from '../../../app/language/language.tsx'
import { TimeAgo } from '../../format/time-ago.tsx'
import css from '../social.module.css'

/** When this node last got something from a person's node. Renders nothing if it never has. */
export function LastHeard({ time }: { time: number | null | undefined }) {
  const text = useText()
  if (!time) return null
  return (
    <span className={css.soft}>
      {text('trouble.heard')} <TimeAgo time={time} />
    </span>
  )
}
