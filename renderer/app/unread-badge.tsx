import { notifications } from '../../node-core/contract/api/notifications.ts'
import { useProfile, useRead } from '../queries/social.ts'
import css from './shell.module.css'

export default function UnreadBadge() {
  const enabled = Boolean(useProfile().data?.profile)
  const unread = useRead(notifications['notifications.list'], { limit: 1 }, { enabled }).data?.unread
  return unread ? <b className={css.unread}>{unread > 99 ? '99+' : unread}</b> : null
}
