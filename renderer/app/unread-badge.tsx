import { useQueryClient } from '@tanstack/react-query'
import { useEffect } from 'react'
import { notifications } from '../../node-core/contract/api/notifications.ts'
import { useProfile, useRead } from '../queries/social.ts'
import { useClient } from './client-context.tsx'
import { useSession } from './session-context.tsx'
import css from './shell.module.css'
import { createTabGroup } from './tabs.ts'

const RECONNECT_MS = 3000

/** The unread count. It also keeps social queries fresh, through one event stream for all tabs. */
export default function UnreadBadge() {
  const { listen } = useClient()
  const queries = useQueryClient()
  const { device, id } = useSession() ?? {}
  const session = device ?? id ?? ''
  const enabled = Boolean(useProfile().data?.profile)
  const unread = useRead(notifications['notifications.list'], { limit: 1 }, { enabled }).data?.unread
  useEffect(() => {
    if (!enabled) return
    const abort = new AbortController()
    const { signal } = abort
    const tabs = createTabGroup(window, `social ${session}`)
    const refresh = () => queries.invalidateQueries({ queryKey: ['social'] })
    async function relay(): Promise<void> {
      for await (const _change of listen(notifications['notifications.stream'], {}, signal)) {
        tabs.tell({})
        await refresh()
      }
    }
    tabs.hear(() => void refresh(), signal)
    void tabs.lead(async () => {
      while (!signal.aborted) {
        // The status button already reports a lost connection.
        await Promise.allSettled([relay()])
        if (!signal.aborted) await new Promise((resolve) => setTimeout(resolve, RECONNECT_MS))
      }
    }, signal)
    return () => abort.abort()
  }, [enabled, listen, queries, session])
  return unread ? <b className={css.unread}>{unread > 99 ? '99+' : unread}</b> : null
}
