import { useIntl } from 'react-intl'
import type { GuestReply } from '../../../../node-core/contract/social/links/guest-reply.ts'
import { useText } from '../../../app/language/language.tsx'
import social from '../social.module.css'
import css from './links.module.css'

/** A link's thread. The mark stands before the name, which a guest chooses, and all text is shown as text. */
export function ReplyList({ replies }: { replies: readonly GuestReply[] }) {
  const text = useText()
  const { formatDate } = useIntl()
  if (replies.length === 0) return null
  return (
    <ol className={css.replies}>
      {replies.map(({ id, by, name, quote, text: words, time }) => (
        <li key={id} className={css.reply} data-by={by}>
          <div className={social.row}>
            <span className={social.badge}>{text(`links.by.${by}`)}</span>
            <b>
              <bdi>{name}</bdi>
            </b>
            <span className={social.soft}>{formatDate(time, { dateStyle: 'medium', timeStyle: 'short' })}</span>
          </div>
          {quote && (
            <blockquote className={css.quote} dir="auto">
              {quote}
            </blockquote>
          )}
          <p dir="auto">{words}</p>
        </li>
      ))}
    </ol>
  )
}
