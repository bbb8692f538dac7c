import { useEffect } from 'react'
import { notifications } from '../../../node-core/contract/api/social/notifications.ts'
import row from '../../components/row.module.css'
import { useProfile, useRead } from '../../queries/social.ts'
import { useSession } from '../session/session-context.tsx'
import css from './shell.module.css'

const shortened = (count: number): number | string => (count > 99 ? '99+' : count)

/**
 * The number of unread notifications, in the tab's title and on an installed app's icon. The bell's number leaves out those that
 * Feed and Messages already count.
 */
export default function UnreadBadge() {
  const enabled = Boolean(useProfile().data?.profile)
  const { unread: known, elsewhere = 0 } = useRead(notifications['notifications.list'], { limit: 1 }, { enabled }).data ?? {}
  const unread = known ?? 0
  const isBrowser = useSession() !== undefined
  // A push may have set the icon's count while the app was closed, so 0 is set too.
  useEffect(() => {
    if (isBrowser && known !== undefined) navigator.setAppBadge?.(known).catch(() => {})
  }, [isBrowser, known])
  const count = shortened(unread)
  useEffect(() => {
    if (!count) return
    const { title } = document
    document.title = `(${count}) ${title}`
    return () => {
      document.title = title
    }
  }, [count])
  return unread > elsewhere && <b className={`${row.count} ${css.unread}`}>{shortened(unread - elsewhere)}</b>
}
