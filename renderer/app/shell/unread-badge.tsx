import { useEffect } from 'react'
import { notifications } from '../../../node-core/contract/api/social/notifications.ts'
import row from '../../components/row.module.css'
import { useProfile, useRead } from '../../queries/social.ts'
import css from './shell.module.css'

/** The number of unread notifications, on the bell and in the tab's title. */
export default function UnreadBadge() {
  const enabled = Boolean(useProfile().data?.profile)
  const unread = useRead(notifications['notifications.list'], { limit: 1 }, { enabled }).data?.unread ?? 0
  const count = unread > 99 ? '99+' : unread
  useEffect(() => {
    if (!count) return
    const { title } = document
    document.title = `(${count}) ${title}`
    return () => {
      document.title = title
    }
  }, [count])
  return count ? <b className={`${row.count} ${css.unread}`}>{count}</b> : null
}
