import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { useText } from '../../app/language/language.tsx'
import { useProfile, useRead } from '../../queries/social.ts'
import css from './unread-chats.module.css'

/** The count on the navigation's Messages entry. */
export default function UnreadChats() {
  const text = useText()
  const enabled = Boolean(useProfile().data?.profile)
  const { messages = 0, requests = 0 } = useRead(chats['chats.unread'], {}, { enabled }).data ?? {}
  const unread = messages + requests
  if (unread === 0) return null
  return (
    <b className={css.count}>
      {unread > 99 ? '99+' : unread}
      <span className="visually-hidden"> {text('chat.unread')}</span>
    </b>
  )
}
