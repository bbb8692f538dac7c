import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { useProfile, useRead } from '../../queries/social.ts'
import { useText } from '../language/language.tsx'
import css from './unread-count.module.css'

/** The count on the navigation's Feed or Messages entry. */
export default function UnreadCount({ place }: { place: '/feed' | '/messages' }) {
  const text = useText()
  const enabled = Boolean(useProfile().data?.profile)
  const { messages = 0, requests = 0 } =
    useRead(chats['chats.unread'], {}, { enabled: enabled && place === '/messages' }).data ?? {}
  const { posts = 0, replies = 0 } = useRead(feed['feed.unread'], {}, { enabled: enabled && place === '/feed' }).data ?? {}
  const unread = place === '/feed' ? posts + replies : messages + requests
  if (unread === 0) return null
  return (
    <b className={css.count}>
      {unread > 99 ? '99+' : unread}
      <span className="visually-hidden"> {text('chat.unread')}</span>
    </b>
  )
}
